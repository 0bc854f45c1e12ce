#!/usr/bin/env bash
# Builds the wheel and uses it as a new project does: an empty folder, a fresh environment, one test
# file. Then checks the style and the types, and runs the tests of the package.
set -euo pipefail
cd "$(dirname "$0")"
unset JACKDAW_EXISTING_CLUSTER
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' || { echo 'SKIPPED: the Python package requires Python 3.10'; exit 0; }
install() { "$1/bin/pip" --quiet --disable-pip-version-check install "${@:2}"; }
python3 -m venv "$folder/tools"
install "$folder/tools" ruff mypy pytest
"$folder/tools/bin/pip" --quiet wheel --no-deps --wheel-dir "$folder" .
ls -l "$folder"/*.whl

mkdir "$folder/project"
# The example in the documentation.
sed -n '/^```python$/,/^```$/p' ../docs/guides/testing.md | sed '/^```/d' > "$folder/project/test_orders.py"
began=$SECONDS
python3 -m venv "$folder/project/.venv"
install "$folder/project/.venv" pytest "$folder"/*.whl
(cd "$folder/project" && .venv/bin/pytest --durations=3 -vv)
echo "a new project has a green test after $((SECONDS - began)) s"

# The fixture works from pytest 7.0. With an older one, only the test that asks for it fails.
echo 'def test_other(): pass' > "$folder/project/test_other.py"
run_pytest() {
  install "$folder/project/.venv" --no-compile --no-warn-conflicts --target "$folder/$1" "pytest==$1"
  # These versions can't rewrite assertions on the newest Python.
  (cd "$folder/project" && PYTHONPATH="$folder/$1" .venv/bin/python -m pytest -q --assert=plain)
}
run_pytest 7.0.0
output=$(run_pytest 6.2.5) || true
if [[ $output != *'require pytest 7.0 or later; this is 6.2.5'*'1 passed, 1 error'* ]]; then
  echo "FAILED: pytest 6.2.5 prints: $output" && exit 1
fi

"$folder/tools/bin/ruff" check .
"$folder/tools/bin/ruff" format --check .
"$folder/tools/bin/mypy"
install "$folder/project/.venv" pytest-asyncio pytest-xdist confluent-kafka kafka-python aiokafka
PATH="$folder/project/.venv/bin:$PATH" pytest -q -rs | sed 's/^SKIPPED /SKIPPED: /'

"$folder/project/.venv/bin/pip" --quiet uninstall --yes --requirement <(echo "$folder"/*.whl)
# pip leaves the files that pytest has written to __pycache__, as it does for any plugin.
if compgen -G "$folder/project/.venv/lib/*/site-packages/jackdaw_kafka/built"; then
  echo 'FAILED: uninstalling leaves files behind' && exit 1
fi
