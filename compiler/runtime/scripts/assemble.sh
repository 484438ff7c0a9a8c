# shellcheck shell=bash
# --- Strings that contain secrets ---
#
# In a template, ${secret:NAME} is replaced with a secret, without one trailing newline. Each `|url` or `|json` after the name
# escapes the value. No function starts a process, so no value appears in a process list.

escaped='' assembled='' # the results of escape_secret and assemble

escape_secret() { # url|json VALUE
  local LC_ALL=C i character code
  escaped=''
  for ((i = 0; i < ${#2}; ++i)); do
    character=${2:i:1}
    printf -v code %d "'$character"
    case $1:$character in
      url:[!A-Za-z0-9._~-]) printf -v character %%%02X "$((code & 255))" ;;
      json:[[:cntrl:]\"\\]) printf -v character '\\u%04x' "$code" ;;
    esac
    escaped+=$character
  done
}

# assemble TEMPLATE FUNCTION: sets `assembled`. FUNCTION NAME sets `secret_file` to the file of a secret. Fails if one
# cannot be read, or contains a NUL byte.
assemble() {
  # shellcheck disable=SC2016 # the `$` is literal
  local LC_ALL=C start='${secret:' rest=$1 literal reference secret_file
  assembled=''
  while [[ $rest == *"$start"* ]]; do
    literal=${rest%%"$start"*}
    rest=${rest:${#literal}+${#start}}
    reference=${rest%%\}*}
    rest=${rest:${#reference}+1}
    "$2" "${reference%%|*}"
    [[ -f $secret_file && -r $secret_file ]] && ! IFS= read -r -d '' escaped <"$secret_file" || return 1
    escaped=${escaped%$'\n'}
    while [[ $reference == *'|'* ]]; do
      reference=${reference#*|}
      escape_secret "${reference%%|*}" "$escaped"
    done
    assembled+=$literal$escaped
  done
  assembled+=$rest
}
