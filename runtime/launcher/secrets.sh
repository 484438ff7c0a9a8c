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

# note_other_value NAME: reports that the scheduler stores another value of a secret, or of one of the
# `secret_templates`. The name of a template is a digest of its text, so any of its secrets may have changed.
note_other_value() {
  local rest=${secret_templates[$1]-} placeholder='[$][{]secret:([^|}]+)(.*)'
  if [[ -z $rest ]]; then
    add_changed_secret "$1"
  fi
  while [[ $rest =~ $placeholder ]]; do
    rest=${BASH_REMATCH[2]}
    add_changed_secret "${BASH_REMATCH[1]}"
  done
}
