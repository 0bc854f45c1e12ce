#!/usr/bin/env bash
# Checks the formatting of the Go module, its example and the kfake test, vets them, and runs their
# tests.
set -euo pipefail
cd "$(dirname "$0")/.."
export JACKDAW_BIN=$PWD/bin/jackdaw
unset JACKDAW_EXISTING_CLUSTER

for module in go examples/go go/kfake; do
  # kfake requires a later Go than the library does.
  [ "$module" != go/kfake ] || export GOTOOLCHAIN=auto
  differences=$(gofmt -s -d "$module" || true)
  [ -z "$differences" ] || { echo "$differences"; exit 1; }
  go -C "$module" vet ./...
  go -C "$module" test -count=1 ./...
done
echo "the Go checks took $SECONDS s"
