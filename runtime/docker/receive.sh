# shellcheck shell=bash
# Receiving images so that they survive a power failure. An image counts only once it is on the disk. After a power
# failure before that, it is removed with its new layers, so that it is fetched again. docker/arrivals.sh has the
# records.
#
# The name of an arrival is KIND.OWNER. KIND is `fetch` or `build`. OWNER is the ID of the script's process, or
# `for-TOKEN` for a build that herdc runs from another machine.
import common/files common/messages common/paths
import docker/arrivals docker/client docker/flush docker/images docker/layers

readonly max_remote_build_minutes=360

# Tests whether the engine is that of a host. A workstation has no state directory, and its user may not be root.
is_host_engine() { [[ -w $state_root && ${DOCKER_HOST:-unix://} == unix://* ]]; }

# receive_images fetch|build COMMAND...: runs a command that adds images to the engine, and writes them to the disk.
# Returns the status and the REPLY of the command. The command runs without `set -e`.
receive_images() {
  local name=$1.$BASHPID status=0
  begin_arrival "$name"
  "${@:2}" || status=$?
  end_arrival "$name"
  return "$status"
}

# begin_arrival NAME: records what the engine has now, or exits.
begin_arrival() {
  local name=$1 REPLY listing id directory text="arrival $1"
  local -a layers
  is_host_engine || return 0
  settle_arrivals
  { listing=$(docker image ls --all --quiet --no-trunc) && list_layers layers; } ||
    die_without_docker "cannot list the images"
  for id in $listing; do
    text+=$'\n'"image $id"
  done
  for directory in "${layers[@]}"; do
    text+=$'\n'"layer ${directory##*/}"
  done
  { make_run_directory && mkdir -p -- "$present_arrivals" && : >"$present_arrivals/$name"; } ||
    die "$could_not_run" "cannot write to $present_arrivals"
  write_durably "$arrivals/$name" 0644 "$text" || die "$could_not_run" "cannot write to $arrivals"
}

# end_arrival NAME: writes the images to the disk, and then deletes the record. Exits if it cannot.
end_arrival() {
  local name=$1
  [[ -e $arrivals/$name && -e $present_arrivals/$name ]] || return 0
  flush_host
  delete_arrivals "$name"
}

# delete_arrivals NAME...: the file in /run goes last, because without it the arrival would count as cut off.
delete_arrivals() {
  { rm -f -- "${@/#/$arrivals/}" && sync -- "$arrivals" && rm -f -- "${@/#/$present_arrivals/}"; } ||
    die "$could_not_run" "cannot write to $arrivals"
}

# Writes the images of other scripts to the disk, because a new container may use one of them.
flush_arrivals() {
  local -a names
  if list_arrivals all names; then
    flush_host
  fi
}

# Removes what a power failure may have damaged, and ends the arrivals whose scripts were killed. Exits if it cannot.
# Starts no process unless there is an arrival.
settle_arrivals() {
  local name
  local -a names
  is_host_engine && list_arrivals all names || return 0
  if list_arrivals cut-off names; then
    (discard_arrivals) || exit "$could_not_run"
    forget_image_names
  fi

  list_arrivals all names || return 0
  for name in "${names[@]}"; do
    if is_abandoned "$name"; then
      end_arrival "$name"
    fi
  done
}

# is_abandoned NAME
is_abandoned() {
  local name=$1 owner=${1#*.}
  if [[ $owner == for-* ]]; then
    [[ -n $(find "$present_arrivals/$name" -mmin "+$max_remote_build_minutes" 2>/dev/null) ]]
  else
    [[ ! -d /proc/$owner ]]
  fi
}

# --- After a power failure ---

# Removes the images and layers that are newer than the arrivals that were cut off, and then their records. Holds a
# lock until the calling subshell exits.
discard_arrivals() {
  local lock
  local -a names
  { make_run_directory && exec {lock}>"${path_of[arrivals_lock]}" && flock "$lock"; } ||
    die "$could_not_run" "cannot lock ${path_of[arrivals_lock]}"
  list_arrivals cut-off names || return 0 # another script was first

  if [[ " ${names[*]}" == *' build.'* ]]; then
    log "image: clear the build cache, because the host went down during a build"
    docker_quiet builder prune --all --force || die "$could_not_run" "cannot clear the build cache"
  fi
  remove_damaged_images
  remove_damaged_layers ||
    die "$could_not_run" "cannot remove the layers that were arriving when the host went down (see the error above)"
  flush_host
  delete_arrivals "${names[@]}"
}

# Repeats until nothing more can be removed, because the legacy builder's images must go before their parents.
remove_damaged_images() {
  local has_removed=yes id
  local -a ids
  while [[ -n $has_removed ]]; do
    has_removed=''
    list_damaged_images ids || die_without_docker "cannot list the images"
    for id in "${ids[@]}"; do
      if remove_damaged_image "$id"; then
        has_removed=yes
      fi
    done
  done
}

# list_damaged_images ARRAY_NAME: leaves out an image that has a tag and was not built by herdc, because someone may
# have made it since the boot. herdc pulls by digest, which sets no tag. Docker may fail to inspect a damaged image.
list_damaged_images() {
  local -n damaged_ids=$1
  local listing built id tag
  listing=$(docker image ls --all --no-trunc --format '{{.ID}} {{.Tag}}') || return
  built=$(docker image ls --all --no-trunc --quiet --filter label=org.herdc.built-for) || return
  damaged_ids=()
  while read -r id tag; do
    if [[ -n $id && ($tag == '<none>' || $built == *"$id"*) ]] && may_be_damaged image "$id"; then
      damaged_ids+=("$id")
    fi
  done <<<"$listing"
}

# remove_damaged_image ID: fails if the image is gone already or in use, and exits on any other error. herdc creates a
# container only from an image that is on the disk, so an image with a container is intact or someone else's.
remove_damaged_image() {
  local id=$1 users error
  users=$(docker ps --all --quiet --filter "ancestor=$id") || die_without_docker "cannot list the containers"
  [[ -z $users ]] || return 1
  if error=$(docker image rm --force "$id" 2>&1 >/dev/null); then
    log "image: remove $id, because the host went down before it was on the disk"
    return 0
  elif [[ $error == *'No such image'* || $error == *'dependent child images'* ]]; then
    return 1
  fi
  die "$could_not_run" "cannot remove image $id, which a power failure may have damaged: $error"
}

remove_damaged_layers() {
  local directory
  local -a layers
  if uses_containerd_store; then
    release_leases
    return
  fi
  list_layers layers || return
  for directory in "${layers[@]}"; do
    if may_be_damaged layer "${directory##*/}"; then
      release_layer "$directory" || return
    fi
  done
}
