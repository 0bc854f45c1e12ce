#!/bin/sh
# Fails if this machine lacks one of the programs that are named, and says which.
missing=
for program in "$@"; do
  command -v "$program" > /dev/null || missing="$missing $program"
done
[ -z "$missing" ] && exit
echo "not on the PATH:$missing" >&2
exit 1
