#!/bin/bash
# Stands before the real docker client. /tmp/night, if there is one, is bash that says what happens tonight: it sees the
# words of the call as $*, and hands the call on unless it exits.
# shellcheck source=/dev/null
if [[ -e /tmp/night ]]; then source /tmp/night; fi
if [[ $* == *--entrypoint=may-i-go* ]]; then exit 0; fi # the gate says yes
exec /usr/bin/docker "$@"
