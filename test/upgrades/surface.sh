#!/usr/bin/env bash
# Prints each command and option that the build of this checkout offers, one a line.
bin=$(cd "$(dirname "$0")/../../bin" && pwd)
export NO_COLOR=1 JACKDAW_NO_START=1 COLUMNS=200

# Prints the options in a help text, each after the command's name.
options() { grep -oE -- '--[a-z][a-z0-9.-]*[a-z0-9]' | sort -u | sed "s/^/$1 /"; }

for tool in "$bin"/*; do
  name=$(basename "$tool")
  case $name in jackdaw | *.*) continue ;; esac
  "$tool" --help 2>&1 | options "$name"
done
"$bin/jackdaw" help --all | awk '/^  [a-z]/ { sub(/,$/, "", $1); print $1 }' | sort -u | while read -r verb; do
  echo "jackdaw $verb"
  "$bin/jackdaw" "$verb" --help < /dev/null 2>&1 | options "jackdaw $verb"
done | sort -u
