#!/bin/sh
# A server that kafka-server-start.sh runs has no cluster directory, only a status file, PID.json.
for file in $(grep -ls '"state":"running"' /opt/kafka/run/*.json); do
  grep -qs 'kafka\.Kafka' "/proc/$(basename "$file" .json)/cmdline" && exit 0
done
exec jackdaw cluster cluster-id
