# shellcheck shell=bash
# --- Preparing a host ---

mode=up
result=$converged
quiet=yes # cleared by the first message
changes=() notes=() # for the report

log() {
  quiet=''
  print_line "$host: $*"
}

prepare_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run] [--json] [--docker]
       ${0##*/} [--dry-run] --take-over [SERVICE...]

Prepare this host to run the containers of cluster $cluster. The script is idempotent and never reboots.

It adds the cluster's hosts to /etc/hosts and removes their names from loopback entries, creates the declared
directories, installs, holds and configures Docker, sets up time synchronization, installs a unit that starts the
services at boot, and enables memory accounting in the kernel. It admits the cluster's hosts to the ports with
allow_from = "cluster", and restricts the port of a Mesos agent.

Options:
  --dry-run    Show what would be done; --plan is an alias
  --json       Print a report as JSON, and the log on the standard error
  --docker     Only install Docker if it is missing, so that images can be built here
  --take-over  Only become the owner of the deployment that has this name or the SERVICEs; nothing is restarted
  --help       Show this help and exit

Environment:
  HERD_HOST    Name of this host (default: the short host name)

Exit status: 0 success, 1 failure, 2 could not run, 3 a manual step is required, such as a reboot.
END
}

# begin_change MESSAGE...: reports a change. Returns 0 if the caller should apply it, and 1 in a dry run.
begin_change() {
  log "$*"
  changes+=("$*")
  [[ $mode == up ]]
}

manual_step() {
  log "manual step: $*"
  notes+=("$*")
  result=$waiting
}

# --- Host names ---

hosts_file='' # contents of /etc/hosts

# Fills `machine_names` with every name of every host, in lowercase.
declare -A machine_names=()
find_machine_names() {
  local row name
  for row in "${names[@]}"; do
    for name in ${row#* }; do
      machine_names[${name,,}]=yes
    done
  done
  unset 'machine_names[localhost]' # never remove `localhost`, even if a host has that name
}

# rewrite_line LINE: removes the cluster's host names from a loopback entry, such as the `127.0.1.1 NAME` that Debian's
# installer writes, because resolvers return loopback addresses first regardless of line order. Sets `rest` to the new
# line, which keeps the original in a comment, and `taken` to the removed names.
rest='' taken=()
rewrite_line() {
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
  if ((${#kept[@]} > 1)); then rest="${kept[*]} $rest"; fi # keep the entry if it has other names
}

print_block() { printf '%s\n' "# herd begin $deployment" "${names[@]}" "# herd end $deployment"; }
print_rest() { rewrite_line "$1" && printf '%s\n' "$rest"; }
print_taken() { rewrite_line "$1" && { ((${#taken[@]} == 0)) || printf '%s\n' "${taken[@]}"; }; }

# for_each_line OTHERS BLOCK: calls OTHERS for each line outside the managed block, and BLOCK where the block begins.
# Fails if the block has no end marker, because the rest of the file would be lost.
for_each_line() {
  local text inside=''
  while IFS= read -r text; do
    case $text in
      "# herd begin $deployment") inside=yes && "$2" ;;
      "# herd end $deployment") inside='' ;;
      *) [[ -n $inside ]] || "$1" "$text" ;;
    esac
  done <<<"$hosts_file"
  [[ -z $inside ]]
}

# Prints the desired /etc/hosts. The managed block stays in place, or is added at the top.
desired_hosts_file() {
  grep -qxF -- "# herd begin $deployment" <<<"$hosts_file" || print_block
  for_each_line print_rest print_block
}

prepare_names() {
  local desired there moved change=''
  if [[ -e /etc/hosts ]]; then
    hosts_file=$(</etc/hosts) || die "$could_not_run" "cannot read /etc/hosts"
  fi
  find_machine_names
  desired=$(desired_hosts_file) ||
    die "$could_not_run" "/etc/hosts has the line '# herd begin $deployment' but no end marker; fix the file manually"
  there=$(sed -n "/^# herd begin $deployment\$/,/^# herd end $deployment\$/p" <<<"$hosts_file")
  if [[ $there != "$(print_block)" ]] && begin_change "update in place: the hosts of $deployment in /etc/hosts"; then
    change=yes
  fi
  moved=$(for_each_line print_taken true | sort -u | tr '\n' ' ')
  if [[ -n $moved ]] && begin_change "update in place: remove the names of hosts from the loopback entries of /etc/hosts; the original lines are kept as comments"; then
    change=yes
  fi
  [[ -n $change ]] || return 0
  printf '%s\n' "$desired" >/etc/hosts.herd-new
  chmod 0644 /etc/hosts.herd-new
  ! uses_cluster_clients || rm -f -- "$firewall_state" # so that `prepare_firewall` loads the new addresses
  mv -T /etc/hosts.herd-new /etc/hosts
  for there in "$names_root"/*; do
    ! grep -qsxF -- "$host_names_marker" "$there" || overwrite "$there" "$(with_host_names "$(own_names "$there")")"
  done
}

# --- Firewall ---

uses_cluster_clients() { grep -qsF -- "@$deployment " "$firewall_dir"/*.rules; }

# Prints the drop-in that keeps the agent from starting before its rules are loaded.
agent_unit() { printf '%s\n' '# Generated by herdc.' '[Service]' "ExecStartPre=/bin/sh -c '[ ! -e $firewall_dir/load ] || $firewall_dir/load'"; }

restrict_agent() { # RULES
  local file=$firewall_dir/$first_name.agent.port.rules # no service has this name
  local drop_in=/etc/systemd/system/${agent_units-}.service.d/herd-firewall.conf
  if has_contents "$file" "$1" && [[ ! -e $file.old ]] && { [[ -z $1 ]] || has_contents "$drop_in" "$(agent_unit)"; }; then return 0; fi
  begin_change "update in place: allow_from of the agent: ${agent_clients[*]-all}" || return 0
  [[ -z $1 ]] || write_durably "$drop_in" 0644 "$(agent_unit)" || return
  with_network_lock set_rules "$first_name.agent.port" "$1" && with_network_lock drop_rules "$file.old" &&
    { ! has_systemd || systemctl daemon-reload; }
}

prepare_firewall() {
  local rules=''
  [[ -z ${agent_port-} ]] || rules=$(restrict_host_port "-p tcp --dport $agent_port" "${agent_clients[@]}")
  restrict_agent "$rules" || die "$failed" "failed to restrict the port of the agent"
  [[ -n $rules ]] || uses_cluster_clients || return 0
  if [[ -e $firewall_dir/load ]] && ! firewall_is_active && begin_change "update in place: load the firewall rules"; then
    with_network_lock activate_firewall || die "$failed" "failed to load the firewall rules"
  fi
}

# --- Directories ---

# Creates missing directories. Existing directories are never changed or removed.
prepare_directories() {
  local directory
  for directory in ${directories[@]+"${directories[@]}"}; do
    if [[ -d $directory ]]; then
      continue
    elif [[ -e $directory ]]; then
      manual_step "$directory exists but is not a directory"
    elif begin_change "add: the directory $directory"; then
      mkdir -p -- "$directory"
    fi
  done
}

# --- Docker ---

readonly docker_packages=(docker.io docker-cli containerd runc) # Docker's own docker-ce is left as it is

# dpkg's abbreviated status of each package, such as `hi` for held and installed. Each query reads the whole database.
declare -A package_status=()
read_packages() {
  local package status
  while read -r package status; do
    package_status[$package]=$status
  done < <(dpkg-query --show --showformat='${Package} ${db:Status-Abbrev}\n' "${docker_packages[@]}" "${clock_packages[@]}" 2>/dev/null)
}

is_installed() { [[ ${package_status[$1]-} == ?i* ]]; }

is_half_installed() { [[ ${package_status[$1]-} == ?[HUFWt]* ]]; }

# install_package NAME [OPTIONAL...]: installs a package, and those of the OPTIONAL ones that apt has. It waits for
# dpkg's lock, because a new host often runs unattended upgrades.
install_package() {
  local package packages=("$1")
  apt-get update || return
  for package in "${@:2}"; do
    [[ $(apt-cache show "$package" 2>/dev/null) != *'Package: '* ]] || packages+=("$package")
  done
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends --option=DPkg::Lock::Timeout=300 "${packages[@]}"
}

# docker.io only recommends the certificates for pulling, AppArmor's parser and, since Debian 13, the client.
install_docker() {
  local -a optional=(docker-cli ca-certificates)
  [[ ! -d /sys/kernel/security/apparmor ]] || optional+=(apparmor)
  install_package docker.io "${optional[@]}"
}

has_docker() { command -v dockerd >/dev/null && command -v docker >/dev/null; }

prepare_docker() {
  local package
  read_packages
  if ! has_docker || is_half_installed docker.io; then
    [[ $mode == up ]] || docker_version >/dev/null || report_flag needs_docker
    if begin_change "add: the package docker.io"; then
      install_docker ||
        die "$failed" "failed to install docker.io (see the error above); fix the problem and run this script again"
      read_packages
    fi
  fi
  # Hold the packages, because an unattended upgrade would reach all hosts at once.
  for package in "${docker_packages[@]}"; do
    if is_installed "$package" && [[ ${package_status[$package]} != h* ]] && begin_change "update in place: hold the package $package"; then
      apt-mark hold "$package" >/dev/null || die "$failed" "failed to hold the package $package"
    fi
  done
  if runs_replaced_dockerd; then
    manual_step "dockerd was upgraded, but the previous version is still running; run systemctl restart docker and then core/*-up.sh, on one host at a time"
  fi
}

# Tests whether dockerd runs a deleted executable. Debian's docker.io package does not restart it on upgrade.
runs_replaced_dockerd() {
  [[ -r /run/docker.pid && $(readlink -- "/proc/$(</run/docker.pid)/exe") == *' (deleted)' ]]
}

# --- Memory accounting ---

readonly accounting='cgroup_enable=memory swapaccount=1'

# Enables memory accounting. Only cgroup v1 needs this, on the kernel command line.
prepare_kernel() {
  if [[ -e /sys/fs/cgroup/cgroup.controllers || -e /sys/fs/cgroup/memory/memory.memsw.limit_in_bytes ]]; then
    return 0
  elif [[ ! -e /etc/default/grub ]]; then
    manual_step "boot the kernel with $accounting (/etc/default/grub does not exist)"
  elif [[ ! -e /etc/default/grub.herd-old ]] && grep -q '^GRUB_CMDLINE_LINUX=.*swapaccount=1' /etc/default/grub; then
    manual_step "reboot to apply $accounting"
  elif begin_change "update in place: $accounting in /etc/default/grub"; then
    edit_grub
    manual_step "reboot to apply $accounting"
  fi
}

# Appends a line instead of editing one. A shell reads the file, so this works with any existing quoting.
edit_grub() {
  [[ ! -e /etc/default/grub.herd-old ]] || mv -T /etc/default/grub.herd-old /etc/default/grub # left by an interrupted run
  cp -p /etc/default/grub /etc/default/grub.herd-old
  cp -p /etc/default/grub /etc/default/grub.herd-new
  printf '\nGRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX %s"\n' "$accounting" >>/etc/default/grub.herd-new
  mv -T /etc/default/grub.herd-new /etc/default/grub
  if ! update-grub; then
    mv -T /etc/default/grub.herd-old /etc/default/grub # so that the next run tries again
    die "$failed" "update-grub failed (see the error above); /etc/default/grub was restored"
  fi
  rm -f /etc/default/grub.herd-old
}

prepare_owner() { # SERVICE...
  find_conflict "$@"
  if [[ -n $conflict ]] && begin_change "take over: $conflict"; then take_over_host "$@"; fi
}

prepare_builder() {
  require_ownership
  ! has_docker || return 0
  prepare_daemon
  prepare_docker
}

prepare_host() {
  require_ownership
  [[ $mode != up ]] || claim
  prepare_names
  prepare_directories
  prepare_daemon # first, so that a newly installed dockerd starts with these settings
  prepare_docker
  prepare_firewall # after Docker, which brings iptables
  apply_log_limits
  prepare_clock
  prepare_boot
  prepare_kernel
}

prepare_main() {
  local word action=keep task=prepare_host
  local -a services=()
  for word in "$@"; do
    case $word in
      --dry-run | --plan) mode=plan ;;
      --json) start_reports ;;
      --docker) task=prepare_builder ;;
      --take-over) taking_over=yes task=prepare_owner ;;
      --help | -h) prepare_usage && return ;;
      *)
        [[ -n $taking_over && $word != -* ]] || die "$could_not_run" "unknown option $word; see --help"
        services+=("$word")
        ;;
    esac
  done
  find_host
  if [[ $mode == up && $EUID != 0 ]]; then
    die "$could_not_run" "run this script as root"
  fi
  [[ $architecture == "$declared_architecture" ]] ||
    die "$could_not_run" "host $host is $architecture, but the \`architecture\` of $group is $declared_architecture"
  "$task" "${services[@]}"
  [[ -z $quiet ]] || log keep
  [[ $mode == up ]] || result=$converged
  ((${#changes[@]} == 0)) || action=update
  ((result != waiting)) || report_string waiting "a manual step is required"
  report_string action "$action"
  report_list changes "${changes[@]}"
  report_list notes "${notes[@]}"
  print_report setup "$group"
  return "$result"
}
