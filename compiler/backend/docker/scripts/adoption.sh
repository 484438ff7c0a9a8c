# shellcheck shell=bash
# --- Adopting several containers as a whole ---
#
# Before an adoption changes a container, it records "ID NAME POLICY STATE" under the name of that container's successor.
# The deployment then either deletes these records, or restores all containers from them.

adoption_records() { printf '%s' "$owners/$deployment/adopted"; }

# end_adoptions commit|restore|completed: the last one commits only if every container has its successor.
end_adoptions() {
  local file id name policy state status=0
  local -a files=()
  [[ -d $(adoption_records) ]] || return 0
  read_containers || return
  [[ $1 != completed ]] || has_all_successors || return 0
  for file in "$(adoption_records)"/*; do
    # A successor stays if its predecessor has been removed.
    if read -r id _ <"$file" && [[ ${container_rows[*]} == *"$id "* ]]; then files+=("$file"); fi
  done
  if [[ $1 == restore && ${#files[@]} != 0 ]]; then
    for file in "${files[@]}"; do remove_successor "${file##*/}" || return; done
    for file in "${files[@]}"; do
      read -r id name policy state <"$file"
      [[ $(docker container inspect --format '{{.Name}}' "$id") == "/$name" ]] || docker_quiet rename "$id" "$name" || status=1
      docker_quiet update --restart="$policy" "$id" || status=1
    done
    # In the order of their creation, in which Compose has started them.
    while read -r _ id; do docker_quiet start "$id" || status=1; done < <(
      awk '$4 == "running" || $4 == "restarting" { print $1 }' "${files[@]}" |
        xargs -r docker container inspect --format '{{.Created}} {{.Id}}' | sort
    )
  fi
  ((status == 0)) && rm -r -- "$(adoption_records)"
}

has_all_successors() {
  local file
  for file in "$(adoption_records)"/*; do [[ " ${service_of[*]} " == *" ${file##*/} "* ]] || return 1; done
}

remove_successor() { # SERVICE
  local id
  read_containers || return
  for id in "${!service_of[@]}"; do
    [[ ${service_of[$id]} == "$1" ]] || continue
    docker_quiet stop "$id" && docker_quiet rm "$id" || return
  done
  rm -f -- "$state_root/state/$1.adoption" "$state_root/releases/$deployment"/{services,former}/"$1"
}

# Removes the container that each service has adopted, if the service is running. Its volumes stay.
prune_adopted() {
  local row id name state
  end_adoptions completed && read_containers || return
  [[ ! -e $(adoption_records) ]] || return 0
  for row in "${container_rows[@]}"; do
    read -r id name state _ <<<"$row"
    [[ $name == *.pre-herd && $state != running && ! -e $state_root/state/${name%.*}.adoption ]] || continue
    [[ " ${service_of[*]} " == *" ${name%.*} "* && " ${container_rows[*]} " == *" ${name%.*} running "* ]] || continue
    docker_quiet rm "$id" || return
    echo "removed the adopted container $name" >&2
  done
}
