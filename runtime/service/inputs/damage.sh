# shellcheck shell=bash
# Recognizing a damaged copy of a secret.
#
# Without $HERD_SECRETS, as at boot and in a timer, the source of a delivered secret is its copy. A copy that differs
# from its digest is therefore no change. The digests are those in state/SERVICE, and those in state/SERVICE.staged,
# which has the lines of each version that has been staged or replaced since the last commit. One of these is installed
# after an interrupted run or a rollback.
import common/messages common/paths service/container/settings

# staged_digests_file: returns its path in REPLY.
staged_digests_file() { REPLY=${path_of[state]/<service>/$service}.staged; }

# record_staged_digests LINES: adds these lines and the recorded ones to state/SERVICE.staged, without flushing it.
record_staged_digests() {
  local lines=$1 recorded=${path_of[state]/<service>/$service}
  if [[ -r $recorded ]]; then
    lines+=$'\n'$(<"$recorded")
  fi
  staged_digests_file
  make_state_directory state && (umask 077 && printf '%s\n' "$lines" >>"$REPLY")
}

# is_damaged_copy SOURCE DIGEST: tests whether the source of an input is a copy that has never had the contents with
# that salted digest. A copy without any recorded digest passes.
is_damaged_copy() {
  local source=$1 present=${2%%,*} file kind name digest has_digest=''
  local mounted=${path_of[secrets]/<service>/$service} variables=${path_of['env-secrets']/<service>/$service}
  [[ $source == @("$mounted"|"$variables")/* && -f $source ]] || return 1
  for file in "${path_of[state]/<service>/$service}"{,.staged}; do
    [[ -r $file ]] || continue
    while read -r kind name digest _; do
      [[ $kind == *secrets && $source == "${path_of[$kind]/<service>/$service}/$name" ]] || continue
      [[ ${digest%%,*} != "$present" ]] || return 1
      has_digest=yes
    done <"$file"
  done
  [[ -n $has_digest ]]
}

# die_of_damaged_copy FILE
die_of_damaged_copy() {
  local copy=$1
  local alternative=", or set HERD_SECRETS to a directory that contains the file ${copy##*/}"
  die "$could_not_run" "secret ${copy##*/} is damaged: $copy differs from its digest; nothing was changed." \
    "Run \`herdc deploy\`$(advice "$alternative" '')"
}
