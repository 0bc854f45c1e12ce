# See docs/internals/releasing.md. Only the last job can publish.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

concurrency: release

jobs:
  test:
    uses: ./.github/workflows/linux.yml

  compare:
    uses: ./.github/workflows/nightly.yml

  # Most dev dependencies are bundled into the package, so they count too.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm audit --audit-level=high

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Building the image requires Debian, and starting it requires a network namespace.
    container:
      image: node:24-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: go/go.mod
          cache: false
      - name: Install the tools
        run: |
          git config --global --add safe.directory "$PWD"
          apt-get update
          apt-get install -y buildah default-jdk-headless iproute2 maven pipx
          PIPX_BIN_DIR=/usr/local/bin pipx install uv==0.13.15
      - run: npm ci && npm run release
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: release
          compression-level: 0

  publish:
    needs: [test, compare, audit, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    environment: release
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - run: npm ci --ignore-scripts && pipx install uv==0.13.15
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-checksums: release/files/SHA256SUMS
      - name: Publish what the registries lack
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          IMAGE_USERNAME: ${{ secrets.IMAGE_USERNAME || github.actor }}
          IMAGE_PASSWORD: ${{ secrets.IMAGE_PASSWORD }}
          GH_TOKEN: ${{ github.token }}
        run: |
          if [ -n "$SIGNING_KEY" ]; then printenv SIGNING_KEY | gpg --batch --import; fi
          registry=$(jq -r '.release.image | split("/")[0]' package.json)
          if [ "$registry" = ghcr.io ]; then export IMAGE_PASSWORD=$GH_TOKEN; fi
          printenv IMAGE_PASSWORD | buildah login --username "$IMAGE_USERNAME" --password-stdin "$registry"
          unset SIGNING_KEY
          npm run release -- publish ${{ vars.WITHOUT_MAVEN && '--without-maven' || '' }}
