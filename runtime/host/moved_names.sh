# shellcheck shell=bash
# The names of services that have moved since their client was deployed.
#
# A client's /etc/hosts follows a move at once. Until its update has succeeded, a boot or a rollback still runs the
# script of its earlier release, which has the old address. state/CLIENT.moved therefore overrides that script. Its
# first line is the directory of that release, and each further one is NAME:ADDRESS. The address is empty for a name
# that leads to a container on this host.
import common/files common/lists common/paths host/names

# read_moved_names ARRAY_NAME CLIENT RELEASE: fills an array with the entries that override the script in RELEASE.
read_moved_names() {
  local -n overriding=$1
  local file=${path_of[moved_names]/<service>/$2} release=$3
  local -a lines=()
  overriding=()
  if [[ -r $file ]]; then
    mapfile -t lines <"$file"
  fi
  if [[ ${lines[0]-} -ef $release ]]; then
    overriding=("${lines[@]:1}")
  fi
}

# drop_entries ARRAY_NAME NAME:[ADDRESS]...: removes the entries of these names from an array.
drop_entries() {
  local -n all_entries=$1
  local entry
  local -a remaining=()
  shift
  for entry in "${all_entries[@]}"; do
    if ! is_listed "${entry%%:*}" "${@%%:*}"; then
      remaining+=("$entry")
    fi
  done
  all_entries=("${remaining[@]}")
}

# record_moved_names CLIENT RELEASE NAME:[ADDRESS]...: adds entries that override the script in RELEASE.
record_moved_names() {
  local client=$1 release=$2
  local -a entries
  shift 2
  read_moved_names entries "$client" "$release"
  drop_entries entries "$@"
  write_durably "${path_of[moved_names]/<service>/$client}" 0644 "$(printf '%s\n' "$release" "${entries[@]}" "$@")"
}

# forget_moved_names CLIENT RELEASE: ends the overrides of a release that is deployed again, and so is up to date.
forget_moved_names() {
  local -a entries
  read_moved_names entries "$1" "$2"
  if ((${#entries[@]} > 0)); then
    rm -- "${path_of[moved_names]/<service>/$1}"
  fi
}

# redirect_names CLIENT NAME:[ADDRESS]...: changes only these names in the /etc/hosts of a client.
redirect_names() {
  local client=$1 line entry text=''
  local file=${path_of[names]/<service>/$client}
  shift
  own_names "$file"
  while IFS= read -r line; do
    if ! is_listed "${line#* }" "${@%%:*}"; then
      text+=$line$'\n'
    fi
  done <<<"$REPLY"
  for entry in "$@"; do
    if [[ $entry != *: ]]; then
      text+="${entry#*:} ${entry%%:*}"$'\n'
    fi
  done

  text=${text%$'\n'}
  if grep -qxF -- "$host_names_marker" "$file"; then
    text=$(with_host_names "$text")
  fi
  set_names "$client" "$text"
}
