#!/bin/sh
# Runs the tests of franz-go's client as its authors run them, against the Kafka in KGO_SEEDS. Without
# KGO_SEEDS, that is a Jackdaw of its own, which also has the listener for the tests of SCRAM. Arguments
# go to `go test`.
set -e
here=$(cd "$(dirname "$0")" && pwd)
"$here/../needs.sh" go
PATH="$here/../../../bin:$PATH"
if [ -z "$KGO_SEEDS" ]; then
  port=$(node -e "const s = net.createServer().listen(0, '127.0.0.1', () => { console.log(s.address().port); s.close() })")
  # TestShareGroupETL waits for every record, but its workers may by chance release the same one five times.
  exec jackdaw run --env KGO_SEEDS --env "KGO_TEST_SCRAM_SEEDS=127.0.0.1:$port" --env KGO_TEST_SCRAM=alice:secret \
    --override "listeners=PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:$port" \
    --override listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT \
    --override listener.name.login.sasl.enabled.mechanisms=SCRAM-SHA-256 \
    --override group.share.delivery.count.limit=10 \
    -- sh -c 'jackdaw user add alice --password secret && exec "$0" "$@"' "$here/suite.sh" "$@"
fi
cd "$here"
go mod download github.com/twmb/franz-go
folder=$(go list -m -f '{{.Dir}}' github.com/twmb/franz-go)
# One broker has one copy. A tenth of the usual records is enough for each test.
export KGO_TEST_RF=1 KGO_TEST_RECORDS="${KGO_TEST_RECORDS:-50000}" KGO_LOG_LEVEL="${KGO_LOG_LEVEL:-none}"
exec go test -C "$folder" -timeout 8m "$@" ./pkg/kgo
