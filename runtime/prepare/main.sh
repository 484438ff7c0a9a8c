# shellcheck shell=bash
# machines/GROUP/prepare.sh, which prepares a host to run the containers of a cluster.
import common/flush common/messages common/paths common/project common/report common/this_host
import host/conflicts host/firewall host/ownership host/takeover
import prepare/boot prepare/clock prepare/daemon_json prepare/directories prepare/docker_package prepare/encryption
import prepare/firewall prepare/hosts_file prepare/isolation prepare/kernel prepare/log_limits prepare/report_timer
import prepare/steps

# Set by the script, like the variables of the agent in firewall.sh.
group=''                 # the name of the group of machines
declared_architecture='' # that of its hosts
directories=()           # to create on each of them
boot_unit=''             # the name of the unit file next to the script; empty if the group runs no services
report_seconds=''        # the interval of report.sh, which is next to it too; empty if the cluster has no alerts

prepare_usage() {
  cat <<END
Usage: $script_name [--dry-run] [--json] [--addresses=HOST=ADDRESS,...]...
       $script_name [--dry-run] [--json] --docker | --names
       $script_name --watch-firewall
       $script_name [--dry-run] --take-over [SERVICE...]

Prepare this host to run the containers of cluster $cluster. The script is idempotent and never reboots.

It adds the cluster's hosts to /etc/hosts and removes their names from loopback entries, now and at each boot. It
creates the declared directories, installs, holds and configures Docker, sets up time synchronization, installs units
that start the services at boot and stop them at shutdown, and enables memory accounting in the kernel. It admits the
cluster's hosts to the ports with allow_from = "cluster", restricts the ports of an agent and its tasks, keeps
containers from unauthenticated ports, and switches their isolation on or off. If the cluster has alerts, it installs
the timer of report.sh. With encryption, it installs WireGuard and creates the host's key; herdc deploy or the playbook
then connects the hosts.

Options:
  --dry-run    Show what would be done
  --json       Print a report as JSON, and the log on the standard error
  --addresses=HOST=ADDRESS,...
               All addresses of another host, which the isolation then refuses; this host remembers them
  --docker     Only install Docker if it is missing, so that images can be built here
  --names      Only update /etc/hosts
  --watch-firewall
               Only restore the firewall rules whenever they are lost, and never exit; a unit runs this
  --take-over  Only become the owner of the deployment that has this name or the SERVICEs; nothing is restarted
  --help       Show this help and exit

Environment:
  HERD_HOST    Name of this host (default: the short host name)

Exit status: 0 success, 1 failure, 2 could not run, 3 a manual step is required, such as a reboot.
END
}

# prepare_main ARG...
prepare_main() {
  local word task=host is_taking_over=''
  local -a service_names=() host_addresses=()
  load_project
  for word in "$@"; do
    case $word in
      --dry-run) begin_dry_preparation ;;
      --json) start_reports ;;
      --addresses=?*=*) host_addresses+=("${word#*=}") ;;
      --watch-firewall) task=firewall ;;
      --docker) task=builder ;;
      --names) task=names ;;
      --take-over) task=owner is_taking_over=yes ;;
      --help | -h) prepare_usage && return ;;
      *)
        [[ -n $is_taking_over && $word != -* ]] || die "$could_not_run" "unknown option $word; see --help"
        service_names+=("$word")
        ;;
    esac
  done

  [[ $task != firewall || -z $is_dry_preparation ]] || die "$could_not_run" "--watch-firewall has no dry run"
  use_hosts_of "$group"
  if [[ $task == names || $task == firewall ]]; then
    identify_host # at boot, the host may not have its address yet
  else
    find_host
  fi
  set_log_prefix "$host"
  if [[ -z $is_dry_preparation && $EUID != 0 ]]; then
    die "$could_not_run" "run this script as root"
  fi
  [[ $architecture == "$declared_architecture" ]] ||
    die "$could_not_run" "host $host is $architecture, but the \`architecture\` of $group is $declared_architecture"

  case $task in
    host) prepare_host "${host_addresses[@]}" ;;
    builder) prepare_builder ;;
    names) prepare_names ;;
    firewall) watch_firewall ;;
    owner) prepare_owner "${service_names[@]}" ;;
  esac
  if [[ ${#setup_changes[@]} != 0 && -z $is_dry_preparation ]]; then
    flush_host_files "$system_root/boot"
  fi
  report_preparation
}

# prepare_host [HOST=ADDRESS,...]...
prepare_host() {
  require_ownership
  if [[ -z $is_dry_preparation ]]; then
    claim
  fi

  prepare_hosts_file
  prepare_directories "${directories[@]}"
  prepare_daemon_json # first, so that a newly installed dockerd starts with these settings
  prepare_docker
  # These follow Docker, which brings iptables. A new host's cleartext is dropped before `allow_from` admits the host.
  prepare_encryption "$group"
  prepare_firewall
  forget_evicted_connections
  prepare_isolation "$@"
  apply_log_limits
  prepare_clock
  prepare_boot "$group" "$boot_unit"
  prepare_report_timer "$group" "$report_seconds"
  prepare_kernel
}

# Only installs Docker, so that images can be built here.
prepare_builder() {
  require_ownership
  if ! has_docker; then
    prepare_daemon_json
    prepare_docker
  fi
}

# Only updates /etc/hosts. At boot, all deployments of the host do that at once.
prepare_names() {
  make_run_directory
  exec 8>"${path_of[hosts_lock]}"
  flock 8
  prepare_hosts_file
}

# prepare_owner SERVICE...: only takes over from the deployment that has this name or the services.
prepare_owner() {
  find_conflict "$@"
  if [[ -n $conflict ]] && begin_change "take over: $conflict"; then
    take_over_host "$@"
  fi
}

# Prints the report, and returns the exit status.
report_preparation() {
  local action=keep status=$converged
  if ((${#setup_changes[@]} > 0)); then
    action=update
  elif ((${#setup_steps[@]} == 0)); then
    log keep
  fi
  if [[ ${#setup_steps[@]} != 0 && -z $is_dry_preparation ]]; then
    status=$waiting
    report_string waiting "a manual step is required"
  fi

  report_string action "$action"
  report_list changes "${setup_changes[@]}"
  report_list notes "${setup_steps[@]}"
  print_report setup "$group"
  return "$status"
}
