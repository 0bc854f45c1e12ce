#!/bin/bash
# Runs librdkafka's own tests, unchanged. The test harness of its authors starts a cluster of three brokers
# for each group of tests, as it starts Apache Kafka, with logins and certificates if the tests need them.
#
#   suite.sh            the tests below
#   suite.sh 0081 0103  these tests, without logins
#
# KAFKA_PATH can name an installed Apache Kafka, which then takes the place of Jackdaw. The machine needs a
# C++ compiler, python3, openssl, Java's keytool, and the headers of OpenSSL, zlib and curl.
set -euo pipefail
project=$(cd "$(dirname "$0")/../../.." && pwd)
"$project/test/client-libraries/needs.sh" c++ make python3 openssl keytool

# Each job has a process group of its own. If this script is interrupted, so is the harness, which then
# stops its clusters.
set -m
trap 'for job in $(jobs -p); do kill -INT -- "-$job" || true; done; wait' EXIT

# The package of librdkafka's authors that has its source with the tests. This is librdkafka 2.14.2.
package=@confluentinc/kafka-javascript@1.9.1
folder=$project/.cache/librdkafka-${package##*@}
source=$folder/package/deps/librdkafka

if [ ! -e "$folder/.done" ]; then
  rm -rf "$folder" && mkdir -p "$folder" && cd "$folder"
  # Without these headers, the tests would be built without TLS.
  printf '#include <%s>\n' openssl/ssl.h zlib.h curl/curl.h | c++ -E -x c++ - > /dev/null
  echo "building librdkafka's tests in $folder"
  {
    tar xzf "$(npm pack --silent "$package")"
    python3 -m venv python
    python/bin/pip install --quiet --disable-pip-version-check "$source"/tests/trivup/trivup-*.tar.gz
    cd "$source"
    # Compilers need several times as long for optimized code.
    ./configure --disable-gssapi --disable-optimization --disable-debug-symbols
    make -j"$(nproc)" libs
    make -j"$(nproc)" -C tests test-runner
  } > build.log 2>&1 || { tail -n 20 "$folder/build.log"; exit 1; }
  touch "$folder/.done"
fi

# Runs in the cluster, where $RDKAFKA_TEST_CONF is the client's configuration.
inside=$(cat <<'END'
cd "$SOURCE/tests"
patience=2
tokens=$(sed -n 's/^sasl.oauthbearer.token.endpoint.url=//p' "$RDKAFKA_TEST_CONF")
if [ -n "$tokens" ]; then
  # These tests last two minutes in all.
  patience=5
  export VALID_OIDC_URL="$tokens" INVALID_OIDC_URL="$tokens/badformat" EXPIRED_TOKEN_OIDC_URL="$tokens/expire"
fi
echo "test.timeout.multiplier=$patience" >> "$RDKAFKA_TEST_CONF"
# The same options as in the harness's own script: no tests with known issues, no broken sockets.
exec ./test-runner -p4 -K -E
END
)

version=4.3.1

# tests NAME NUMBERS OPTION…: the options are those of the harness's clusters.
tests() {
  local name=$1 numbers=$2 log=$folder/$1.log status=0
  local home=$folder/$name/KafkaCluster/KafkaBrokerApp/kafka/$version
  shift 2
  rm -rf "${folder:?}/$name" && mkdir -p "$(dirname "$home")"
  if [ -n "${KAFKA_PATH:-}" ]; then ln -s "$KAFKA_PATH" "$home"; else
    "$project/bin/jackdaw" shims --kafka-home "$home" > /dev/null
  fi
  # Without a Kafka in its folder, the harness would download one.
  env TRIVUP_ROOT="$folder/$name" KAFKA_URL=file:///none PATH="$folder/python/bin:$PATH" \
    SOURCE="$source" LD_LIBRARY_PATH="$source/src:$source/src-cpp" TESTS="$numbers" TEST_KAFKA_VERSION=$version \
    python3 -m trivup.clusters.KafkaCluster --kraft --version $version "$@" --cmd "$inside" > "$log" 2>&1 || status=1
  # The summary at the end has a line for each test.
  sed 's/\x1b\[[0-9;]*m//g' "$log" | grep -aE '^\| [0-9]{4}_.*(PASSED|FAILED|SKIPPED)' || status=1
  [ $status = 0 ] || echo "$name: see $log"
  return $status
}

if [ $# -gt 0 ]; then
  tests chosen "$(IFS=,; echo "$*")"
  exit
fi
tests acls 0081,0109,0115,0119 &
tests certificates 0097 --ssl --sasl PLAIN --brokers 1 &
tests passwords 0135,0142 --sasl PLAIN --conf '["connections.max.reauth.ms=10000"]' &
tests tokens 0126 --sasl OAUTHBEARER --oidc &
status=0
for each in $(jobs -p); do wait "$each" || status=1; done
exit $status
