# Made by herdc: an edit here stops the next build. Change the source instead.
#
# What the scripts of this directory share; by itself it does nothing.
# shellcheck shell=bash
# shellcheck disable=SC2034 # not every script uses every name

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/image.sh >>>

<<< embedded: compiler/backend/docker/scripts/build.sh >>>

<<< embedded: compiler/backend/docker/scripts/gc.sh >>>
