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

# sort_longest_first ARRAY_NAME: sorts an array of strings without newlines by their length.
sort_longest_first() {
  local -n sorted_lines=$1
  local line group
  local -a by_length=() lines
  for line in "${sorted_lines[@]}"; do
    by_length[${#line}]+=$line$'\n'
  done
  sorted_lines=()
  for group in "${by_length[@]}"; do
    mapfile -t lines <<<"${group%$'\n'}"
    sorted_lines=("${lines[@]}" "${sorted_lines[@]}")
  done
}
