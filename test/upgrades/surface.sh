#!/usr/bin/env bash
# Prints each command and option that the build of this checkout offers, one a line.
bin=$(cd "$(dirname "$0")/../../bin" && pwd)
export NO_COLOR=1 JACKDAW_NO_START=1 COLUMNS=200

# Prints the options in a help text, each after the command's name.
options() { grep -oE -- '--[a-z][a-z0-9.-]*[a-z0-9]|^ +-[a-zA-Z][, ]' | tr -d ', ' | sort -u | sed "s/^/$1 /"; }

# Prints the commands and subcommands, such as "broker" and "broker add".
verbs() {
  "$bin/jackdaw" help --all | awk -F '  +' '/^  [a-z]/ { sub(/,.*/, "", $2); print $2; sub(/ .*/, "", $2); print $2 }' | sort -u
}

for tool in "$bin"/*; do
  name=$(basename "$tool")
  case $name in jackdaw | *.*) continue ;; esac
  "$tool" --help 2>&1 | options "$name"
done
verbs | while read -r verb; do
  echo "jackdaw $verb"
  "$bin/jackdaw" $verb --help < /dev/null 2>&1 | options "jackdaw $verb"
done | sort -u
