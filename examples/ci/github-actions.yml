# Previews every pull request, and fails if it would remove a master, unless a label allows that.
# To copy it into your project: npx kubeadm-ha init --ci github
# Make the job a required check. It uses the pull request's own copy of this file and of check-plan. So let code owners
# review changes in .github/, package.json, package-lock.json and the archive of kubeadm-ha (in a clone: cli/checkPlan/).
name: preview
on:
  pull_request:
    # labeled and unlabeled: a changed label takes effect at once.
    types: [opened, synchronize, reopened, labeled, unlabeled]

permissions:
  contents: read

# A newer commit or label cancels an outdated preview.
concurrency:
  group: preview-prod-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  preview:
    # A fork gets no secrets. GitHub treats a skipped job as passed: preview a fork's change on your own branch.
    if: github.event.pull_request.head.repo.full_name == github.repository
    # Keep the secrets only in this environment, and give it required reviewers: the job runs the pull request's code.
    environment:
      name: preview
    runs-on: ubuntu-24.04
    timeout-minutes: 10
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

      - name: Preview
        id: preview
        shell: bash
        run: |
          pulumi preview --stack prod --json > "$RUNNER_TEMP/plan.json"
          pulumi preview --stack prod --diff
        env:
          PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }} # or PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          PULUMI_K8S_CLIENT_TIMEOUT: "2" # gives up on an unreachable API server after 2 seconds
          TMPDIR: ${{ runner.temp }} # deleted after the job: the Kubernetes plugin leaves a kubeconfig there

      # Also runs after a failed preview: plan.json contains the reason.
      - name: Check
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        shell: bash
        run: |
          allow=()
          if [ "$MASTERS_MAY_GO" = true ]; then allow=(--allow-removing-masters); fi
          npx kubeadm-ha check-plan "${allow[@]}" "$RUNNER_TEMP/plan.json" | tee -a "$GITHUB_STEP_SUMMARY"
        env:
          MASTERS_MAY_GO: ${{ contains(github.event.pull_request.labels.*.name, 'allow-master-removal') }}
