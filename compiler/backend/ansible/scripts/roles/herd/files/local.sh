# shellcheck shell=bash
# Takes the place of machines/deploy.sh for a launcher that runs on the control node, without root, a lock or a release:
#
#   bash DIRECTORY/deploy.sh DEPLOYMENT IDENTITY HOST TOKEN probe OWNER BREAK RELEASE launcher:NAME=COMMAND
#   bash DIRECTORY/deploy.sh DEPLOYMENT IDENTITY HOST TOKEN launch RELEASE SCHEDULER SCRIPT [ARG...]
set -euo pipefail
export LC_ALL=C HERD_SECRETS=${0%/*}/secrets

# Drops the lines that contain a line of a secret, which a failing container may have logged.
without_secrets() { grep -avFf <(grep -rah .... "$HERD_SECRETS") || true; }

shift 2
case $3 in
  probe)
    (($# > 6)) || exit 0 # the launcher is skipped
    eval "set -- ${7#*=}"
    ;;
  launch) shift 5 ;;
esac
{ bash "${0%/*}/tree/$1" --json "${@:2}" 2>&1 >&3 | without_secrets >&2; } 3>&1
