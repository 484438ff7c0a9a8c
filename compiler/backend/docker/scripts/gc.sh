# shellcheck shell=bash
# --- Removing unused images ---

declare -A kept=() # reason for keeping an image, by ID
declare -A has_run=() # the images that a service on this host has run, by ID
neighbors=() # the record directories of the other deployments on this host

gc_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run]

Remove unused images that images/build.sh built for cluster $cluster from this host.

An image is kept if a running or stopped container uses it, if the generated directory refers to it, or if it is one of
the last three images of a service on this host. Images from other sources or of other deployments are never removed.

Options:
  --dry-run  Show what would be removed; --plan is an alias
  --help     Show this help and exit

Exit status: 0 success, 1 an image could not be removed, 2 could not run.
END
}

# Fills `kept`. Exits if a source cannot be read, because an incomplete list would cause images in use to be removed.
find_kept() {
  local row listed name key reference id tagged neighbor
  local -a ids containers
  for row in /var/lib/herd/owners/*/history; do
    [[ ! -e $row || $(<"$row") == *" $identity" ]] || neighbors+=("${row%/*}")
  done
  for row in /var/lib/herd/state/*.images; do
    [[ -e $row ]] || continue
    listed=$(cat -- "$row") || die "$could_not_run" "cannot read $row; run this script as root"
    read -r -d '' -a ids <<<"$listed" || true
    for id in "${ids[@]}"; do has_run[$id]=yes; done
    for id in "${ids[@]:0:3}"; do kept[$id]="needed for a rollback"; done
    for neighbor in "${neighbors[@]}"; do
      [[ -e $neighbor/services/$(basename -- "$row" .images) ]] || continue
      for id in "${ids[@]}"; do kept[$id]="belongs to ${neighbor##*/}"; done
    done
  done
  for row in "${images[@]}"; do
    read -r name reference <<<"$row"
    listed=''
    for key in "${!recorded[@]}"; do
      [[ ${key%@*} != "$name" ]] || listed+=" ${recorded[$key]%%,*}"
    done
    for id in $listed; do
      ! find_local_image "$id" || kept[$found_id]="in the current configuration"
    done
    tagged=$(id_of_image "$reference") || continue
    # The tag names a new build that is not recorded yet, or an old one if its successors were pulled by digest.
    [[ -n $listed && -n ${has_run[$tagged]-} ]] || kept[$tagged]="in the current configuration"
  done
  listed=$(docker ps --all --quiet --no-trunc) || die "$could_not_run" "failed to list containers"
  [[ -n $listed ]] || return 0
  mapfile -t containers <<<"$listed"
  listed=$(docker container inspect --format '{{.Image}}' "${containers[@]}") ||
    die "$could_not_run" "the list of containers changed during the scan; run this script again"
  for id in $listed; do kept[$id]="used by a container"; done
}

# own_name REPOSITORY TAG DIGEST ID: prints the name by which to remove an image. Fails for an image with a foreign tag
# or from a foreign repository, because images that are derived from ours inherit the label.
own_name() {
  if [[ $2 != '<none>' ]]; then
    [[ $2 =~ ^[0-9a-f]{32}(-[0-9a-f]{12})?(-arm64)?$ ]] && printf '%s' "$1:$2"
  elif [[ $1 != '<none>' ]]; then
    [[ "${images[*]/ docker.io\// }" == *" $1:"* ]] && printf '%s' "$1@$3"
  else
    printf '%s' "$4"
  fi
}

remove_images() {
  local -A seen=()
  local listed repository tag digest id name result=$converged
  listed=$(docker image ls --no-trunc --digests --filter "label=org.herdc.built-for=$cluster" \
    --format '{{.Repository}} {{.Tag}} {{.Digest}} {{.ID}}') || die "$could_not_run" "failed to list images"
  while read -r repository tag digest id; do
    name=$(own_name "$repository" "$tag" "$digest" "$id") || continue
    [[ -z ${seen[$name]-} ]] || continue
    seen[$name]=yes # a tag is listed once for each digest
    # All environments of a cluster use the same label, and one may have fetched an image that it has yet to start.
    [[ ${#neighbors[@]} == 0 || -n ${has_run[$id]-}${kept[$id]-} ]] || kept[$id]="may belong to another deployment"
    if [[ -n ${kept[$id]-} ]]; then
      print_line "$name: keep (${kept[$id]})"
      continue
    fi
    print_line "$name: remove"
    [[ -n $plan ]] || docker_quiet image rm "$name" || result=$failed
  done <<<"$listed"
  return "$result"
}

gc_main() {
  while (($# > 0)); do
    case $1 in
      --dry-run | --plan) plan=yes ;;
      --help | -h) gc_usage && return ;;
      *) die "$could_not_run" "unknown option $1; see --help" ;;
    esac
    shift
  done
  require_docker
  ((EUID == 0)) || die "$could_not_run" "run this script as root: it reads the rollback images of services from /var/lib/herd"
  find_kept
  remove_images
}
