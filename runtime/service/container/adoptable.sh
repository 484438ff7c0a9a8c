# shellcheck shell=bash
# Checking that adopting an unmanaged container loses nothing and can be rolled back.
import common/lists common/messages docker/answers docker/containers docker/volumes host/data host/inventory
import service/container/completion service/container/containers service/container/definition service/container/options
import service/container/phase service/container/settings

may_adopt='' # `yes` if this run may adopt a container; set by require_adoptable

# Exits if an adoption was requested, but there is nothing to adopt or it is not safe.
require_adoptable() {
  local id=${id_of[$service]-}
  [[ -n ${options[adopt]} ]] || return 0
  may_adopt=yes
  if is_adoption_unfinished || exists "$service.prev"; then
    return 0 # recovery.sh comes first
  fi

  require_same_project
  if [[ ${options[adopt]} == any && (-z $id || -n ${service_of[$id]-}) ]]; then
    may_adopt=''
    return 0
  fi
  [[ -n $id ]] ||
    die "$could_not_run" "there is no container $service to adopt; nothing was changed." \
      "If it has another name, run \`docker rename NAME $(quoted "$service")\` first"
  if is_managed "$id"; then
    return 0
  fi

  inspect_role "$service"
  [[ ${container[$id.auto_remove]} != true ]] ||
    die "$could_not_run" "container $service was started with --rm, so stopping it would delete it and prevent a" \
      "rollback; nothing was changed. Recreate it without --rm, or stop it manually"
  require_same_mounts "$id"
  require_whole_project
  if ! seems_completed "$id"; then # its successor does the same work again
    require_no_changed_files "$id"
  fi
}

# require_same_mounts ID: exits if the service lacks a writable mount of the unmanaged container.
require_same_mounts() {
  local id=$1 number storage target ours
  for number in ${container[$id.mounts]}; do
    target=${container[$id.mount.$number.target]}
    mounted_storage "$id" "$number"
    storage=$REPLY
    mount_source "$target"
    ours=$REPLY
    if is_same_storage "$storage" "$ours" || is_listed "$target" "${dropped_mounts[@]}"; then
      continue
    elif is_anonymous "$storage"; then
      continue # anonymous_volumes.sh keeps it
    elif [[ ${container[$id.mount.$number.type]} == volume ]]; then
      # Its directory is no substitute: `docker volume prune` would delete a volume that is only bind-mounted.
      die "$could_not_run" "container $service keeps $target in the Docker volume $storage; nothing was changed." \
        "Mount a volume with \`external { driver = \"local\", name = \"$storage\" }\` there," \
        "or copy the data and use" \
        "$(service_option "$service" "--drop-mount=$target")"
    elif [[ -n $ours ]]; then
      die "$could_not_run" "container $service mounts $target from $storage, but the service declares $ours;" \
        "nothing was changed. Declare the existing path, or move the data and use" \
        "$(service_option "$service" "--drop-mount=$target")"
    fi
    die "$could_not_run" "container $service writes to $storage at $target, which the service does not mount;" \
      "nothing was changed. Mount it, or use" \
      "$(service_option "$service" "--drop-mount=$target")"
  done
}

# Exits if a running container of the Compose project would be left behind, where it could no longer reach the others.
require_whole_project() {
  local project id
  [[ ${adopts[0]-} == */* ]] || return 0
  project=${adopts[0]%%/*}
  for id in $(find_unmanaged "$project/"); do
    if [[ -z ${predecessors[$id]-} ]] && is_running "$id"; then
      die "$could_not_run" "container ${container[$id.name]} is part of the Compose project $project, but no service" \
        "adopts it; nothing was changed. Add such a service, or stop the container"
    fi
  done
}

# Exits if the Compose project is not on the host, but one with the same services is. That was started under another
# name, so its data is in other volumes than the service declares.
require_same_project() {
  local project other entry label=com.docker.compose.project
  [[ ${adopts[0]-} == */* && ${#predecessors[@]} == 0 ]] && ! exists "$service" || return 0
  project=${adopts[0]%%/*}
  while read -r other; do
    [[ $other != "$project" ]] || continue
    for entry in "${adopts[@]% *}"; do
      [[ -n $(find_unmanaged "$other/${entry#*/}") ]] || continue 2
    done
    die "$could_not_run" "$service adopts the Compose project $project, but this host has its services in the project" \
      "$other; nothing was changed. Import it again with COMPOSE_PROJECT_NAME=$other," \
      "or remove \`adopts\` if it is unrelated"
  done < <(docker ps --all --filter "label=$label" --format "{{.Label \"$label\"}}" | sort -u)
}

# require_no_changed_files ID: exits if the container has changed files that the new one would lack.
require_no_changed_files() {
  local id=$1 name=${container[$1.name]} changed
  if is_listed "$name" "${discarded_containers[@]}" || is_listed "$service" "${discarded_containers[@]}"; then
    return 0
  fi
  changed=$({ print_mount_points "$id" | sed 's/^/M /' && container_lines 600 '[ACD] /.*' diff "$id"; } |
    awk "${runtime_files['service/container/changed_files.awk']}" | sort) ||
    die "$could_not_run" "cannot list the changed files of container $name"
  [[ -z $changed ]] ||
    die "$could_not_run" "container $name has changed files outside its mounts:" \
      "$(head -n 3 <<<"$changed" | cat -v | paste -sd ' ') (see \`docker diff $(quoted "$name")\`);" \
      "nothing was changed. Put them in a volume or in the image, or use $(quoted "--discard-changes=$name")"
}
