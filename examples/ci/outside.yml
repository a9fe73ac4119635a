# Tests once a week what this project needs from the internet: all downloads of the toolchain, and the official package
# repositories on each distribution. It also creates clusters on the runner: with flannel, Calico and Cilium.
# Copy this file to .github/workflows/outside.yml in a fork of this repository.
name: outside
on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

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
          node-version: 22.24.0
      - run: >-
          npm run toolchain --
          pulumi pulumi-resource-tls pulumi-resource-random pulumi-resource-kubernetes pulumi-resource-command
          openstack-plugin shfmt go bundle bundle@1.36.3 bundle@1.35.4 bundle@1.34.3 bundle@1.33.4 bundle@1.38.0-rc.0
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

  cluster:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 22.24.0
      - run: sudo env "PATH=$PATH" npm start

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
          node-version: 22.24.0
      - run: sudo env "PATH=$PATH" npm run test:long -- "$ADDON"
        env:
          ADDON: ${{ matrix.addon }}
