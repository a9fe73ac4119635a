# Looks for changes by hand on the hosts, and fails if there are any, or if `pulumi up` has something else to do. Needs
# `drift: true` in the configuration of the stack (docs/operations/status.md), and the login key in the stack (docs/ci.md).
# Copy this job to .gitlab-ci.yml, and create a pipeline schedule that runs it every night on a protected branch;
# "prod" is the stack's name.
drift:
  image: node:26.15.1
  tags: [on-premises] # a runner that reaches the hosts over SSH, and the endpoint
  timeout: 30 minutes
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  variables:
    # Masked and protected CI/CD variables: PULUMI_CONFIG_PASSPHRASE, and PULUMI_BACKEND_URL or PULUMI_ACCESS_TOKEN.
    PULUMI_VERSION: 3.280.0
  before_script:
    - curl -fsSL "https://get.pulumi.com/releases/sdk/pulumi-v$PULUMI_VERSION-linux-x64.tar.gz" | tar -xzC /opt
    - export PATH="/opt/pulumi:$PATH"
    - npm ci --ignore-scripts # from a Git URL: npm ci --allow-git=root
  script:
    - pulumi preview --stack prod --refresh --diff --expect-no-changes
