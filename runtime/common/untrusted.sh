# shellcheck shell=bash
# Filters for the output of containers and network services. Bash runs the commands in a string that reaches arithmetic,
# so such output passes one of these filters before any other code reads it.

readonly max_answer_bytes=$((16 << 20)) # HAProxy's statistics have less than 1 KiB for each server
readonly max_message_bytes=$((16 << 10))
readonly max_download_kib=$((256 << 10))
readonly over_limit=124 # the status for too much output, and that of `timeout` for too much time

# accept_lines PATTERN: copies the lines that an extended regular expression matches as a whole. A NUL byte ends a line
# too. Returns `over_limit` if the input is too long.
accept_lines() {
  head -c "$max_answer_bytes" | LC_ALL=C tr '\0' '\n' | { LC_ALL=C grep -axE -- "$1" || true; }
  if read -r -d '' -n 1 _; then
    return "$over_limit"
  fi
}

# accept_message [BYTES]: copies the last lines of a message, which is only fit to be displayed. Drops a line that the
# limit has cut, because half of a secret would not be recognized.
accept_message() {
  local LC_ALL=C limit=${1:-$max_message_bytes} text
  text=$(LC_ALL=C tr -d '\0' | tail -c "$((limit + 1))" && echo .) # the dot protects final newlines
  text=${text%.}
  if ((${#text} > limit)); then
    printf %s "$text" | tail -n +2
  else
    printf %s "$text"
  fi
}

# Copies the first line that is not blank, which is only fit to be displayed. Reads the rest too, so that the command
# keeps its exit status.
accept_first_line() {
  head -c "$max_message_bytes" | LC_ALL=C tr -d '\0\r' | LC_ALL=C awk 'NF && !printed++'
  cat >/dev/null
}

# limit_download COMMAND...: runs a command that fails if it writes too much to a file. Before version 8.4, curl itself
# can limit only a size that the server has announced.
limit_download() (
  ulimit -f "$max_download_kib" 2>/dev/null || true # the limit may already be lower
  "$@"
)
