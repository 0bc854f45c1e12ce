# Runs the tests that .ci/run runs under Wine on Windows itself.
name: Windows

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - name: Run the README's demo in cmd.exe
        shell: cmd
        run: npm ci && npm run build && npm run demo
      - name: Run the README's tests in PowerShell
        shell: pwsh
        run: npm ci && npm run build && npm test
      - name: Run a local cluster
        if: ${{ !cancelled() }}
        run: npm run test:windows
