# Runs the tests that .ci/run runs under Wine on Windows itself.
name: Windows

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# A new push to a pull request cancels its earlier run.
concurrency:
  group: windows-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: windows-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        node-version: [20, 22, 24, 26]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ matrix.node-version }}
      - name: Run the README's demo in cmd.exe
        shell: cmd
        run: npm ci && npm run build && npm run demo
      - name: Run the README's tests in PowerShell
        shell: pwsh
        run: npm ci && npm run build && npm test
      - name: Run a local cluster
        if: ${{ !cancelled() }}
        run: npm run test:windows
