#!/bin/sh
# The main job on one platform, with only a POSIX shell, BusyBox's commands and jackdaw on the PATH.
# Usage: session.sh ORDERS_CSV [OPTIONS OF START...]. It stops at the first step that fails.
set -eu
orders=$1
shift
work=$(mktemp -d)
unset KAFKA_LOG_DIRS
export JACKDAW_HOME="$work/home" XDG_STATE_HOME="$work/state"
trap 'jackdaw stop > /dev/null; rm -rf "$work"' EXIT

step() { echo "  $1"; }
expect() {
  actual=$(cat)
  [ "$actual" = "$1" ] && return
  printf 'expected: %s\nfound: %s\n' "$1" "$actual"
  return 1
}
digest() { sort | md5sum; }
check() { jackdaw consume "$1" --to end -q -f '%s\n' | digest | expect "$(digest < "$work/lines")"; }
seq 2000 | sed 's/.*/line & é/' > "$work/lines"

step 'start three brokers in the foreground'
jackdaw start --foreground --brokers 3 "$@" > "$work/log" &
foreground=$!
until grep -q ' runs on ' "$work/log"; do
  kill -0 $foreground
  sleep 1
done

step 'create a replicated topic, pipe a file in, consume it and read the lag'
jackdaw topics --create --topic orders --partitions 3 --replication-factor 3 | expect 'Created topic orders.'
jackdaw produce orders --input csv --key-field id < "$orders"
jackdaw consume orders --group billing --from-beginning --max-messages 60 2> /dev/null | wc -l | expect 60
jackdaw lag billing 2> /dev/null | awk '/orders/ { lag += $6 } END { print lag }' | expect 40

for codec in gzip snappy lz4 zstd; do
  step "compress with $codec"
  jackdaw topics --create --topic $codec --replication-factor 3 > /dev/null
  jackdaw produce $codec -z $codec < "$work/lines"
  check $codec
done

step 'pause, resume, kill and restart a broker'
jackdaw pause 2 | expect 'broker 2 paused'
jackdaw resume 2 | expect 'broker 2 resumed'
jackdaw kill 1 --hard | expect 'broker 1 killed'
check zstd
jackdaw start 1 "$@" > /dev/null

step 'stop with SIGTERM, and find the records after the next start'
kill $foreground
wait $foreground
jackdaw start "$@" > /dev/null
check gzip
jackdaw stop | wc -l | expect 3

step 'run a command against a temporary cluster'
jackdaw run -- sh -c 'jackdaw produce t a && jackdaw consume t --to end -q -f %s' 2> /dev/null | expect a
