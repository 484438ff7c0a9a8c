#!/usr/bin/env bash
# Connects the standard streams of two commands to each other, and exits with the status of the second one.
#
# The standard input has the commands, each followed by a NUL byte, because they may contain a password. Its end means
# that herdc has gone, and ends them too.
IFS= read -r -d '' sender && IFS= read -r -d '' receiver || exit
pipes=$(mktemp -d) || exit
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$pipes"' EXIT
mkfifo "$pipes"/{sent,forwarded,replies} || exit

exec 3<&0
(eval "$sender") <"$pipes/replies" >"$pipes/sent" 3<&- &
cat <"$pipes/sent" >"$pipes/forwarded" 3<&- & # ending this process cuts the stream, whatever the commands have started
(eval "$receiver") >"$pipes/replies" <"$pipes/forwarded" 3<&- &
receiving=$!
{ read -r -d '' _ <&3 || kill $$; } &>/dev/null &
wait "$receiving"
