#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Launches the apps of cluster demo on Marathon. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every such script
set -euo pipefail

cluster=demo

# Each Marathon and its addresses.
marathons=(
)

# Each app, its id and its Marathon, in the order in which they are launched.
apps=(
  'web /web -'
)

<<< embedded: compiler/backend/marathon/scripts/talk.sh >>>

<<< embedded: compiler/backend/marathon/scripts/api.sh >>>

<<< embedded: compiler/backend/marathon/scripts/normal.sh >>>

<<< embedded: compiler/backend/marathon/scripts/launch.sh >>>

<<< embedded: compiler/backend/marathon/scripts/commands.sh >>>

<<< embedded: compiler/backend/marathon/scripts/options.sh >>>

launch_main "$@"
