# shellcheck shell=bash
# Strings that contain secrets. In a template, ${secret:NAME} stands for a secret without one trailing newline. Each
# `|url` or `|json` after the name escapes the value. No function starts a process, so no value appears in `ps`.
#
# The script of `herdc up` sources a copy of this file alone, so it must import nothing.

# escape_secret url|json VALUE: returns the escaped value in REPLY.
escape_secret() {
  local LC_ALL=C format=$1 value=$2 i character code
  REPLY=''
  for ((i = 0; i < ${#value}; ++i)); do
    character=${value:i:1}
    printf -v code %d "'$character"
    case $format:$character in
      url:[!A-Za-z0-9._~-]) printf -v character %%%02X "$((code & 255))" ;;
      json:[[:cntrl:]\"\\]) printf -v character '\\u%04x' "$code" ;;
    esac
    REPLY+=$character
  done
}

# read_secret FILE: returns the contents without one trailing newline in REPLY. Fails if the file cannot be read, or
# contains a NUL byte.
read_secret() {
  local value
  [[ -f $1 && -r $1 ]] || return 1
  if IFS= read -r -d '' value <"$1"; then # `read` succeeds only if it has found the delimiter
    return 1
  fi
  REPLY=${value%$'\n'}
}

# fill_template TEMPLATE FIND_FILE: returns the completed string in REPLY. The function FIND_FILE receives the name of
# a secret, and returns its file in REPLY. Fails like read_secret.
fill_template() {
  # shellcheck disable=SC2016 # the `$` is literal
  local LC_ALL=C rest=$1 find_file=$2 start='${secret:' result='' literal reference
  while [[ $rest == *"$start"* ]]; do
    literal=${rest%%"$start"*}
    rest=${rest:${#literal}+${#start}}
    reference=${rest%%\}*}
    rest=${rest:${#reference}+1}

    "$find_file" "${reference%%|*}"
    read_secret "$REPLY" || return 1
    while [[ $reference == *'|'* ]]; do
      reference=${reference#*|}
      escape_secret "${reference%%|*}" "$REPLY"
    done
    result+=$literal$REPLY
  done
  REPLY=$result$rest
}
