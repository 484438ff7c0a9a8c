# shellcheck shell=bash
# The image of the service on this host.
import common/files common/messages common/paths common/report common/this_host docker/answers docker/client
import docker/fetch docker/images service/container/definition service/container/settings

image_id=''     # the engine's ID; the recorded one, or empty, if the image is missing
image_to_run='' # what Docker receives: `image`, unless that tag points to another image on this host
lacks_image=''  # `yes` if `look` has not found it

# find_service_image fetch|plan|look: sets the variables above. The first two exit if the image is unavailable: `fetch`
# makes it available, and `plan` logs how. `look` tolerates a missing image.
find_service_image() {
  local how=$1 tagged_id
  local -a wanted=("$image" "$recorded_id" "$recorded_digest" "$architecture")
  if [[ $how != look ]]; then
    require_recorded_builds
  fi
  if [[ $how == fetch ]]; then
    expect_images "$image" "$recorded_id"
    image_id_of "$image" || true
  fi

  case $how in
    fetch) fetch_image "${wanted[@]}" || exit "$could_not_run" ;;
    plan) plan_image "${wanted[@]}" || exit "$could_not_run" ;;
    look) find_local_image "${wanted[@]}" || REPLY='' lacks_image=yes ;;
  esac
  image_id=${REPLY:-$recorded_id}
  image_to_run=$image
  tagged_id=${image_named[$image]-} # only now, because fetching the image may have changed it
  [[ $how == fetch && -n $recorded_id && $tagged_id != "$image_id" ]] || return 0

  # The tag is only for the convenience of `docker ps`. Whoever has moved it must not choose what runs.
  if [[ -z $tagged_id ]] && tag_image "$image_id" "$image"; then
    return 0
  fi
  log "tag $image points to a different image on this host; using $image_id"
  image_to_run=$image_id
}

# Exits if only a tag identifies an image of the checkout. Builds of all versions of the code share that tag.
require_recorded_builds() {
  ((${#missing_builds[@]} > 0)) || return 0
  die "$could_not_run" "herd.lock records no build of image ${missing_builds[0]};" \
    "run \`herdc build --images\`, or \`herdc deploy\` if the project signs its builds"
}

# for_each_image COMMAND...: runs COMMAND REFERENCE ID DIGEST ARCHITECTURE for the images of the service and its gate.
# Fails if one of them fails.
for_each_image() {
  local status=0
  "$@" "$image" "$recorded_id" "$recorded_digest" "$architecture" || status=$?
  if [[ -n $gate_image && $gate_image != "$image" ]]; then
    "$@" "$gate_image" "$gate_id" "$gate_digest" "$architecture" || status=$?
  fi
  return "$status"
}

# Implements --pull.
pull_images() {
  require_recorded_builds
  for_each_image fetch_or_report || return "$could_not_run"
  find_service_image fetch # this tags it, so that the update finds it with one call
}

# fetch_or_report REFERENCE ID DIGEST ARCHITECTURE: the report makes `herdc deploy` send the image.
fetch_or_report() {
  if ! fetch_image "$@"; then
    report_string summary "${fetch_failure[registry]}"
    print_report image "$1"
    return 1
  fi
}

# Records the images that the service has run, newest first. images/gc.sh keeps the first three for rollbacks.
record_image() {
  local file=${path_of[images]/<service>/$service} id
  local -a earlier=() ids=("$image_id")
  if [[ -r $file ]]; then
    mapfile -t earlier <"$file"
  fi
  [[ ${earlier[0]-} != "$image_id" ]] || return 0
  for id in "${earlier[@]}"; do
    if [[ -n $id && $id != "$image_id" ]]; then
      ids+=("$id")
    fi
  done

  # Several builds can share a reference. A tag of its own protects this one from `docker image prune`.
  if [[ $image =~ :[0-9a-f]{32}$ ]]; then
    tag_image "$image_id" "$image-${image_id:7:12}" || true
  fi
  make_state_directory state && replace_file "$file" 0644 printf '%s\n' "${ids[@]}"
}

# Prints the UID that the container starts with: that of the service's `user`, else of the image's, else 0.
container_uid() {
  local user=${flag_value[user]-}
  if [[ -z $user ]]; then
    image_id_of "$image_id" || return
    user=${image_details[$REPLY.user]-}
  fi
  user=${user%%:*}
  case $user in
    '' | root) echo 0 ;;
    *[!0-9]*) uid_in_image "$user" ;;
    *) echo "$((10#$user))" ;;
  esac
}

# print_container_file CONTAINER PATH PATTERN: prints the lines of a file that match PATTERN. It may be a link or a
# device, so it is not unpacked: the lines of a file are also lines of its archive.
print_container_file() { container_lines 60 "$3" cp --follow-link "$1:$2" -; }

# print_image_file PATH PATTERN: does the same for the image, through a container that is never started. Prints nothing
# if the file is missing, and fails if that container cannot be created.
print_image_file() {
  local reader=$service.herd-passwd
  docker rm --volumes "$reader" &>/dev/null || true # left by an interrupted run
  docker_quiet create --pull=never --name="$reader" --network=none --entrypoint=/none "$image_id" || return 1
  print_container_file "$reader" "$1" "$2" || true
  docker_quiet rm --volumes "$reader" || true
}

# uid_in_image NAME: looks up a user in the image's /etc/passwd.
uid_in_image() {
  local user=$1 entries name uid
  entries=$(print_image_file /etc/passwd '[^:]+:[^:]*:[0-9]{1,10}(:.*)?') || true
  while IFS=: read -r name _ uid _; do
    if [[ $name == "$user" ]]; then
      echo "$uid"
      return 0
    fi
  done <<<"$entries"
  die "$could_not_run" "user $user is not in /etc/passwd of image $image; nothing was changed"
}
