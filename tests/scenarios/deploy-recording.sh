# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh
# Regenerates docs/deploy.svg, the README's picture of a real deployment:
#
#   HERDC=build/quick/herdc tests/scenarios/run.sh tests/scenarios/deploy-recording.sh
machines=(ops100 ops110)
start_machines
init_starter
change cluster.herd $'env    = database\n  ports' $'env    = merge(database, { LOG_LEVEL = "info" })\n  ports'
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
deploy --build-network host
commit "Add the shop"

# record SHOWN COMMAND: a terminal would erase the lines about work in progress, which end in dots.
record() {
  expect 0 workstation sh -c "$2"
  printf '$ %s\n%s\n' "$1" "$output" | grep -v '\.\.\.' >>"$WORK/transcript"
}

change cluster.herd '"info"' '"debug"'
record 'git diff cluster.herd' 'git diff --unified=0 --color=always cluster.herd | tail -n 2'
record 'herdc deploy --yes' 'herdc deploy --yes --color=always'
"$scenarios/terminal_svg.py" <"$WORK/transcript" >"$root/docs/deploy.svg"
