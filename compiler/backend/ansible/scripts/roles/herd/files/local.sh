# shellcheck shell=bash
# The parts of the role that run on the control node.
#
#   bash local.sh --pack
#   bash local.sh DEPLOYMENT IDENTITY HOST TOKEN probe OWNER BREAK RELEASE launcher:NAME=COMMAND
#   bash local.sh DEPLOYMENT IDENTITY HOST TOKEN launch RELEASE SCHEDULER SCRIPT [ARG...]
set -euo pipefail
tree=${0%/ansible/roles/herd/files/local.sh}

# unpack_and_run ARG...: runs machines/deploy.sh from the archive on the standard input, in a private directory in
# memory, which is removed afterwards.
unpack_and_run() {
  work=$(mktemp -d /run/herd-ansible.XXXXXX)
  trap 'rm -rf -- "$work"' EXIT
  mkdir -- "$work/tree"
  base64 --decode | tar -xzm --no-same-owner -C "$work/tree"
  bash "$work/tree/machines/deploy.sh" "$@" </dev/null
}

# Writes machines/deploy.sh and the runtime as one script, and prints its path. A host without Python can only receive
# a file through Ansible's `script` module, which copies a single one.
#
# Since Python 3.13, the directory from a lookup of DEFAULT_LOCAL_TMP lasts for only one task. So each generated
# directory has a file of its own, which the next run replaces.
pack() {
  local directory=${ANSIBLE_LOCAL_TEMP:-${ANSIBLE_HOME:-$HOME/.ansible}/tmp} script draft
  mkdir -p -- "$directory"
  script=$directory/herd-deploy.$(cksum <<<"$tree" | cut -d ' ' -f 1)
  draft=$(mktemp "$script.XXXXXX")
  {
    echo 'set -euo pipefail'
    declare -f unpack_and_run
    echo "unpack_and_run \"\$@\" <<'END_OF_ARCHIVE'"
    tar -czf - -C "$tree" machines/deploy.sh runtime | base64
    echo END_OF_ARCHIVE
  } >"$draft"
  mv -- "$draft" "$script"
  printf '%s\n' "$script"
}

# run_launcher OPERATION ARG...: takes the place of machines/deploy.sh, without root, a lock or a release. This script
# is then below DIRECTORY/tree/, and the secrets are in DIRECTORY/secrets/.
run_launcher() {
  local operation=$1 work=${tree%/*}
  export LC_ALL=C HERD_SECRETS=$work/secrets

  # Leave only the launcher and its arguments.
  shift
  case $operation in
    probe)
      (($# > 3)) || return 0 # the launcher is skipped
      eval "set -- ${4#*=}"
      ;;
    launch) shift 2 ;;
  esac

  start_reports
  begin_capture "$work"
  capture bash "$tree/$1" --json "${@:2}"
}

case $1 in
  --pack) pack ;;
  *)
    # shellcheck source=/dev/null # the runtime is checked separately
    source "$tree/runtime/import.sh"
    import common/capture common/report
    run_launcher "${@:5}"
    ;;
esac
