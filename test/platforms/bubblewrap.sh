#!/usr/bin/env bash
# Sandboxes that have their own process IDs, but keep the outer /proc. run.sh starts this in new
# namespaces, beside the image's files in ./root. Usage: bubblewrap.sh PATH_IN_THE_IMAGE
set -eu
path=$1
ip link set lo up
# Long-lived processes with low IDs, like a host's kernel threads.
for _ in $(seq 200); do sleep 3600 & done

sandbox() {
  env -i HOME=/tmp "PATH=$path" "$(command -v bwrap)" --bind root / --dev /dev --bind /proc /proc \
    --unshare-pid --die-with-parent "$@"
}

sandbox sh /session.sh /orders.csv

echo '  a broker ends with its sandbox, and other processes get its ID in the next one'
sandbox sh -ec 'jackdaw start > /dev/null; jackdaw produce orders kept'
for job in 'jackdaw stop | grep -q "no broker is running"' \
  'jackdaw run -- jackdaw produce t a 2> /dev/null' \
  'jackdaw start | grep -q "schemas on"
   [ "$(jackdaw consume orders --to end -q -f %s)" = kept ]
   jackdaw schemas > /dev/null
   jackdaw stop | grep -q "broker 1 stopped"'; do
  sandbox bash -ec '
    broker=$(head -n 1 /tmp/.local/share/jackdaw/data/1/.lock | cut -d @ -f 1)
    for _ in $(seq 60); do sleep 600 > /dev/null & done
    kill -0 "$broker"
    eval "$1"
    [ "$(jobs -r | wc -l)" = 60 ]' bash "$job"
done
