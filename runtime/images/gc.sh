# shellcheck shell=bash
# images/gc.sh, which removes the unused images of a cluster from this host. It exits if it cannot read one of its
# sources, because an incomplete list would make it remove images that are in use.
import common/messages common/paths common/project docker/client docker/containers docker/images images/catalog

declare -gA reason_to_keep=() # by the ID of the image; a later reason replaces an earlier one
declare -gA has_run_here=()   # the images that a service on this host has run, by ID
neighbor_records=()           # the record directories of the other deployments on this host

# The results of list_built_images.
built_images=''          # a line "REPOSITORY TAG DIGEST ID" for each name of each image
declare -gA built_ids=() # the ID of each image, by itself and by NAME:TAG without the registry

gc_usage() {
  cat <<END
Usage: $script_name [--dry-run]

Remove unused images that images/build.sh built for cluster $cluster from this host.

An image is kept if a running or stopped container uses it, if the generated directory refers to it, or if it is one of
the last three images of a service on this host. Images from other sources or of other deployments are never removed.

Options:
  --dry-run  Show what would be removed
  --help     Show this help and exit

Exit status: 0 success, 1 an image could not be removed, 2 could not run.
END
}

# gc_main ARG...
gc_main() {
  local word is_dry_run=''
  load_project
  read_images
  for word in "$@"; do
    case $word in
      --dry-run) is_dry_run=yes ;;
      --help | -h) gc_usage && return ;;
      *) die "$could_not_run" "unknown option $word; see --help" ;;
    esac
  done
  require_docker_client
  ((EUID == 0)) ||
    die "$could_not_run" "run this script as root: it reads the rollback images of services from /var/lib/herd"

  list_built_images
  find_neighbors
  keep_images_of_services
  keep_configured_images
  keep_images_of_containers
  remove_unused_images "$is_dry_run"
}

# Lists the candidates before their users, so that an image which arrives in between is no candidate.
list_built_images() {
  local repository tag id
  built_images=$(exec timeout 60 docker image ls --no-trunc --digests --filter "label=org.herdc.built-for=$cluster" \
    --format '{{.Repository}} {{.Tag}} {{.Digest}} {{.ID}}' </dev/null) || die_without_docker "cannot list the images"
  while read -r repository tag _ id; do
    [[ -n $id ]] || continue
    built_ids[$id]=$id
    built_ids["${repository##*/}:$tag"]+=" $id" # several registries may have this name
  done <<<"$built_images"
}

find_neighbors() {
  local history
  local -a histories
  list_files histories history
  for history in "${histories[@]}"; do
    if [[ $(<"$history") != *" $identity" ]]; then
      neighbor_records+=("${history%/*}")
    fi
  done
}

# state/SERVICE.images lists the images that a service has run, the newest first.
keep_images_of_services() {
  local file name text id neighbor
  local -a ids files
  if [[ -r ${path_of[former_images]} ]]; then
    for id in $(<"${path_of[former_images]}"); do
      has_run_here[$id]=yes
    done
  fi
  list_files files images
  for file in "${files[@]}"; do
    { [[ -f $file && -r $file ]] && text=$(<"$file"); } || die "$could_not_run" "cannot read $file"
    read -r -d '' -a ids <<<"$text" || true # there is no delimiter to find
    for id in "${ids[@]}"; do
      has_run_here[$id]=yes
    done
    keep_images "needed for a rollback" "${ids[@]:0:3}"

    name=${file##*/}
    for neighbor in "${neighbor_records[@]}"; do
      if [[ -e $neighbor/services/${name%.images} ]]; then
        keep_images "belongs to ${neighbor##*/}" "${ids[@]}"
      fi
    done
  done
}

# Keeps the builds that herd.lock records, and those that it may be about to record.
keep_configured_images() {
  local key name id
  local -A is_recorded=()
  for key in "${!recorded[@]}"; do
    is_recorded[${key%@*}]=yes
    id=${recorded[$key]%%,*}
    if [[ -n ${built_ids[$id]-} ]]; then
      keep_images "in the current configuration" "$id"
    elif find_by_configuration "$id"; then
      keep_images "in the current configuration" "$REPLY"
    fi
  done

  for name in "${image_names[@]}"; do
    for id in ${built_ids[${reference_of[$name]##*/}]-}; do
      # The tag names a new build that is not recorded yet, or an old one if its successors were pulled by digest.
      if [[ -z ${is_recorded[$name]-} || -z ${has_run_here[$id]-} ]]; then
        keep_images "in the current configuration" "$id"
      fi
    done
  done
}

keep_images_of_containers() {
  local id
  list_containers || die "$could_not_run" "failed to list containers"
  inspect_containers "${container_ids[@]}" ||
    die "$could_not_run" "the list of containers changed during the scan; $run_again"
  for id in "${container_ids[@]}"; do
    keep_images "used by a container" "${container[$id.image]}"
  done
}

# keep_images REASON ID...
keep_images() {
  local reason=$1 id
  for id in "${@:2}"; do
    reason_to_keep[$id]=$reason
  done
}

# remove_unused_images IS_DRY_RUN: fails if an image could not be removed.
remove_unused_images() {
  local is_dry_run=$1 repository tag digest id name
  local -A is_seen=()
  local -a unused=()
  while read -r repository tag digest id; do
    removable_name "$repository" "$tag" "$digest" "$id" || continue
    name=$REPLY
    [[ -z ${is_seen[$name]-} ]] || continue # a tag is listed once for each digest
    is_seen[$name]=yes

    if [[ -n ${reason_to_keep[$id]-} ]]; then
      print_line "$name: keep (${reason_to_keep[$id]})"
    elif [[ ${#neighbor_records[@]} != 0 && -z ${has_run_here[$id]-} ]]; then
      # All environments of a cluster use the same label, and one may have fetched an image that it has yet to start.
      print_line "$name: keep (may belong to another deployment)"
    else
      print_line "$name: remove"
      unused+=("$name")
    fi
  done <<<"$built_images"

  [[ -z $is_dry_run && ${#unused[@]} != 0 ]] || return 0
  docker_quiet image rm "${unused[@]}" || return "$failed" # it continues after an error
}

# removable_name REPOSITORY TAG DIGEST ID: returns in REPLY the name by which to remove an image. Fails for an image
# with a foreign tag or from a foreign repository, because images that are derived from ours inherit the label.
removable_name() {
  local repository=$1 tag=$2 digest=$3 id=$4
  if [[ $tag != '<none>' ]]; then
    REPLY=$repository:$tag
    [[ $tag =~ ^[0-9a-f]{32}(-[0-9a-f]{12})?(-arm64)?$ ]]
  elif [[ $repository != '<none>' ]]; then
    REPLY=$repository@$digest
    [[ " ${reference_of[*]#docker.io/}" == *" $repository:"* ]] # Docker lists those names without `docker.io/`
  else
    REPLY=$id
  fi
}
