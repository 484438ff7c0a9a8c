# shellcheck shell=bash
# The secrets of the current app or job, for the engines that store them in their scheduler.
import common/messages common/templates
import launcher/current launcher/options launcher/process launcher/state launcher/tables

# Tests whether this run reads the values of the secrets. Without them, a mere restart keeps the scheduler's copies.
delivers_secrets() {
  [[ $mode == launch ]] || return 1
  [[ -n ${HERD_SECRETS-} || -z $exists ]] || has_source_changed || ! is_among "${restarted[@]}"
}

# find_secret NAME: returns its file in REPLY, or exits.
find_secret() {
  REPLY=${secret_files[$1]:-${HERD_SECRETS:+$HERD_SECRETS/$1}}
  [[ -f $REPLY && -r $REPLY ]] ||
    abort "$could_not_run" "cannot read the secret $1 of $id from ${REPLY:-\$HERD_SECRETS/$1}"
}

# print_secret NAME: prints a secret, or the result of one of the `secret_templates`.
print_secret() {
  local template=${secret_templates[$1]-}
  if [[ -z $template ]]; then
    find_secret "$1"
    cat -- "$REPLY"
  else
    fill_template "$template" find_secret || abort "$could_not_run" "a secret in a string of $id contains a NUL byte"
    printf %s "$REPLY"
  fi
}
