#!/bin/sh
# Runs the tests of kafka-python that need a Kafka, as its authors run them. They start the one in
# KAFKA_ROOT themselves. Without KAFKA_ROOT, that is Jackdaw. Arguments go to pytest.
set -e
here=$(cd "$(dirname "$0")" && pwd)
# The tests make certificates with openssl and Java's keytool.
"$here/../needs.sh" python3 tar openssl keytool
project=$(cd "$here/../../.." && pwd)
version=$(sed -n 's/^kafka-python==//p' "$here/requirements.txt")
folder="$project/.cache/kafka-python-$version"
if [ ! -e "$folder/.done" ]; then
  rm -rf "$folder"
  python3 -m venv "$folder/venv"
  "$folder/venv/bin/pip" install --quiet --disable-pip-version-check -r "$here/requirements.txt" -r "$here/suite/requirements.txt"
  # Only the source package has the tests.
  "$folder/venv/bin/pip" download --quiet --disable-pip-version-check --no-deps --no-binary kafka-python \
    --dest "$folder" "kafka-python==$version"
  tar -xzf "$folder/kafka_python-$version.tar.gz" --strip-components=1 -C "$folder"
  touch "$folder/.done"
fi
cp "$here/suite/service.py" "$folder/test/service.py"
touch "$folder/test/__init__.py"
if [ -z "$KAFKA_ROOT" ]; then
  KAFKA_ROOT="$folder/kafka"
  "$project/bin/jackdaw" shims --kafka-home "$KAFKA_ROOT" > "$folder/shims.log"
fi
export KAFKA_ROOT PROJECT_ROOT="$here/suite" KAFKA_VERSION="${KAFKA_VERSION:-4.3}"
cd "$folder"
exec venv/bin/python -m pytest --basetemp "$folder/tmp" test/integration "$@"
