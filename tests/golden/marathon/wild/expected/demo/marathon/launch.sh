#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Launches the apps of cluster demo on Marathon. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every such script
set -euo pipefail

cluster=demo

# Each Marathon and its addresses.
marathons=(
  'marathon http://10.0.0.1:18080 http://10.0.0.2:18080 http://10.0.0.3:18080'
)

# Each app, its id and its Marathon, in the order in which they are launched.
apps=(
  'heartbeat /heartbeat marathon'
  'postgres /postgres marathon'
  'internal_web_github-rubyapp /internal/web/github-rubyapp marathon'
  'internal_worker /internal/worker marathon'
  'node-app /node-app marathon'
)

<<< embedded: compiler/backend/marathon/scripts/talk.sh >>>

<<< embedded: compiler/backend/marathon/scripts/api.sh >>>

<<< embedded: compiler/backend/marathon/scripts/normal.sh >>>

<<< embedded: compiler/backend/marathon/scripts/launch.sh >>>

<<< embedded: compiler/backend/marathon/scripts/commands.sh >>>

<<< embedded: compiler/backend/marathon/scripts/options.sh >>>

launch_main "$@"
