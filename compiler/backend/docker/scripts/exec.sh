# shellcheck shell=bash
# --- Running a command ---

is_temporary='' # set by --rm
terminal=()     # --tty, if that option was given

# Runs the words after `--`, or a shell, with the standard streams and the exit status of this script.
execute() {
  local -a words=("${further_args[@]}")
  ((${#words[@]} > 0)) || words=(/bin/sh -c 'command -v bash >/dev/null && exec bash; exec sh')
  [[ -z $is_temporary ]] || execute_in_new_container "${words[@]}"
  list_containers
  ! exists "$service" || require_managed "$service"
  [[ $live_state == running ]] || die "$could_not_run" "$service is not running on $host; --rm runs the command in a new container"
  exec docker exec --interactive "${terminal[@]}" "$live_id" "${words[@]}"
}

# The container has the image, the variables, the mounts and the network of the service, but no ports.
execute_in_new_container() { # COMMAND...
  local flag name=$service.exec-$$
  local -a kept=()
  further_args=()
  compute_desired
  mode=plan find_inputs
  while IFS= read -r -d '' flag; do
    case $flag in
      --publish=* | --restart=* | --entrypoint=* | --health-* | --log-* | --mac-address=*) ;;
      *) kept+=("$flag") ;;
    esac
  done < <(plain_flags)
  create_with_secrets --pull=never --name="$name" ${joined[0]:+"--network=${joined[0]}"} "${kept[@]}" --rm \
    --interactive "${terminal[@]}" --no-healthcheck --log-driver=none --entrypoint="$1" "$image_id" "${@:2}" </dev/null ||
    die "$could_not_run" "failed to create a container of $service"
  connect_networks "$name" || die "$could_not_run" "failed to connect container $name to its networks"
  exec docker start --attach --interactive "$name"
}
