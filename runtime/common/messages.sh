# shellcheck shell=bash
# Messages and exit statuses.

# In the C locale, strings are bytes, and `printf %q` escapes every byte that is not printable ASCII.
export LC_ALL=C

# The exit statuses of all scripts.
readonly converged=0     # everything is as declared
readonly failed=1        # a change was attempted and has failed
readonly could_not_run=2 # a precondition does not hold
readonly waiting=3       # another host or a person has to act first

is_run_by_herdc='' # `yes` if the reader has run a command of herdc, and knows neither this script nor its options

# Parts of advice.
run_again='run this script again'
prepare_host=machines/GROUP/prepare.sh

if [[ ${HERD_CALLER-} == herdc ]]; then
  is_run_by_herdc=yes
  run_again='repeat the command'
  prepare_host="\`herdc deploy\`"
fi

script_name='' # the prefix of errors
log_prefix=''  # the prefix of progress messages, such as "HOST SERVICE"

# set_script_name FILE
set_script_name() { script_name=${1%"${is_run_by_herdc:+.sh}"}; }
set_script_name "${0##*/}"

set_log_prefix() { log_prefix=$1; }

# advice FOR_SCRIPT FOR_HERDC: prints the wording that suits the command that the reader has run.
advice() {
  if [[ -n $is_run_by_herdc ]]; then
    printf %s "$2"
  else
    printf %s "$1"
  fi
}

# quoted WORD...: prints the words of a command that a message recommends. The reader pastes it into a shell, and a word
# may come from an image, a container or a scheduler.
quoted() {
  local word
  local -a words=()
  for word in "$@"; do
    if [[ ! $word =~ ^[[:alnum:]_./:@%+=,-]+$ ]]; then
      word=${word@Q}
    fi
    words+=("$word")
  done
  printf %s "${words[*]}"
}

# service_option SERVICE OPTION: prints how the reader passes an option to the script of a service.
service_option() { advice "$(quoted "$2")" "$(quoted --service-option "$1=$2")"; }

# print_line WORD...: prints one line, with non-printable characters replaced by `?`.
print_line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # the reader may have closed the pipe
}

# log WORD...: prints a progress message.
log() { print_line "${log_prefix:+$log_prefix: }$*"; }

# show_activity WORD...: tells herdc what this script is doing, through the pipe HERD_PROGRESS. herdc shows that if the
# operation is slow, and the log only after the script has ended. This starts no process.
show_activity() {
  if [[ -p ${HERD_PROGRESS-} ]]; then
    print_line "herd:activity $*" 2>/dev/null >>"$HERD_PROGRESS" || true # the connection may have been lost
  fi
}

# Makes herdc show its own description of the operation again.
end_activity() { show_activity ''; }

# log_waiting WORD...: shows "waiting WORD..." as the activity, or prints it on the standard error without herdc.
log_waiting() {
  if [[ -p ${HERD_PROGRESS-} ]]; then
    show_activity "waiting $*"
  else
    print_line "waiting $*" >&2
  fi
}

# log_error WORD...: prints a message on the standard error.
log_error() { print_line "$script_name: $*" >&2; }

# Copies the standard input to the standard error, marked as the output of another program.
log_quoted() { sed 's/^/  | /' >&2; }

# die STATUS WORD...: prints an error and exits.
die() {
  log_error "${@:2}"
  exit "$1"
}

# worse_status A B: returns the worse of two exit statuses in REPLY, in the order 0, 3, 2, 1. Any other status, such as
# that of a killed script, counts as 1.
worse_status() {
  case $1,$2 in
    0,0) REPLY=$converged ;;
    [03],[03]) REPLY=$waiting ;;
    [023],[023]) REPLY=$could_not_run ;;
    *) REPLY=$failed ;;
  esac
}
