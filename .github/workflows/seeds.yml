# Plays seeds that no earlier night has played. A failure may be a new bug in an unchanged commit,
# so this workflow doesn't gate a release. Each failure prints the command that repeats it.
name: New seeds

on:
  schedule:
    - cron: '47 4 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # Lets the comparison download Apache Kafka.
  JACKDAW_FETCH: '1'

jobs:
  explore:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # --disasters is left out, because some of its seeds reach the known limits.
        check:
          - simulate -- --seeds 300 --workers 4 --first
          - simulate -- --readers --seeds 300 --workers 4 --first
          - simulate -- --deletions --seeds 300 --workers 4 --first
          - simulate -- --shares --seeds 300 --workers 4 --first
          - simulate -- --transactions --seeds 300 --workers 4 --first
          - simulate -- --offsets --seeds 300 --workers 4 --first
          - simulate -- --outages --seeds 300 --workers 4 --first
          - simulate -- --replicas --seeds 300 --workers 4 --first
          - simulate -- --handovers --seeds 300 --workers 4 --first
          - simulate -- --registry --seeds 300 --workers 4 --first
          - simulate -- --rollbacks --seeds 300 --workers 4 --first
          - simulate -- --damage --seeds 300 --workers 4 --first
          - simulate -- --elections --seeds 300 --workers 4 --first
          - simulate -- --power --seeds 300 --workers 4 --first
          - simulate -- --raft --seeds 5000 --workers 4 --first
          - simulate -- --groups --seeds 5000 --workers 4 --first
          - simulate -- --logs --seeds 1000 --workers 4 --first
          - compare -- --minutes 10 --seeds 5000 --first
          - chaos -- --minutes 10 --seed
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm ci && npm run build
      # Each day since 1970 has 10,000 seeds.
      - name: Play today's seeds
        run: |
          day=$(($(date -u +%s) / 86400))
          first=$((day * 10000))
          echo "The first seed is $first."
          npm run ${{ matrix.check }} "$first"
