#!/usr/bin/env bash
# Takes the place of `ssh` for Docker's client, in the first directory of the PATH. HERD_TUNNEL is a file with the
# command that connects to the engine. That may be the real ssh.
PATH=${PATH#*:}
# shellcheck source=/dev/null # it has a single command
source "$HERD_TUNNEL"
