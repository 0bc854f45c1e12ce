#!/usr/bin/env bash
# The image on a Docker daemon of its own. run.sh starts this in new network, mount and PID
# namespaces, so the daemon meets no other one, and everything ends with this script.
# Usage: docker.sh IMAGE_FILE PLUGIN_DIRECTORY EARLIER_IMAGE_FILE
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
docker load --quiet --input "$3" > /dev/null
docker tag jackdaw earlier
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

# Takes the arguments of "docker run", and waits for the image's health check.
start() {
  docker run --detach --name kafka --pull never --network none "$@" > /dev/null
  local state
  until state=$(docker inspect --format '{{.State.Status}} {{.State.Health.Status}}' kafka)
    [ "$state" = 'running healthy' ]; do
    [ "$state" = 'running starting' ] || { docker logs kafka; exit 1; }
    sleep 1
  done
}
remove() { docker stop kafka > /dev/null && docker rm --volumes kafka > /dev/null; }
logged() { [[ $(docker logs kafka 2>&1) = *"$1"* ]] || { docker logs kafka; exit 1; }; }
broker=(--bootstrap-server localhost:9092)
fill() {
  seq 100 | docker exec --interactive kafka jackdaw produce orders "${broker[@]}" 2> /dev/null
  docker exec kafka jackdaw consume orders --group billing --from-beginning -n 60 "${broker[@]}" &> /dev/null
}
# The lag is read through a terminal, as many scripts do.
verify() {
  [ "$(docker exec kafka jackdaw consume orders --to end --output plain --quiet "${broker[@]}" | sort -n)" = "$(seq 100)" ]
  [ "$(docker exec --tty kafka /opt/kafka/bin/kafka-consumer-groups.sh "${broker[@]}" --describe --group billing |
    awk '$2 == "orders" { lag += $6 } END { print lag }')" = 40 ]
}
survives() {
  step "records survive a new container with $1"
  shift
  start "$@"; fill; remove
  start "$@"; verify; remove
  docker volume rm data > /dev/null
}

echo log.dirs=/var/lib/kafka/data > server.properties
chmod 644 server.properties
mounted=(--volume "$PWD/server.properties:/mnt/shared/config/server.properties:ro" --volume data:/var/lib/kafka/data)
survives 'a mounted file' "${mounted[@]}" jackdaw
survives KAFKA_CFG_LOG_DIRS --user 1001 --volume data:/bitnami/kafka --env KAFKA_CFG_LOG_DIRS=/bitnami/kafka/data jackdaw
survives --override --volume data:/var/lib/kafka jackdaw /etc/kafka/docker/run --override log.dirs=/var/lib/kafka/own

step 'the log names the variable for an unused volume'
start --volume data:/tmp/kafka-logs jackdaw
logged 'To use that volume, set KAFKA_LOG_DIRS=/tmp/kafka-logs.'
docker exec kafka mkdir /opt/kafka/data /var/lib/kafka/more
remove
survives 'that variable' --volume data:/tmp/kafka-logs --env KAFKA_LOG_DIRS=/tmp/kafka-logs jackdaw

survives "Kafka's server scripts" --volume data:/tmp/kraft-combined-logs jackdaw bash -ec 'cd /opt/kafka
  sed -i s/num.partitions=1/num.partitions=2/ config/server.properties
  bin/kafka-storage.sh format --standalone --ignore-formatted -t "$(bin/kafka-storage.sh random-uuid)" -c config/server.properties
  exec bin/kafka-server-start.sh config/server.properties'

step 'an entrypoint adds a SCRAM user, and then runs the default command'
start jackdaw bash -ec 'kafka-storage.sh format --standalone -t "$(kafka-storage.sh random-uuid)" \
  -c /opt/kafka/config/server.properties --add-scram "SCRAM-SHA-256=[name=ann,password=secret]"
  exec /etc/kafka/docker/run'
[[ $(docker exec kafka kafka-configs.sh "${broker[@]}" --describe --entity-type users) = *ann*SCRAM-SHA-256* ]]
remove

step "an earlier image's volume opens whole, although the mounted file names another"
start "${mounted[@]}" --volume old:/tmp/kraft-combined-logs earlier
fill
remove
start "${mounted[@]}" --volume old:/tmp/kraft-combined-logs jackdaw
verify
logged 'it already holds a cluster'
remove

kill $daemon
wait $daemon
