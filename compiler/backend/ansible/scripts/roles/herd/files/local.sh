# shellcheck shell=bash
# Takes the place of machines/deploy.sh for a launcher that runs on the control node, without root, a lock or a release.
# It is below DIRECTORY/tree/, and the secrets are in DIRECTORY/secrets/.
#
#   bash local.sh DEPLOYMENT IDENTITY HOST TOKEN probe OWNER BREAK RELEASE launcher:NAME=COMMAND
#   bash local.sh DEPLOYMENT IDENTITY HOST TOKEN launch RELEASE SCHEDULER SCRIPT [ARG...]
set -euo pipefail
tree=${0%/ansible/roles/herd/files/local.sh}
work=${tree%/*}
export LC_ALL=C HERD_SECRETS=$work/secrets

# shellcheck source=/dev/null # the runtime is checked separately
source "$tree/runtime/import.sh"
import common/capture common/report

# Leave only the launcher and its arguments.
operation=$5
shift 5
case $operation in
  probe)
    (($# > 3)) || exit 0 # the launcher is skipped
    eval "set -- ${4#*=}"
    ;;
  launch) shift 2 ;;
esac

start_reports
begin_capture "$work"
capture bash "$tree/$1" --json "${@:2}"
