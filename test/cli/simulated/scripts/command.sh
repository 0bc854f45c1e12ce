#!/bin/sh
# Stands in for a command of bin/: script.ts runs it in the simulation, and answers on descriptor 3.
call=$SIMULATED_CALLS/$$
input=pipe output=pipe
[ -f /dev/stdin ] && input=file
[ -f /dev/stdout ] && output=file
cat > "$call.in"
printf '%s\0' "$input" "$output" "$PWD" "${TZ-}" "${0##*/}" "$@" > "$call.words"
echo $$ >&3
read -r code <&3 || exit 1
cat "$call.stdout"
cat "$call.stderr" >&2
exit "$code"
