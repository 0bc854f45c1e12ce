# Runs on a Mac what .ci/run runs in a simulation of macOS.
name: macOS

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# A new push to a pull request cancels its earlier run.
concurrency:
  group: macos-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: macos-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        node-version: [20, 22, 24, 26]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ matrix.node-version }}
      - name: Run the README's demo
        run: npm ci && npm run build && npm run demo
      - name: Run local clusters
        if: ${{ !cancelled() }}
        run: npx vitest run test/e2e/cluster/{macos,random-lifecycle,replaced-directories}.test.ts
      - name: Run the quick tests
        if: ${{ !cancelled() }}
        run: npm test
      - name: Measure the first start and a clean stop, which wait for F_FULLFSYNC
        if: ${{ !cancelled() }}
        env:
          JACKDAW_HOME: ${{ runner.temp }}/cluster
        run: |
          rm -rf dist/compiled
          time bin/jackdaw topics --create --topic orders --partitions 100
          seq 10000 | sed 's/.*/&:&/' | bin/jackdaw console-producer --topic orders --property parse.key=true --property key.separator=:
          time bin/jackdaw stop
