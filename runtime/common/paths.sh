# shellcheck shell=bash
# Where herdc keeps its files on a host. layout.txt is the table of those files, and this module looks them up:
#
#   ${path_of[record]}                      a file of this deployment, or of the whole host
#   ${path_of[images]/<service>/$name}      a file of a service
#   ${path_of[images]%/*}                   the directory that has those files
#   ${layout[record]/<deployment>/$other}   a file of another deployment
import common/messages

readonly layout_version=1

# A prefix of all paths of the host. Only the unit tests set it, so that they can run without root.
readonly system_root=${HERD_ROOT-}

readonly state_root=$system_root/var/lib/herd
readonly run_root=$system_root/run/herd # locks, and whatever must not survive a reboot
readonly unit_directory=$system_root/etc/systemd/system
readonly system_hosts_file=$system_root/etc/hosts
readonly dockerd_pid_file=$system_root/run/docker.pid # dockerd writes it when it starts

# The table, by the names of its rows.
declare -gA layout=()      # the path up to its list in braces, if it has one
declare -gA path_of=()     # the same, with the name of this deployment once use_deployment has been called
declare -gA endings_of=()  # that list, without its braces
declare -gA lifetime_of=() # the second column
deployment_rows=()         # the names of the rows whose path has <deployment>

# Sets the variables above. Every script does this, so it splits words: `read` would make a system call for each byte.
load_layout() {
  local - IFS=$'\n' name path row
  local -a rows fields
  set -o noglob
  # shellcheck disable=SC2206 # the words are split on purpose
  rows=(${runtime_files['common/layout.txt']})
  IFS=' '
  for row in "${rows[@]}"; do
    [[ $row != '#'* ]] || continue
    # shellcheck disable=SC2206
    fields=($row)
    name=${fields[0]} path=$system_root${fields[2]%/}
    if [[ $path == *'}' ]]; then
      endings_of[$name]=${path#*'{'}
      endings_of[$name]=${endings_of[$name]%'}'}
      path=${path%'{'*}
    fi
    if [[ $path == *'<deployment>'* ]]; then
      deployment_rows+=("$name")
    fi
    lifetime_of[$name]=${fields[1]} layout[$name]=$path path_of[$name]=$path
  done
}

# use_deployment DEPLOYMENT: makes `path_of` refer to the files of a deployment.
use_deployment() {
  local name
  for name in "${deployment_rows[@]}"; do
    path_of[$name]=${layout[$name]/<deployment>/$1}
  done
}

# relocate_records DIRECTORY: replaces /var/lib/herd/owners in all paths.
relocate_records() {
  local name previous=${layout[records]%/*}
  for name in "${deployment_rows[@]}"; do
    layout[$name]=${layout[$name]/#"$previous"/"$1"}
    path_of[$name]=${path_of[$name]/#"$previous"/"$1"}
  done
}

# list_files ARRAY_NAME ROW [DEPLOYMENT [SERVICE]]: fills an array with the existing files of a row. Without a
# DEPLOYMENT or a SERVICE, those of all are listed.
list_files() {
  local -n listed_files=$1
  local IFS='' glob=${layout[$2]/<deployment>/${3:-*}} remaining=${endings_of[$2]-}, match
  glob=${glob/<service>/${4:-*}}
  while [[ $glob =~ \<[a-z]+\> ]]; do
    glob=${glob/"${BASH_REMATCH[0]}"/*}
  done

  listed_files=()
  while [[ -n $remaining ]]; do
    for match in $glob${remaining%%,*}; do
      if [[ -e $match || -L $match ]]; then
        listed_files+=("$match")
      fi
    done
    remaining=${remaining#*,}
  done
}

# Exits if a later version of herdc has changed the layout. A host without a version has the first one.
require_known_layout() {
  local version=''
  if [[ -r ${path_of[version]} ]]; then
    read -r version <"${path_of[version]}" || true
  fi
  if [[ ! ${version:=1} =~ ^[1-9][0-9]{0,8}$ ]] || ((version > layout_version)); then
    die "$could_not_run" "the files on this host have the layout ${version@Q}, according to ${path_of[version]}, but" \
      "this version of herdc supports only $layout_version; nothing was changed. Upgrade herdc"
  fi
}

# Records the version of the layout on a host that has none yet. Fails if it cannot be written.
record_layout_version() {
  [[ ! -s ${path_of[version]} ]] || return 0
  (umask 022 && echo "$layout_version" >"${path_of[version]}")
}

has_systemd() { [[ -d $system_root/run/systemd/system ]]; }

# make_directory PATH: works like `mkdir -p`, but starts no process if the directory exists.
make_directory() {
  if [[ ! -d $1 ]]; then
    mkdir -p -- "$1"
  fi
}

# Creates `run_root` with the mode and the group of the releases, because whoever can open a lock can also hold it.
make_run_directory() {
  [[ ! -d $run_root ]] || return 0
  install -d -m 0750 -- "$run_root" || return
  chown -- :docker "$run_root" 2>/dev/null || true # see protect_releases in deploy/releases.sh
}

# make_state_directory ROW: creates the directory in `state_root` that has the files of a row. Only root can enter it.
make_state_directory() {
  local below=${path_of[$1]#"$state_root"/}
  local directory=$state_root/${below%%/*}
  [[ ! -d $directory ]] || return 0
  install -d -m 0755 -- "$state_root" && make_private_directory "$directory"
}

# make_private_directory DIRECTORY: creates a directory that only root can enter, unless it exists.
make_private_directory() {
  [[ ! -d $1 ]] || return 0
  install -d -m 0700 -- "$1"
}

load_layout
if [[ -n ${HERD_OWNERS-} ]]; then # see use_records in host/records.sh
  relocate_records "$HERD_OWNERS"
fi
