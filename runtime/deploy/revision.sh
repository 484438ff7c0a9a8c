# shellcheck shell=bash
# /var/lib/herd/owners/DEPLOYMENT/revision, which describes the checkout of the last deployment.
# See scripts/ancestry.sh.
import common/files common/messages common/paths common/report deploy/session host/ownership

# Returns in REPLY the ID of this host's revision, or "" if it has none or a damaged one.
revision_id() {
  local line=''
  read -r line 2>/dev/null <"${layout[revision]/<deployment>/$present_name}" || true
  REPLY=''
  if [[ $line =~ ^id\ ([0-9a-f]{12})$ ]]; then
    REPLY=${BASH_REMATCH[1]}
  fi
}

# read_revision SERVICE...: prints the revision, which may be that of the conflicting owner.
read_revision() {
  admit_to_read "$@"
  print_files "${layout[revision]/<deployment>/$present_name}" >&"$report_fd"
}

# Installs the caller's file `revision`, and fails if that was made without knowing the present one. Does nothing before
# this deployment owns the host, so `unlock` calls it again.
store_revision() (
  local next=$work/revision
  [[ -s $next ]] && owns || exit 0
  revision_id
  if grep -qx "id $REPLY" "$next"; then
    exit 0
  elif [[ -n $REPLY ]] && ! grep -qx "replaces $REPLY" "$next"; then
    die "$could_not_run" "another deployment has changed this host since this one started; $run_again"
  fi
  umask 077
  write_durably "${path_of[revision]}" 0600 "$(<"$next")"
)
