#!/usr/bin/env bash
set -euo pipefail

if [[ " $* " =~ \ (-h|--help)\  ]]; then
  printf 'Usage: npm run format\n\nFormats the code with biome and shfmt. Needs shfmt on the PATH.\n'
  exit
fi
biome check --write .
git ls-files -z '*.sh' hosts .ci/run ':!*.pl' ':!*.template' ':!hosts/.shellcheckrc' | xargs -0 shfmt -i 2 -ci -bn -w "$@"
