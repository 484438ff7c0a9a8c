# shellcheck shell=bash
# The command line of core/SERVICE.sh.
import common/messages common/pins common/project common/this_host docker/flush service/container/definition
import service/container/image service/container/options service/container/settings service/container/stop service/begin
import service/exec service/gate service/incoming service/print service/removal service/status service/surge service/up

service_usage() {
  cat <<END
Usage: $script_name [--dry-run | --status | --print | --pull | --stop | --leave | --break-lock] [OPTION...]
       $script_name --exec [--rm] [--tty] [-- COMMAND...]

Create or update the container of service $service on this host. The script is idempotent.
Hosts: ${hosts[*]}

If the service sets upgrade.gate, that program must approve each replacement of the container. It keeps
too many members of an ensemble from stopping at once.

Options:
  --dry-run       Show what would be done
  --status        Print the status of the container, and run its checks
  --print         Print the \`docker run\` command for this host, without the values of secrets
  --json          Print a report as JSON, and the log on the standard error
  --checks        With --status --json, run the checks too
  --pull          Only fetch the images that the service needs
  --restart[=ID]  Replace the container even if it is up to date, but only once for each ID
  --stop          Stop the container, and keep it stopped, also after a reboot
  --start         Start it again after --stop
  --skip-test     When the data moves, do not test the service before clients can reach it
  --exec          Run COMMAND, or a shell, in the container; with --rm in a new one, and with --tty on a terminal
  --wait SECONDS  Timeout for the health check and for that approval (default: 60)
  --adopt         Replace the unmanaged container in \`adopts\` or of the same name, and keep it as $service.pre-herd
  --discard-changes=CONTAINER
                  Adopt that container even if it has changed files outside its mounts
  --drop-mount=PATH
                  Adopt that container although the service does not have its writable mount at PATH
  --leave         Remove the container from a host that was removed from the service; data is kept
  --skip-gate=$service
                  Do without that approval, for example when the other members are permanently lost
  --break-lock    Release a stale rolling-update lock, forget removed hosts and exit
  --init-volume=[HOST:]VOLUME
                  Start with an empty VOLUME after its data was lost on this host; deletes nothing
  --allow-data-change=VOLUME
                  Replace the container even if the new one does not have the data that is in VOLUME now, or
                  take VOLUME over from another service of this deployment
  --allow-init-change
                  Accept a new value of a variable that the image reads only when it initializes its data, or
                  another major version or base system of a database
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)
  HERD_SECRETS    Directory with one file per delivered secret (default: use the copies from an earlier run)

Exit status: 0 success, 1 failure (a failed replacement is rolled back), 2 could not run, 3 waiting for other hosts or
for their approval.
END
}

service_main() {
  parse_options "$@"
  if [[ ${options[mode]} == help ]]; then
    service_usage
    return 0
  fi
  reject_further_args
  load_project

  if [[ ${options[mode]} == print ]]; then
    print_command
  elif is_former_host; then
    former_host_main
  else
    run_service_command
  fi
}

run_service_command() {
  local mode=${options[mode]}
  if [[ $mode =~ ^(up|plan|pull|receive|test)$ ]]; then
    require_pins "$service" || exit "$failed"
  fi
  identify_service
  find_roll_digest

  case $mode in
    pull | break_lock) load_definition ;;
    up | plan | status | describe | surge | receive | test) load_desired_state ;;
  esac
  case $mode in
    up) up ;;
    plan) plan_service ;;
    status) show_status ;;
    describe) describe_service ;;
    pull) pull_images ;;
    surge) start_surge ;;
    end_surge) end_surge ;;
    execute) execute ;;
    receive) receive_volume_here ;;
    test) test_service ;;
    stop) keep_stopped ;;
    break_lock) break_rolling_lock ;;
    leave) die "$could_not_run" "$host is still a host of $service; remove it from the source first" ;;
  esac
  case $mode in
    receive | stop | break_lock) flush_host ;;
  esac
}
