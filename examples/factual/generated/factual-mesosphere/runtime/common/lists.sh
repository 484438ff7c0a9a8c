# shellcheck shell=bash
# Lists of strings.

# is_listed WANTED ELEMENT...: tests whether one of the elements equals WANTED.
is_listed() {
  local element
  for element in "${@:2}"; do
    [[ $element != "$1" ]] || return 0
  done
  return 1
}

# join_with SEPARATOR ELEMENT...: returns the joined elements in REPLY.
join_with() {
  local separator=$1 element
  REPLY=''
  for element in "${@:2}"; do
    REPLY+=$separator$element
  done
  REPLY=${REPLY#"$separator"}
}
