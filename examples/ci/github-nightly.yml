# Checks the cluster and its newest snapshot each night, and fails if you should look at something. Changes nothing.
# To copy it into your project: npx kubeadm-ha init --ci github
name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    # Keep the secrets only in this environment, and limit it to the default branch. Required reviewers would stop the job.
    environment:
      name: nightly
    # The runner must reach the hosts over SSH. For hosts in a private network, name a self-hosted one.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26.15.1
          cache: npm
      # Without a command, this only installs the CLI.
      - uses: pulumi/actions@v7
        with:
          pulumi-version: 3.280.0
      - run: npm ci --ignore-scripts # from a Git URL: npm ci --allow-git=root

      - name: Check
        shell: bash
        run: |
          # The job's own key replaces that of the stack file, only in this checkout.
          if [ -n "$SSH_PRIVATE_KEY" ]; then
            key=$(mktemp -p "$RUNNER_TEMP")
            printf '%s\n' "$SSH_PRIVATE_KEY" > "$key"
            pulumi config set --stack prod --plaintext --path cluster.ssh.privateKeyFile "$key"
          fi
          failed=0
          npx kubeadm-ha status --stack prod || failed=1
          # Remove this line if kubeadm-ha takes no snapshots of your etcd.
          npx kubeadm-ha snapshot --stack prod --test || failed=1
          exit "$failed"
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }} # or PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
