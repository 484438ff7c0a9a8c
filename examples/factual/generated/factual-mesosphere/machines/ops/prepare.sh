#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines ops for the containers of cluster factual-mesosphere. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=factual-mesosphere

# The machines of the cluster, for /etc/hosts.
names=(
  '10.0.0.100 ops100.prod.example.com ops100'
  '10.0.0.110 ops110.prod.example.com ops110'
  '10.0.0.120 ops120.prod.example.com ops120'
)

directories=(
)

at_host() {
  case $1 in
    ops100) address=10.0.0.100 ;;
    ops110) address=10.0.0.110 ;;
    ops120) address=10.0.0.120 ;;
    *) return 1 ;;
  esac
}

# --- talking ---------------------------------------------------------------------------------------------

# Bytes are bytes in every locale, and `printf %q` shows each one that is not printable ASCII.
export LC_ALL=C

# Exit codes of every script.
readonly converged=0 failed=1 could_not_run=2 waiting=3

# One line for the reader: nothing but printable characters reaches a terminal.
line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # whoever reads it may be gone
}

complain() { line "${0##*/}: $*" >&2; }

# stop_with EXIT_CODE WORDS...: ends the script.
stop_with() {
  complain "${@:2}"
  exit "$1"
}

# Runs docker without its output; what it complains about is shown, made printable.
quietly() { docker "$@" 2>&1 >/dev/null | { cat -v >&2 || true; }; }

# One that hangs takes the connection and never answers.
ask_docker() { timeout 20 docker version --format '{{.Server.Version}}' 2>&1 </dev/null; }

require_docker() {
  local answer
  command -v docker >/dev/null || stop_with "$could_not_run" "docker is not installed on this machine"
  answer=$(ask_docker) || stop_with "$could_not_run" "docker does not answer: ${answer:-it hangs; its log may say why}"
}

# --- this host -------------------------------------------------------------------------------------------

host=''
address=''

# Sets `host` from HERD_HOST or the host name, and its row of the table.
find_host() {
  host=${HERD_HOST:-$(hostname -s)}
  host=${host,,}
  at_host "$host" || stop_with "$could_not_run" "the name of this machine is $host, and this script is not for a host of that name (HERD_HOST=NAME names another)"
  case $address in
    127.* | ::1) stop_with "$could_not_run" "the table gives $host the loopback address $address" ;;
  esac
  # Two machines that both take themselves for one host would be a split brain.
  [[ -z $address ]] || has_address "$address" || stop_with "$could_not_run" "$host has the address $address, and this machine has none but ${addresses[*]}"
}

# Sets `addresses`, those of this machine.
addresses=()
has_address() {
  local family found
  addresses=()
  while read -r _ _ family found _; do
    if [[ $family == inet* ]]; then
      addresses+=("${found%%/*}")
    fi
  done < <(ip -o addr show)
  [[ " ${addresses[*]} " == *" $1 "* ]]
}

# --- /etc/docker/daemon.json ---
#
# What others wrote there stays byte for byte. What is missing is put behind the first brace, so that no line of theirs
# has to be understood, only the names at the top.

readonly daemon_file=/etc/docker/daemon.json

# read_settings TEXT: fills `settings` with the members of the outermost object, by name. Fails when TEXT is no such
# object; what stands deeper is only counted by its brackets.
declare -A settings=()
read_settings() {
  local rest=$1 token depth=0 name='' value=''
  local next=$'^[ \t\r\n]*("([^"\\\\]|\\\\.)*"|[][{}:,]|[^][{}:," \t\r\n]+)(.*)$'
  settings=()
  while [[ $rest =~ $next ]]; do
    token=${BASH_REMATCH[1]} rest=${BASH_REMATCH[3]}
    case $token in
      '}' | ']') depth=$((depth - 1)) ;;
    esac
    if ((depth == 1)) && [[ $token == : ]]; then
      name=${value//\"/} value=''
    elif ((depth == 0)) || { ((depth == 1)) && [[ $token == , ]]; }; then
      if [[ -n $name ]]; then
        settings[$name]=$value
      fi
      name='' value=''
      [[ '{,}' == *"$token"* ]] || return 1
    else
      value+=$token
    fi
    case $token in
      '{' | '[') depth=$((depth + 1)) ;;
    esac
    ((depth > 0)) || break
  done
  ((depth == 0)) && [[ $token == '}' && $rest =~ ^[[:space:]]*$ ]]
}

pid_of_dockerd() { if [[ -r /run/docker.pid ]]; then cat /run/docker.pid; fi; }

# Whether dockerd was started with --NAME: the same in the file would keep it from starting.
is_flag_of_dockerd() {
  local pid
  pid=$(pid_of_dockerd)
  [[ -n $pid && -r /proc/$pid/cmdline ]] && grep -qzE -- "^--$1(=|\$)" "/proc/$pid/cmdline"
}

# want_setting NAME VALUE WHY [OTHER-NAME]: adds it to `additions` unless it is there, as a flag perhaps.
additions=''
want_setting() {
  local there=${settings[$1]-}
  if [[ -z $there ]]; then
    if ! is_flag_of_dockerd "${4-$1}"; then
      additions+="  \"$1\": $2"$',\n'
    fi
  elif [[ $there != "${2//[[:space:]]/}" && -z ${4-} ]]; then
    left_to_do "left to you: $daemon_file says \"$1\": $there, and $3; herdc did not write that, so it stays"
  fi
}

# Also while dockerd does not run.
is_in_swarm() {
  local data=${settings[data-root]-/var/lib/docker}
  [[ -e ${data//\"/}/swarm/docker-state.json || $(docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) == active ]]
}

# Containers live on while dockerd restarts, and those that nobody here describes have a bound for their logs, too.
want_settings() {
  additions=''
  is_in_swarm || # there dockerd would not start with it
    want_setting live-restore true "with it containers live on while dockerd restarts"
  case ${settings[log-driver]-'"json-file"'} in
    '"json-file"' | '"local"')
      want_setting log-opts '{ "max-size": "10m", "max-file": "3" }' '' log-opt
      ;;
  esac
}

# Prints the file with `additions` behind its first brace.
with_additions() { # TEXT
  local rest=${1#*\{}
  if ((${#settings[@]} == 0)); then
    printf '{\n%s\n}\n' "${additions%$',\n'}"
  else
    printf '%s{\n%s%s\n' "${1%%\{*}" "$additions" "${rest#$'\n'}"
  fi
}

prepare_daemon() {
  local text='' wanted
  if [[ -e $daemon_file ]]; then text=$(<"$daemon_file"); fi
  [[ $text == *[![:space:]]* ]] || text='{}'
  if ! read_settings "$text"; then
    left_to_do "left to you: $daemon_file is not what dockerd could read; nothing was changed in it"
    return
  fi
  want_settings
  if [[ -z $additions ]]; then
    tell_dockerd
    return
  fi
  todo "update in place: $(names_of_additions) in $daemon_file" || return 0
  wanted=$(with_additions "$text")
  read_settings "$wanted" || stop_with "$failed" "the new $daemon_file would not be right; the old one stays"
  [[ $additions != *'"log-opts"'* ]] || note_unbounded
  put_daemon_file "$wanted"
}

# A run that was cut off wrote the file, and dockerd was not told.
tell_dockerd() {
  [[ ${settings[live-restore]-} == true && $(docker info --format '{{.LiveRestoreEnabled}}' 2>/dev/null) == false ]] || return 0
  todo "update in place: dockerd reads $daemon_file again" || return 0
  reload_docker || left_to_do "left to you: dockerd does not take $daemon_file (its log says why)"
}

# dockerd takes the bounds of logs when it starts, not when it reads the file again. This says which one has none.
readonly unbounded=/run/herd/unbounded

note_unbounded() {
  mkdir -p -- "${unbounded%/*}"
  pid_of_dockerd >"$unbounded"
}

name_unbounded() {
  local pid
  pid=$(pid_of_dockerd)
  [[ -n $pid && -r $unbounded && $(<"$unbounded") == "$pid" ]] && kill -0 "$pid" 2>/dev/null || return 0
  left_to_do "left to you: systemctl restart docker; until then the logs of containers have no bounds, unless they bring their own"
}

names_of_additions() { sed -n 's/^  "\([^"]*\)": .*/\1/p' <<<"$additions" | sed ':a;N;$!ba;s/\n/ and /'; }

# The old file is back when dockerd does not take the new one.
put_daemon_file() {
  local mode=0644
  mkdir -p /etc/docker
  rm -f "$daemon_file.herd-old"
  if [[ -e $daemon_file ]]; then
    mode=$(stat -c %a "$daemon_file")
    cp -p "$daemon_file" "$daemon_file.herd-old"
  fi
  (umask 077 && printf '%s\n' "$1" >"$daemon_file.herd-new")
  chmod "$mode" "$daemon_file.herd-new"
  if ! is_valid_for_dockerd "$daemon_file.herd-new"; then
    rm -f "$daemon_file.herd-new" "$daemon_file.herd-old"
    stop_with "$failed" "dockerd does not take the new $daemon_file (its reasons are above); the old one stays"
  fi
  mv -T "$daemon_file.herd-new" "$daemon_file"
  if ! reload_docker; then
    if [[ -e $daemon_file.herd-old ]]; then mv -T "$daemon_file.herd-old" "$daemon_file"; else rm -f "$daemon_file"; fi
    reload_docker || true
    stop_with "$failed" "dockerd did not take the new $daemon_file (its log says why); the old one is back"
  fi
  rm -f "$daemon_file.herd-old"
}

# From docker 23 on dockerd can be asked.
is_valid_for_dockerd() {
  if [[ $(dockerd --help 2>&1) == *--validate* ]]; then dockerd --validate --config-file="$1" >/dev/null; fi
}

# What runs keeps its settings until it is told; a dockerd that does not run reads the file when it starts.
reload_docker() {
  local pid tries wanted=${settings[live-restore]-}
  pid=$(pid_of_dockerd)
  if [[ -z $pid ]] || ! kill -HUP "$pid" 2>/dev/null; then return 0; fi
  [[ -n $wanted ]] || return 0 # nothing that dockerd would show
  for ((tries = 0; tries < 20; ++tries)); do
    sleep 0.5
    [[ $(docker info --format '{{.LiveRestoreEnabled}}' 2>/dev/null) != "$wanted" ]] || return 0
  done
  return 1
}

# --- the clock ---

readonly largest_skew=1 # seconds

# Certificates, logs and leases of a cluster are compared between machines. Whatever keeps the time already stays.
prepare_clock() {
  local package kept=''
  for package in chrony ntp ntpsec openntpd systemd-timesyncd; do
    ! is_installed "$package" || kept=$package
  done
  if [[ -z $kept ]] && todo "add: the package chrony"; then
    install_package chrony || left_to_do "left to you: apt-get did not install chrony (its reasons are above), and nothing keeps the clock right"
  fi
  name_skew
}

# Only chrony says how far off the clock is, while it runs.
name_skew() {
  local off
  command -v chronyc >/dev/null || return 0
  off=$(chronyc -n tracking 2>/dev/null | sed -n 's/^System time *: *\([0-9]*\)\..*/\1/p') || return 0
  if ((${off:-0} >= largest_skew)); then
    left_to_do "left to you: the clock of this machine is off by $off s; \`chronyc makestep\` sets it, before services start here"
  fi
}

# --- what runs at boot ---
#
# dockerd starts the containers by itself. The unit runs the up script after it, which mends what a power cut left
# half done and says in the journal what does not work. It finds the tree by a link, so the tree may move.

boot_unit='' # name of the unit beside this script; empty when these machines run no services

prepare_boot() {
  local there=/etc/systemd/system/$boot_unit link=/var/lib/herd/tree/$cluster here tree
  [[ -n $boot_unit ]] || return 0
  here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd -P)
  tree=${here%/machines/*}
  if [[ $(readlink -- "$link") != "$tree" ]] && todo "update in place: $link, where the services of $cluster are started from"; then
    mkdir -p -- "${link%/*}"
    ln -sfn -- "$tree" "$link.herd-new"
    mv -T -- "$link.herd-new" "$link"
  fi
  if [[ ! -d /run/systemd/system ]]; then
    line "$host: no systemd runs here, so nothing runs core/*-up.sh at boot; docker still starts the containers"
    return
  fi
  if ! cmp --silent -- "$here/$boot_unit" "$there" && todo "add: the unit $boot_unit"; then
    install -m 0644 -- "$here/$boot_unit" "$there.herd-new"
    mv -T -- "$there.herd-new" "$there"
    reload_units
  fi
  name_host_at_boot
  if ! systemctl is-enabled --quiet "$boot_unit" 2>/dev/null && todo "update in place: enable $boot_unit"; then
    systemctl enable --quiet "$boot_unit" || left_to_do "left to you: systemctl did not enable $boot_unit"
  fi
}

reload_units() { systemctl daemon-reload || left_to_do "left to you: systemctl daemon-reload failed"; }

# A machine that was prepared under another name than its own (HERD_HOST) goes by it at boot, too.
name_host_at_boot() {
  local file=/etc/systemd/system/$boot_unit.d/host.conf own text=''
  own=$(hostname -s)
  [[ $host == "${own,,}" ]] || text=$'[Service]\nEnvironment=HERD_HOST='$host
  [[ $text != "$(cat -- "$file" 2>/dev/null)" ]] || return 0
  todo "update in place: the name of this machine in $boot_unit" || return 0
  if [[ -n $text ]]; then
    mkdir -p -- "${file%/*}"
    printf '%s\n' "$text" >"$file.herd-new"
    mv -T -- "$file.herd-new" "$file"
  else
    rm -f -- "$file"
  fi
  reload_units
}

# --- preparing a machine -------------------------------------------------------------------------------------

mode=up
result=$converged
quiet=yes # nothing was said

say() {
  quiet=''
  line "$host: $*"
}

prepare_usage() {
  cat <<END
Usage: ${0##*/} [--plan]

Makes this machine ready for the containers of cluster $cluster: the names of its machines in /etc/hosts (and off the
loopback lines there), the directories that were asked for, docker installed, held and set up, a clock that is kept right,
the services started at boot, memory accounting in the kernel.
A second run changes nothing. Never reboots.

  --plan   only say what would be done
  --help   this text

HERD_HOST=NAME takes NAME for the name of this host.
Exit codes: 0 done, 1 failed, 2 could not run, 3 something is left to do by hand, such as a reboot.
END
}

# todo WORDS...: says what is done, or with --plan would be; fails when it must not be done now.
todo() {
  say "$*"
  [[ $mode == up ]]
}

left_to_do() {
  say "$*"
  result=$waiting
}

# --- names ---

hosts_file='' # the text of /etc/hosts

# Sets `machine_names`: every name of every machine, in lower case.
declare -A machine_names=()
find_machine_names() {
  local row name
  for row in "${names[@]}"; do
    for name in ${row#* }; do
      machine_names[${name,,}]=yes
    done
  done
  unset 'machine_names[localhost]' # whoever is called so: this name is never touched
}

# look_at_line LINE: sets `rest`, what the line should be, and `taken`, the names of machines that it loses. A resolver
# answers with loopback addresses first, in whatever order the file has them, so that a machine must not have one.
# (Debian's installer writes `127.0.1.1 NAME`.) What stood there is kept in a comment.
rest='' taken=()
look_at_line() {
  local -a words kept=()
  local word
  rest=$1 taken=()
  read -r -a words <<<"${1%%#*}"
  case ${words[0]-} in
    127.* | ::1) ;;
    *) return 0 ;;
  esac
  for word in "${words[@]}"; do
    if [[ -n ${machine_names[${word,,}]-} ]]; then taken+=("$word"); else kept+=("$word"); fi
  done
  ((${#taken[@]})) || return 0
  rest="# herd: was $1"
  if ((${#kept[@]} > 1)); then rest="${kept[*]} $rest"; fi # more than the address: names of others stay
}

print_block() { printf '%s\n' "# herd begin $cluster" "${names[@]}" "# herd end $cluster"; }
print_rest() { look_at_line "$1" && printf '%s\n' "$rest"; }
print_taken() { look_at_line "$1" && { ((${#taken[@]} == 0)) || printf '%s\n' "${taken[@]}"; }; }

# for_each_line OTHERS BLOCK: hands each line outside our block to OTHERS, and calls BLOCK where the block begins.
# Fails when the block has no end, since it would swallow the rest of the file.
for_each_line() {
  local text inside=''
  while IFS= read -r text; do
    case $text in
      "# herd begin $cluster") inside=yes && "$2" ;;
      "# herd end $cluster") inside='' ;;
      *) [[ -n $inside ]] || "$1" "$text" ;;
    esac
  done <<<"$hosts_file"
  [[ -z $inside ]]
}

# /etc/hosts as it should be: our block in its old place, or at the top.
hosts_file_wanted() {
  grep -qxF -- "# herd begin $cluster" <<<"$hosts_file" || print_block
  for_each_line print_rest print_block
}

prepare_names() {
  local wanted there moved change=''
  if [[ -e /etc/hosts ]]; then
    hosts_file=$(</etc/hosts) || stop_with "$could_not_run" "cannot read /etc/hosts"
  fi
  find_machine_names
  wanted=$(hosts_file_wanted) ||
    stop_with "$could_not_run" "/etc/hosts has a line '# herd begin $cluster' without its end: mend it by hand"
  there=$(sed -n "/^# herd begin $cluster\$/,/^# herd end $cluster\$/p" <<<"$hosts_file")
  if [[ $there != "$(print_block)" ]] && todo "update in place: the machines of $cluster in /etc/hosts"; then
    change=yes
  fi
  moved=$(for_each_line print_taken true | sort -u | tr '\n' ' ')
  if [[ -n $moved ]] && todo "update in place: ${moved}off the loopback lines of /etc/hosts; comments keep what they were"; then
    change=yes
  fi
  [[ -n $change ]] || return 0
  printf '%s\n' "$wanted" >/etc/hosts.herd-new
  chmod 0644 /etc/hosts.herd-new
  mv -T /etc/hosts.herd-new /etc/hosts
}

# --- directories ---

# Made and never removed; one that exists is left as it is.
prepare_directories() {
  local directory
  for directory in ${directories[@]+"${directories[@]}"}; do
    if [[ -d $directory ]]; then
      continue
    elif [[ -e $directory ]]; then
      left_to_do "left to you: $directory is there, and is no directory"
    elif todo "add: the directory $directory"; then
      mkdir -p -- "$directory"
    fi
  done
}

# --- docker ---

is_installed() { [[ $(dpkg-query --show --showformat='${db:Status-Abbrev}' "$1" 2>/dev/null) == ?i* ]]; } # also one that is held

is_half_installed() { [[ $(dpkg-query --show --showformat='${db:Status-Abbrev}' "$1" 2>/dev/null) == ?[HUFWt]* ]]; }

install_package() { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$1"; }

prepare_docker() {
  local package held
  if ! command -v dockerd >/dev/null || is_half_installed docker.io; then
    if todo "add: the package docker.io"; then
      install_package docker.io ||
        stop_with "$failed" "apt-get did not install docker.io (its reasons are above); run me again when it can"
    fi
  fi
  # An upgrade in the night would come to all machines at once.
  held=$(apt-mark showhold)
  for package in docker.io docker-ce containerd containerd.io runc; do
    if is_installed "$package" && ! grep -qxF "$package" <<<"$held" && todo "update in place: hold the package $package"; then
      apt-mark hold "$package" >/dev/null || stop_with "$failed" "apt-mark did not hold $package"
    fi
  done
  if runs_replaced_dockerd; then
    left_to_do "left to you: dockerd was upgraded, and the one of before still runs: systemctl restart docker, then core/*-up.sh, and only then the next machine"
  fi
}

# Debian's docker.io does not restart it.
runs_replaced_dockerd() {
  [[ -r /run/docker.pid && $(readlink -- "/proc/$(</run/docker.pid)/exe") == *' (deleted)' ]]
}

# --- memory accounting ---

readonly accounting='cgroup_enable=memory swapaccount=1'

# Only cgroup v1 needs to be asked for it, by the kernel's command line.
prepare_kernel() {
  if [[ -e /sys/fs/cgroup/cgroup.controllers || -e /sys/fs/cgroup/memory/memory.memsw.limit_in_bytes ]]; then
    return 0
  elif [[ ! -e /etc/default/grub ]]; then
    left_to_do "left to you: boot the kernel with $accounting (this machine has no /etc/default/grub)"
  elif [[ ! -e /etc/default/grub.herd-old ]] && grep -q '^GRUB_CMDLINE_LINUX=.*swapaccount=1' /etc/default/grub; then
    left_to_do "left to you: a reboot, for $accounting"
  elif todo "update in place: $accounting in /etc/default/grub"; then
    edit_grub
    left_to_do "left to you: a reboot, for $accounting"
  fi
}

# A line of its own behind the others: a shell reads the file, whatever quotes they have.
edit_grub() {
  [[ ! -e /etc/default/grub.herd-old ]] || mv -T /etc/default/grub.herd-old /etc/default/grub # of a run that was cut off
  cp -p /etc/default/grub /etc/default/grub.herd-old
  cp -p /etc/default/grub /etc/default/grub.herd-new
  printf '\nGRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX %s"\n' "$accounting" >>/etc/default/grub.herd-new
  mv -T /etc/default/grub.herd-new /etc/default/grub
  if ! update-grub; then
    mv -T /etc/default/grub.herd-old /etc/default/grub # the next run has to try again
    stop_with "$failed" "update-grub failed (its reasons are above); /etc/default/grub is as it was"
  fi
  rm -f /etc/default/grub.herd-old
}

prepare_main() {
  local word
  for word in "$@"; do
    case $word in
      --plan) mode=plan ;;
      --help | -h) prepare_usage && return ;;
      *) stop_with "$could_not_run" "there is no option $word; see --help" ;;
    esac
  done
  find_host
  if [[ $mode == up && $EUID != 0 ]]; then
    stop_with "$could_not_run" "only root can prepare a machine"
  fi
  prepare_names
  prepare_directories
  prepare_daemon # a dockerd that is installed now starts with it
  prepare_docker
  name_unbounded
  prepare_clock
  prepare_boot
  prepare_kernel
  [[ -z $quiet ]] || say keep
  [[ $mode == up ]] || return 0
  return "$result"
}

boot_unit=herd-factual-mesosphere-ops.service

prepare_main "$@"
