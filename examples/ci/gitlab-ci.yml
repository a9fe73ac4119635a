# Previews every merge request, and fails if it would remove a master, unless a label allows that.
# To copy it into your project: npx kubeadm-ha init --ci gitlab
# The job uses the merge request's own copy of this file and of check-plan. So let code owners review changes in this
# file, package.json, package-lock.json and the archive of kubeadm-ha (in a clone: cli/checkPlan/).
# A pipeline has the labels from the time of its creation. After you set the label, run a new pipeline, not a retry.

# A newer commit cancels an outdated preview.
workflow:
  auto_cancel:
    on_new_commit: interruptible

preview:
  image: node:26.15.1
  interruptible: true
  timeout: 10 minutes
  rules:
    # Not for forks: their code must not get the passphrase.
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_PROJECT_ID
      when: manual
      allow_failure: false
  # Protect this environment, and limit the variables' scope to it: the job runs the merge request's code.
  environment:
    name: preview
  variables:
    # Masked CI/CD variables of the environment: PULUMI_CONFIG_PASSPHRASE, and PULUMI_BACKEND_URL or PULUMI_ACCESS_TOKEN.
    PULUMI_VERSION: 3.280.0
    PULUMI_K8S_CLIENT_TIMEOUT: "2" # gives up on an unreachable API server after 2 seconds
  before_script:
    - curl -fsSL "https://get.pulumi.com/releases/sdk/pulumi-v$PULUMI_VERSION-linux-x64.tar.gz" | tar -xzC /opt
    - export PATH="/opt/pulumi:$PATH"
    - npm ci --ignore-scripts # from a Git URL: npm ci --allow-git=root
  script:
    # A failed preview does not end the job yet: plan.json contains the reason.
    - failed=0; pulumi preview --stack prod --json > plan.json || failed=$?
    - |
      case ",$CI_MERGE_REQUEST_LABELS," in
        *,allow-master-removal,*) allow=--allow-removing-masters ;;
        *) allow= ;;
      esac
      npx kubeadm-ha check-plan $allow plan.json
    - pulumi preview --stack prod --diff
    - exit "$failed"
