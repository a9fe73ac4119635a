# Looks every night for changes by hand on the hosts, and fails if there are any, or if `pulumi up` has something else to do.
# Needs `drift: true` in the configuration of the stack (docs/operations/status.md), and the login key in the stack
# (docs/ci.md).
# Copy this file to .github/workflows/drift.yml; "prod" is the stack's name.
name: drift
on:
  schedule:
    - cron: "23 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  drift:
    environment: drift # keep the secrets only there, and limit it to your protected default branch
    runs-on: self-hosted # must reach the hosts over SSH, and the endpoint
    timeout-minutes: 30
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
      - run: pulumi preview --stack prod --refresh --diff --expect-no-changes
        env:
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }} # or PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          TMPDIR: ${{ runner.temp }} # deleted after the job: the Kubernetes plugin leaves a kubeconfig there
