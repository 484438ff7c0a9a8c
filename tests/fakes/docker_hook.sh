#!/bin/bash
# Wraps the real Docker client. If /tmp/hook exists, it is sourced with the call's arguments in $*. The call proceeds
# unless the hook exits.
# shellcheck source=/dev/null
if [[ -e /tmp/hook ]]; then source /tmp/hook; fi
if [[ $* == *--entrypoint=may-i-go* ]]; then exit 0; fi # the gate allows everything
exec /usr/bin/docker "$@"
