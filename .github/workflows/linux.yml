# What every change must pass. The comparisons with Apache Kafka are in nightly.yml.
name: Linux

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

# A new push to a pull request cancels its earlier run.
concurrency:
  group: linux-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

env:
  # Ends each test run with a line for each skipped test. Only .ci/run fails for one.
  JACKDAW_LIST_SKIPS: '1'

jobs:
  quick:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        node-version: [20, 22, 24, 26]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ matrix.node-version }}
      # Ubuntu denies them to the runner's user, which would skip the full-disk, Compose and sandbox tests.
      - name: Allow user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci && npm run build && npm run demo
      - run: npm test

  thorough:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # A private repository's runner has two cores.
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          # .ci/run reads this version.
          node-version: 24
      - name: Allow user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install -y kcat
      - run: npm ci && npm run build
      - run: npm run typecheck && npm run lint
        if: matrix.shard == 1
      - run: npm run test:ci -- --project thorough --shard ${{ matrix.shard }}/${{ strategy.job-total }}

  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        check: [java/check.sh, go/check.sh, python/try.sh, npm run try-package -- npm]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        if: matrix.check == 'go/check.sh'
        with:
          go-version-file: go/go.mod
          cache: false
      - run: npm ci && npm run build
      - run: ${{ matrix.check }}
