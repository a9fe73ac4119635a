# shellcheck shell=bash
# The source of Kubernetes and containerd that the configuration names. Both have the same functions.

if [ "$PACKAGES" = bundle ]; then
  . "$STEP_LIB/packages/kubernetes-bundle.sh"
else
  . "$STEP_LIB/packages/kubernetes-repositories.sh"
fi
