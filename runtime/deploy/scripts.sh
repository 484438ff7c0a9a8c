# shellcheck shell=bash
# The operations that run the other generated scripts. Most take the directory of a release, which the scripts receive
# as HERD_RELEASE.
import common/apt common/capture common/files common/lists common/messages common/paths common/report
import common/entries deploy/forks proxy/health deploy/releases deploy/session docker/containers
import docker/arrivals docker/flush docker/receive host/inventory host/moved_names host/ownership

# run_script RELEASE SCRIPT [ARG...]: runs a script, and prints its reports and its log.
run_script() {
  local release=$1 script=$2 status
  if [[ $script == slaves/*/provision.sh ]]; then
    admit agent:
    claim agent:
  fi
  HERD_RELEASE=$release keep_status capture run_with_json "$release" "${@:2}"
  status=$REPLY
  if [[ $script == machines/*/prepare.sh ]]; then
    protect_releases # the group `docker` may be new
  fi
  return "$status"
}

# collect_images RELEASE: removes the images that are no longer used.
collect_images() { HERD_RELEASE=$1 capture as_log bash "$1/images/gc.sh"; }

# --- Services ---

# print_start_order "SERVICE [DEPENDENCY...]"...: prints the names of the services in start order.
print_start_order() {
  local entry name dependencies
  local -a services=()
  for entry in "$@"; do
    read -r name dependencies <<<"$entry"
    services+=("$name")
    set_dependencies "$name" "$dependencies"
  done
  sort_entries services
  printf '%s\n' "${services[@]}" >&"$report_fd"
}

# update_service RELEASE SERVICE [OPTION...]: runs the script of a service. If it succeeds, services/SERVICE then links
# to RELEASE, and former/SERVICE to the release that had deployed the service before.
update_service() {
  local release=$1 name=$2 deployed status
  admit "$name"
  if [[ -f $release/haproxy/$name.routes ]] && ! is_listed "--skip-route-check=$name" "${@:3}"; then
    require_new_servers "$name" "$release/haproxy/$name.routes"
  fi
  deployed=$(readlink -- "${path_of[deployed]/<service>/$name}") || deployed=$release
  forget_moved_names "$name" "$release"

  keep_status run_script "$release" "core/$name.sh" "${@:3}"
  status=$REPLY
  if ((status == failed)) && [[ $deployed != "$release" ]] && has_new_secrets "$deployed" "$name"; then
    # Other services may already have stopped accepting the previous secrets. If the new ones fail too, this rolls back.
    echo "deploying the previous version of $name with the new secrets" >&2
    run_earlier_version "$deployed" "${@:2}" || true
  fi
  ((status == 0)) || return "$status"

  make_directory "${path_of[former_release]%/*}"
  replace_link "$deployed" "${path_of[former_release]/<service>/$name}" \
    "$release" "${path_of[deployed]/<service>/$name}"
  sync -- "${path_of[deployed]%/*}"
}

# has_new_secrets RELEASE SERVICE: tests whether a service has a copy of a delivered secret with another value. A job
# has nothing running to repair.
has_new_secrets() {
  local release=$1 name=$2 copy delivered
  [[ -e $release/core/$name.sh && ! -e ${path_of[jobs]/<service>/$name}/definition ]] || return 1
  for copy in "${path_of[secrets]/<service>/$name}"/* "${path_of['env-secrets']/<service>/$name}"/*; do
    delivered=$work/secrets/${copy##*/}
    if [[ -f $copy && -f $delivered ]] && ! cmp --silent -- "$copy" "$delivered"; then
      return 0
    fi
  done
  return 1
}

# run_earlier_version RELEASE SERVICE [OPTION...]: prints only the log, because the report describes another version.
run_earlier_version() {
  local release=$1 name=$2 copy status=0
  # The source may no longer have each of its secrets.
  for copy in "${path_of['env-secrets']/<service>/$name}"/* "${path_of[secrets]/<service>/$name}"/*; do
    if [[ -f $copy && ! -e $work/secrets/${copy##*/} ]] && ! cp -- "$copy" "$work/secrets/"; then
      log_error "cannot copy the secret ${copy##*/}, so the previous version of $name was not deployed"
      return "$failed"
    fi
  done
  begin_capture "$work" # to redact those too
  HERD_RELEASE=$release collect run_with_json "$release" "core/$name.sh" "${@:3}" || status=$?
  printf %s "$captured_log" >&2 || true
  return "$status"
}

# revert_service RELEASE SERVICE [OPTION...]: deploys the version that the last update has replaced.
revert_service() {
  local release=$1 name=$2 former
  admit "$name"
  former=$(readlink -e -- "${path_of[former_release]/<service>/$name}") || true
  [[ -n $former && ! $former -ef $release ]] || die "$could_not_run" "this host has no other version of $name"
  run_earlier_version "$former" "${@:2}"
  replace_link "$former" "${path_of[deployed]/<service>/$name}"
  sync -- "${path_of[deployed]%/*}"
}

# run_deployed RELEASE SERVICE [OPTION...]: runs the script that last deployed a service, whichever release that is in.
run_deployed() {
  local name=$2 deployed
  admit "$name"
  deployed=$(readlink -e -- "${path_of[deployed]/<service>/$name}") ||
    die "$could_not_run" "$name has not been deployed to this host"
  run_script "$deployed" "core/$name.sh" "${@:3}"
}

# report_member RELEASE_ID SERVICE: reports the state of a service for the built-in gate.
report_member() {
  local name=$2 deployed
  deployed=$(readlink -e -- "${path_of[deployed]/<service>/$name}") || deployed=$releases/$1
  [[ -e $deployed/core/$name.sh ]] || die "$could_not_run" "$name has not been deployed to this host"
  run_script "$deployed" "core/$name.sh" --status
}

# stop_service RELEASE GROUP SERVICE [OPTION...]: frees the ports and the volumes of a service that will be removed.
# run_deployed can start it again. Only its gate may stop a member of an ensemble, so that one is removed at once.
stop_service() {
  local name=$3
  find_own_container "$name" || return 0
  if own_label "$REPLY" gate; then
    remove_service "$@"
  else
    stop_for_good "$name"
  fi
}

# withdraw_service SERVICE: undoes the start of a service that was not running. The boot unit then skips it.
withdraw_service() {
  local name=$1
  rm -f -- "${path_of[deployed]/<service>/$name}"
  sync -- "${path_of[deployed]%/*}"
  if find_own_container "$name"; then
    stop_for_good "$name"
  fi
}

# find_own_container SERVICE: inspects the container of a service, and returns its ID in REPLY. Fails if there is none.
find_own_container() {
  local name=$1 id
  require_inventory
  id=${container_named[$name]-}
  [[ -n $id && ${service_of[$id]-} == "$name" ]] || return 1
  inspect_containers "$id" || die "$could_not_run" "cannot inspect container $name"
  REPLY=$id
}

# stop_for_good NAME: stops a container so that Docker does not start it again.
stop_for_good() {
  { disable_restart "$1" && change_container stop "$1"; } || die "$failed" "failed to stop $1"
  flush_host
}

# remove_service RELEASE GROUP SERVICE [OPTION...]
remove_service() {
  local release=$1 script=core/$2-up.sh name=$3
  if [[ ! -e $release/$script ]]; then
    script=core/herd.retire.sh
  fi
  run_script "$release" "$script" --remove "$name" "${@:4}"
}

# pull_for_services RELEASE [SERVICE [--image=REFERENCE...] [OPTION...]]...: fetches their images, and then repeats the
# dry run of each database with its OPTIONs. The probe could not see the version of a missing image, and no service has
# changed yet. The REFERENCEs are all images that the service lacks.
pull_for_services() {
  local release=$1 name word databases
  local -a scripts=() words
  shift
  keep_status pull_once_each "$release" "$@"
  ((REPLY == 0)) || return "$REPLY"
  for word in "$@"; do
    if [[ $word != -* ]]; then
      scripts+=("$release/core/$word.sh")
    fi
  done
  databases=$(exec grep --files-with-matches '^data_versions+=' -- "${scripts[@]}" </dev/null) || (($? == 1)) || return

  while (($# > 0)); do
    name=$1 words=()
    shift
    while [[ ${1-} == -* ]]; do
      if [[ $1 != --image=* ]]; then
        words+=("$1")
      fi
      shift
    done
    if [[ $databases == *"/core/$name.sh"* ]]; then
      run_script "$release" "core/$name.sh" --dry-run "${words[@]}" || return
    fi
  done
}

# pull_once_each RELEASE [SERVICE [WORD...]]...: takes the same arguments, and fetches the images. Skips a service if it
# has REFERENCEs, and all of them have been attempted.
pull_once_each() {
  local release=$1 name has_references has_new_image status=0
  local -A is_attempted=()
  shift
  while (($# > 0)); do
    name=$1 has_references='' has_new_image=''
    shift
    while [[ ${1-} == -* ]]; do
      if [[ $1 == --image=* ]]; then
        has_references=yes
        if [[ -z ${is_attempted[$1]-} ]]; then
          is_attempted[$1]=yes
          has_new_image=yes
        fi
      fi
      shift
    done

    if [[ -z $has_references || -n $has_new_image ]]; then
      keep_status run_script "$release" "core/$name.sh" --pull
      if ((REPLY != 0)); then
        status=$REPLY
      fi
    fi
  done
  return "$status"
}

# --- Jobs and launchers ---

# run_deployed_job JOB [--dry-run] [-- ARGUMENT...]: runs a job, if its deployed files match the caller's SHA256SUMS.
run_deployed_job() {
  local name=$1 deployed=${path_of[deployed]/<service>/$1}
  (cd "$deployed" && sha256sum --quiet --check "$work/SHA256SUMS") &>/dev/null ||
    die "$could_not_run" "this version of it is not deployed; run \`herdc deploy --only $(quoted "$name")\` first"
  capture as_log "$deployed/core/$name.sh" --run "${@:2}"
}

# run_sent_script SCRIPT [ARG...]: runs a script among the files that the caller has sent, without installing them.
run_sent_script() { capture as_log bash "$work/tree/$1" "${@:2}"; }

has_launch_tools() { command -v curl >/dev/null && command -v jq >/dev/null; }

install_launch_tools() {
  apt_get update && apt_get install --yes --no-install-recommends curl jq
}

# launch RELEASE SCHEDULER [SCRIPT ARG...]: runs a launcher, and records that a probe may now ask its scheduler.
launch() {
  local release=$1 scheduler=$2
  if ! has_launch_tools; then
    # The caller shows each line of the log as progress.
    echo 'installing curl and jq' >&2
    collect as_log install_launch_tools ||
      die "$failed" "failed to install curl and jq: $(tail -n 1 <<<"${captured_log%$'\n'}")"
  fi
  if (($# > 2)); then
    HERD_RELEASE=$release capture_with_progress run_with_json "$release" "${@:3}"
  fi
  touch -- "${path_of[launched]/<scheduler>/$scheduler}"
}

# --- Images that the caller sends ---

# load_sent_image RELEASE: loads the archive on the standard input.
load_sent_image() { receive_images fetch docker load --quiet; }

# count_layers DIGEST...: prints the number of these layers, from the bottom up, that an image on this host starts with.
# An image that a power failure may have damaged does not count, because the load removes it first.
count_layers() {
  local listing id chains='' count=$#
  local -a ids=()
  listing=$(docker image ls --all --quiet --no-trunc) || true
  for id in $listing; do
    if ! may_be_damaged image "$id"; then
      ids+=("$id")
    fi
  done
  if ((${#ids[@]} > 0)); then
    chains=$(docker image inspect --format '={{join .RootFS.Layers " "}}' "${ids[@]}") || true
  fi

  until ((count == 0)) || [[ $chains == *"=${*:1:count}"* ]]; do
    count=$((count - 1))
  done
  echo "$count" >&"$report_fd"
}
