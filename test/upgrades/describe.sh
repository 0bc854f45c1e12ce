#!/usr/bin/env bash
# Prints what the tools on the PATH say of the cluster in JACKDAW_HOME, in an order that does not change.
export NO_COLOR=1 TZ=UTC

section() {
  echo "== $*"
  "$@" 2>&1 | sort
}

topics --list | sort
for topic in orders changes payments packed; do
  # Leaders and replicas in sync depend on who started first.
  topics --describe --topic $topic 2>&1 | sed -E 's/(Leader|Isr|Elr|LastKnownElr): [^\t]*//g'
done
section configs --describe --entity-type topics --entity-name orders
section configs --describe --entity-type users --entity-name ann
section get-offsets --topic 'orders|payments|packed'
section consumer-groups --list | grep -v '^console-consumer-'
section consumer-groups --describe --group billing
section consumer-groups --describe --group shipping

shown=()
for name in key headers partition offset timestamp; do
  shown+=(--formatter-property print.$name=true)
done
# Each consumer waits for more until its time is over, so they read at the same time.
parts=$(mktemp -d)
trap 'rm -r "$parts"' EXIT
for topic in orders payments packed; do
  for isolation in read_committed read_uncommitted; do
    section console-consumer --topic $topic --from-beginning --isolation-level $isolation \
      --timeout-ms 8000 "${shown[@]}" > "$parts/$topic-$isolation" &
  done
done
wait
cat "$parts"/{orders,payments,packed}-{read_committed,read_uncommitted} |
  grep -vE 'TimeoutException|ERROR Error processing|^\[20'

# Compaction may have removed older values since.
echo '== changes, newest value of each key'
console-consumer --topic changes --from-beginning --timeout-ms 8000 \
  --formatter-property print.key=true 2> /dev/null |
  awk -F'\t' '{ value[$1] = $2 } END { for (key in value) print key, value[key] }' | sort
exit 0
