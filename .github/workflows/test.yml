# Runs the tests that need no cluster and no root.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call: # from release.yml

permissions:
  contents: read

# A newer commit cancels the outdated run.
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0 # a test reads the docs of an earlier release
      - uses: actions/setup-node@v6
        with:
          node-version: 26.15.1
      - run: npm test
      - run: npm run test:integration -- slow steps
