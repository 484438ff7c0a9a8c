#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Launches the apps of cluster edge-test on Marathon. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every such script
set -euo pipefail

cluster=edge-test

# Each Marathon and its addresses.
marathons=(
  'marathon http://127.0.2.1:18080 http://127.0.2.2:18080'
)

# Each app, its id and its Marathon, in the order in which they are launched.
apps=(
  'retail_shop /retail/shop marathon'
)

<<< embedded: compiler/backend/marathon/scripts/talk.sh >>>

<<< embedded: compiler/backend/marathon/scripts/api.sh >>>

<<< embedded: compiler/backend/marathon/scripts/normal.sh >>>

<<< embedded: compiler/backend/marathon/scripts/launch.sh >>>

<<< embedded: compiler/backend/marathon/scripts/commands.sh >>>

<<< embedded: compiler/backend/marathon/scripts/options.sh >>>

launch_main "$@"
