# Tests what this project needs from the internet: all downloads of the toolchain, and the official package
# repositories on each distribution. It also creates clusters on the runner: with flannel, Calico and Cilium.
name: outside
on:
  push:
    branches: [main]
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

# Commits that arrive during a run share the next one.
concurrency:
  group: outside-${{ github.ref }}

jobs:
  # Downloads each file from its official source and compares it with the published checksum.
  downloads:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26.15.1
      - run: >-
          npm run toolchain --
          pulumi pulumi-resource-tls pulumi-resource-random pulumi-resource-kubernetes pulumi-resource-command
          shfmt go cilium policy-agent bundle bundle@1.36.3 bundle@1.35.4 bundle@1.34.3 bundle@1.33.4 bundle@1.38.0
        env:
          GOPROXY: "off" # prevents a build from source instead of a download

  packages:
    strategy:
      fail-fast: false
      matrix:
        image:
          - debian:12
          - debian:13
          - ubuntu:22.04
          - ubuntu:24.04
          - ubuntu:26.04
          - rockylinux/rockylinux:9
          - rockylinux/rockylinux:10
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: docker run --rm --volume "$PWD:/project:ro" "$IMAGE" /project/test/outside/packages.sh
        env:
          IMAGE: ${{ matrix.image }}

  # Creates, grows, upgrades and destroys the lab's cluster, with the official engine, plugins and Kubernetes.
  cluster:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      UPGRADE_TO: 1.38.0
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26.15.1
      - name: Require cgroup v2
        run: stat --file-system --format=%T /sys/fs/cgroup | grep --line-regexp cgroup2fs
      # GitHub promises only 14 GB, and six nodes get two versions of Kubernetes.
      - name: Free disk space
        run: sudo rm -rf /usr/local/lib/android
      # GOPROXY=off prevents a build from source instead of a download.
      - name: Create
        run: sudo env "PATH=$PATH" GOPROXY=off npm start
      - name: Grow to five masters
        run: |
          sudo env "PATH=$PATH" npm run pulumi -- config set masterCount 5
          sudo env "PATH=$PATH" npm run pulumi -- up --yes
          sudo env "PATH=$PATH" npm run kubectl -- wait --for=condition=Ready node/m4 node/m5 --timeout=300s
      # The lab's `up` gives the new bundle to the running hosts.
      - name: Upgrade
        run: |
          sudo env "PATH=$PATH" GOPROXY=off npm run toolchain -- "bundle@$UPGRADE_TO"
          sudo env "PATH=$PATH" npm run lab -- up
          sudo env "PATH=$PATH" npm run pulumi -- config set --path cluster.kubernetesVersion "$UPGRADE_TO"
          sudo env "PATH=$PATH" npm run pulumi -- config set --path cluster.packages.url "file:///media/kubeadm-ha/$UPGRADE_TO"
          sudo env "PATH=$PATH" npm run pulumi -- up --yes
          sudo env "PATH=$PATH" npm run kubectl -- wait "--for=jsonpath={.status.nodeInfo.kubeletVersion}=v$UPGRADE_TO" nodes --all
          sudo env "PATH=$PATH" npm run verify -- --stack dev --wait 120
      - name: Destroy
        run: |
          sudo env "PATH=$PATH" npm run pulumi -- destroy --run-program --yes
          sudo env "PATH=$PATH" npm run lab -- down
      - name: Show what is wrong
        if: failure()
        run: sudo env "PATH=$PATH" npm run status -- --stack dev

  # Runs each add-on from its makers' manifest or chart, with their images.
  network-policies:
    strategy:
      fail-fast: false
      matrix:
        addon: [calico, cilium]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26.15.1
      - run: sudo env "PATH=$PATH" npm run test:long -- "$ADDON"
        env:
          ADDON: ${{ matrix.addon }}
