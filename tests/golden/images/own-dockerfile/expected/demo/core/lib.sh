# Made by herdc: an edit here stops the next build. Change the source instead.
#
# What the scripts of this directory share; by itself it does nothing.
# shellcheck shell=bash
# shellcheck disable=SC2034 # not every script uses every name

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/image.sh >>>

<<< embedded: compiler/backend/docker/scripts/volumes.sh >>>

<<< embedded: compiler/backend/docker/scripts/containers.sh >>>

<<< embedded: compiler/backend/docker/scripts/start.sh >>>

<<< embedded: compiler/backend/docker/scripts/roll.sh >>>

<<< embedded: compiler/backend/docker/scripts/leave.sh >>>

<<< embedded: compiler/backend/docker/scripts/inputs.sh >>>

<<< embedded: compiler/backend/docker/scripts/commands.sh >>>

<<< embedded: compiler/backend/docker/scripts/members.sh >>>

<<< embedded: compiler/backend/docker/scripts/group.sh >>>
