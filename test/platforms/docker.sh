#!/usr/bin/env bash
# The image on a Docker daemon of its own. run.sh starts this in new network, mount and PID
# namespaces, so the daemon meets no other one, and everything ends with this script.
# Usage: docker.sh IMAGE_FILE PLUGIN_DIRECTORY
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
project=$here/../..
step() { echo "  $1"; }

ip link set lo up
mount -t tmpfs none /run
# containerd creates this directory.
[ -e /opt/containerd ] || trap 'rm -rf /opt/containerd' EXIT
export DOCKER_HOST=unix:///run/docker.sock DOCKER_CONFIG=$PWD/config
mkdir config
ln -s "$2" config/cli-plugins
echo "{}" > daemon.json
# Without iptables, the daemon's proxy forwards the published ports.
dockerd --config-file daemon.json --host "$DOCKER_HOST" --data-root "$PWD/data" --storage-driver vfs --iptables=false \
  --ip6tables=false --default-ulimit nofile=4096 > daemon.log 2>&1 &
daemon=$!
until docker info > /dev/null 2>&1; do
  kill -0 $daemon 2> /dev/null || { tail -n 20 daemon.log; exit 1; }
  sleep 1
done
step "Docker Engine $(docker version --format '{{.Server.Version}}'), Compose $(docker compose version --short)"
docker load --quiet --input "$1" > /dev/null

docker run --rm --pull never --network none --volume "$here/session.sh:/session.sh:ro" \
  --volume "$project/examples/orders.csv:/orders.csv:ro" jackdaw sh /session.sh /orders.csv

compose() { docker compose --progress quiet --file "$project/examples/compose.yaml" "$@"; }
up() { compose up --detach --pull never --wait "$@"; }

step 'the example Compose file serves another container, and kcat on the host'
up kafka
compose run --rm --no-TTY topics | grep -q 'Created topic orders'
seq 100 | kcat -b localhost:9092 -P -t orders
compose exec -T kafka jackdaw consume orders --group billing --from-beginning -n 60 > /dev/null

step 'records and offsets survive "down" and "kill"'
compose down
up kafka
compose kill kafka
up --force-recreate kafka
[ "$(kcat -b localhost:9092 -C -t orders -e -q | sort -n)" = "$(seq 100)" ]
[ "$(compose exec -T kafka jackdaw lag billing | awk '/orders/ { lag += $6 } END { print lag }')" = 40 ]
compose down --volumes
kill $daemon
wait $daemon
