# shellcheck shell=bash
# Takes the place of machines/deploy.sh for a launcher that runs on the control node, without root, a lock or a release:
#
#   bash DIRECTORY/deploy.sh DEPLOYMENT IDENTITY HOST TOKEN probe OWNER BREAK RELEASE launcher:NAME=COMMAND
#   bash DIRECTORY/deploy.sh DEPLOYMENT IDENTITY HOST TOKEN launch RELEASE SCHEDULER SCRIPT [ARG...]
set -euo pipefail
work=${0%/*}
export LC_ALL=C HERD_SECRETS=$work/secrets

shift 2
case $3 in
  probe)
    (($# > 6)) || exit 0 # the launcher is skipped
    eval "set -- ${7#*=}"
    ;;
  launch) shift 5 ;;
esac
start_reports
read_secrets
capture bash "$work/tree/$1" --json "${@:2}"
