#!/usr/bin/env bash
# Kafka Streams counts words with exactly_once_v2. The application is killed on the way and starts again: every count from 1
# to the last one must come once, in order.
. "$(dirname "$0")/../common.sh"
application=$here/../../client-libraries/streams
use_jars "$application"
for topic in lines names counts joined; do
  "$jackdaw" topics --create --topic "$topic" --bootstrap-server "$KAFKA_BOOTSTRAP_SERVERS" >> "$log"
done

start_application() {
  java "${quick[@]}" "$application/WordCount.java" "$KAFKA_BOOTSTRAP_SERVERS" words "$work/state" >> "$log" 2>&1 &
  streams=$!
}
write_words() {
  printf 'jackdaw\n%.0s' {1..5000} | "$jackdaw" produce lines --input plain --bootstrap-server "$KAFKA_BOOTSTRAP_SERVERS"
}

start_application
write_words
wait_until has_records counts 1
kill_process "$streams"
echo "killed the application after $(committed counts | wc -l) counts"

start_application
write_words
wait_until has_records counts 10000
committed counts | cmp - <(seq 10000)
echo 'every word is counted once'
