# Checks the cluster and its newest snapshot, and fails if you should look at something. Changes nothing.
# To copy it into your project: npx kubeadm-ha init --ci gitlab
# Create a nightly pipeline schedule for the default branch. It also starts your other jobs, unless their rules prevent that.

nightly:
  # The runner must reach the hosts over SSH. For hosts in a private network, choose one of yours with `tags`.
  image: node:26.15.1
  timeout: 60 minutes
  needs: []
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # Protect the variables, and limit their scope to this environment.
  environment:
    name: nightly
    action: verify
  variables:
    # CI/CD variables of the environment: SSH_PRIVATE_KEY, PULUMI_CONFIG_PASSPHRASE, and PULUMI_BACKEND_URL or PULUMI_ACCESS_TOKEN.
    PULUMI_VERSION: 3.280.0
  before_script:
    - curl -fsSL "https://get.pulumi.com/releases/sdk/pulumi-v$PULUMI_VERSION-linux-x64.tar.gz" | tar -xzC /opt
    - export PATH="/opt/pulumi:$PATH"
    - npm ci --ignore-scripts # from a Git URL: npm ci --allow-git=root
  script:
    # SSH_PRIVATE_KEY is a variable of the type File. It replaces the key of the stack file, only in this checkout.
    - |
      if [ -f "$SSH_PRIVATE_KEY" ]; then
        chmod 600 "$SSH_PRIVATE_KEY"
        pulumi config set --stack prod --plaintext --path cluster.ssh.privateKeyFile "$SSH_PRIVATE_KEY"
      fi
    - failed=0; npx kubeadm-ha status --stack prod || failed=1
    # Remove this line if kubeadm-ha takes no snapshots of your etcd.
    - npx kubeadm-ha snapshot --stack prod --test || failed=1
    - exit "$failed"
