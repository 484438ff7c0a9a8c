# shellcheck shell=bash
# Takes the place of machines/deploy.sh for a launcher that runs on the control node, without root, a lock or a release.
# This script is below DIRECTORY/tree/, and the secrets are in DIRECTORY/secrets/.
#
#   bash launcher.sh DEPLOYMENT IDENTITY HOST TOKEN probe OWNER BREAK RELEASE launcher:NAME=COMMAND
#   bash launcher.sh DEPLOYMENT IDENTITY HOST TOKEN launch RELEASE SCHEDULER SCRIPT [ARG...]
set -euo pipefail
tree=${0%/ansible/roles/herd/files/launcher.sh}
export LC_ALL=C HERD_SECRETS=${tree%/*}/secrets

# shellcheck source=/dev/null # the runtime is checked separately
source "$tree/runtime/import.sh"
import common/capture common/report

# Leave only the launcher and its arguments.
case $5 in
  probe)
    (($# > 8)) || exit 0 # the launcher is skipped
    eval "set -- ${9#*=}"
    ;;
  launch) shift 7 ;;
esac

start_reports
begin_capture "${tree%/*}"
capture bash "$tree/$1" --json "${@:2}"
