# Compares Jackdaw with Apache Kafka, and runs the real client libraries and the other Linux platforms.
# It also gates a release.
name: Nightly

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

env:
  # Lets the tests download Apache Kafka and the clients, instead of skipping them.
  JACKDAW_FETCH: '1'
  # Ends each test run with a line for each skipped test. Only .ci/run fails for one.
  JACKDAW_LIST_SKIPS: '1'

jobs:
  compare:
    # The runner's image has JDK 17, Maven, Python, Go and Rust.
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        check:
          - npm run test:all -- --project thorough --shard 1/4
          - npm run test:all -- --project thorough --shard 2/4
          - npm run test:all -- --project thorough --shard 3/4
          - npm run test:all -- --project thorough --shard 4/4
          - npm run transcripts -- --tools jackdaw --broker apache --jobs 3
          - npm run transcripts -- --tools apache --broker jackdaw --jobs 3
          - >-
            JACKDAW_FILE_RULES=windows JACKDAW_CRASH_SEEDS=1 JACKDAW_SEEDS=10 JACKDAW_WORLDS=2 npm run test:all --
            test/log/crash/{crash,moves}.test.ts test/sim/logs test/sim/world/{world,rollback}.test.ts
          - npm run clients -- --only kafkajs
          - npm run kafka-tests
          - npm run compare -- --minutes 5
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      # Ubuntu denies them to the runner's user, which would skip the full-disk, Compose and sandbox tests.
      - name: Allow user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install -y jq kcat libnss-wrapper openssh-server
      - run: npm ci && npm run build
      - name: Download Apache Kafka
        run: npm run transcripts -- --prepare
      - run: ${{ matrix.check }}

  platforms:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Building the image requires Debian, and the platforms require namespaces.
    container:
      image: node:24-bookworm
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        platform: [musl, gvisor, podman, docker, bubblewrap, arm64]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The test on Docker also builds the image of an earlier commit.
          fetch-depth: 0
      - name: Install the tools
        run: |
          git config --global --add safe.directory "$PWD"
          apt-get update
          apt-get install -y bubblewrap iproute2 jq kcat podman python3-pip runc unzip
      # With cgroup v2, a group that has processes can't delegate its controllers to containers.
      - name: Prepare cgroups for the nested Docker daemon
        if: matrix.platform == 'docker'
        run: |
          cd /sys/fs/cgroup
          [ -e cgroup.controllers ] || exit 0
          mkdir -p job
          for pid in $(cat cgroup.procs); do echo "$pid" > job/cgroup.procs || true; done
          sed 's/[^ ]*/+&/g' cgroup.controllers > cgroup.subtree_control
      - run: npm ci && npm run test:platforms -- ${{ matrix.platform }}
