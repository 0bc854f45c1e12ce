#!/usr/bin/env bash
# Usage: describe.sh SAMPLE
# Prints what the tools on the PATH say of that sample's cluster, which runs in JACKDAW_HOME.
export NO_COLOR=1 TZ=UTC JACKDAW_NO_START=1

section() {
  echo "== $*"
  "$@" 2>&1 | sort
}

records() { console-consumer --from-beginning --to end --topic "$@" 2> /dev/null; }

describeRecords() {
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

  local shown=() command
  for name in key headers partition offset timestamp; do
    shown+=(--formatter-property print.$name=true)
  done
  for topic in orders payments packed; do
    for isolation in read_committed read_uncommitted; do
      command=(console-consumer --topic $topic --from-beginning --isolation-level $isolation "${shown[@]}")
      echo "== ${command[*]}"
      "${command[@]}" --to end 2>&1 | grep -v '^console-consumer: ' | sort
    done
  done

  # Compaction may have removed older values since.
  echo '== changes, newest value of each key'
  records changes --formatter-property print.key=true |
    awk -F'\t' '{ value[$1] = $2 } END { for (key in value) print key, value[key] }' | sort
}

describeSecured() {
  topics --describe --topic orders
  acls --list
  configs --describe --entity-type users --entity-name alice
  records orders | sort -n
}

describeTeam() {
  local registry
  registry=$(jackdaw status --json | grep -oE 'http://[0-9.]+:[0-9]+' | head -n 1)
  topics --list | sort
  jackdaw schemas
  for topic in orders clicks notes; do jackdaw schemas show $topic-value; done
  jackdaw schemas show orders-value 1
  for topic in orders clicks notes; do
    jackdaw consume $topic --to end --output objects --registry "$registry" 2> /dev/null
  done
  share-groups --describe --group workers 2>&1
  jackdaw share-groups archived workers 2>&1
  configs --describe --group workers
  records copied --isolation-level read_committed
  get-offsets --topic _jackdaw_copies
}

# This one changes the cluster, because it finishes the redrive.
describeIncident() {
  export XDG_CONFIG_HOME=$JACKDAW_HOME/config
  local address
  address=$(jackdaw status | grep -oE '127\.0\.0\.1:[0-9]+' | head -n 1)
  records seeded --isolation-level read_committed --formatter-property print.offset=true
  jackdaw redrive dlq --execute > /dev/null 2>&1
  records orders --isolation-level read_committed | sort
  # The read-only profile must read this cluster, and must not change it.
  sed -i.old "s/localhost:1\"/$address\"/" "$XDG_CONFIG_HOME/jackdaw/clusters.json"
  topics --delete --topic seeded --cluster prod > /dev/null 2>&1
  topics --list --cluster prod | grep -x seeded
}

case ${1:?name a sample} in
  secured) describeSecured ;;
  team) describeTeam ;;
  incident) describeIncident ;;
  *) describeRecords ;;
esac
exit 0
