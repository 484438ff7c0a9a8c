# shellcheck shell=bash
# Takes the place of machines/deploy.sh for a launcher that runs on the control node, without root, a lock or a release.
# It is below DIRECTORY/tree/, and the secrets are in DIRECTORY/secrets/.
#
#   bash local.sh DEPLOYMENT IDENTITY HOST TOKEN probe OWNER BREAK RELEASE launcher:NAME=COMMAND
#   bash local.sh DEPLOYMENT IDENTITY HOST TOKEN launch RELEASE SCHEDULER SCRIPT [ARG...]
#
# It also runs deploy/ancestry.sh of the runtime, if the generated directory is in a git checkout. Each line of the
# standard input is the revision of a host in Base64. It prints the next revision in Base64, and messages as errors.
#
#   bash local.sh --ancestry [OPTION...]
set -euo pipefail
tree=${0%/ansible/roles/herd/files/local.sh}
work=${tree%/*}
export LC_ALL=C HERD_SECRETS=$work/secrets

# Prints the files that the playbook deploys: the manifest, which has the digests of all others, and the secrets.
print_inputs() {
  git -C "$tree" check-ignore --quiet herd.manifest.json && return
  echo "$(git -C "$tree" rev-parse --show-prefix)herd.manifest.json"
  git -C "$tree" grep --untracked --full-name --no-color -lz '^herd_secrets:' -- :/ | tr '\0' '\n' || true
}

# Prints the program without import.sh, which needs a later Bash than macOS has.
print_ancestry_program() (
  # shellcheck disable=SC2317 # the linked file calls it
  add_runtime_file() {
    if [[ $1 == deploy/ancestry.sh ]]; then
      cat
    fi
  }
  # shellcheck source=/dev/null # the runtime is checked separately
  source "$tree/runtime/deploy.sh"
)

check_checkout() {
  local top line count=0
  if ! top=$(git -C "$tree" rev-parse --show-toplevel 2>&1); then
    echo "The deployed commit is not checked: $top" >&2
    [[ $top == *'not a git repository'* ]] || ! command -v git >/dev/null
    return
  fi
  scratch=$(mktemp -d)
  trap 'rm -rf -- "$scratch"' EXIT
  mkdir -- "$scratch/deployed"
  while read -r line; do
    count=$((count + 1))
    base64 --decode <<<"$line" >"$scratch/deployed/$count"
  done
  print_inputs >"$scratch/inputs"
  bash --norc -c "$(print_ancestry_program)" ancestry.sh "$scratch" --override='-e herd_replace=' "$@" \
    -- git -C "$top" >&2
  if [[ -e $scratch/revision ]]; then
    base64 <"$scratch/revision"
  fi
}

if [[ $1 == --ancestry ]]; then
  check_checkout "${@:2}"
  exit
fi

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
