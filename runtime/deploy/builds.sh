# shellcheck shell=bash
# What this host keeps for a machine that deploys without having built: the signed builds, and the images. herdc
# verifies both, so the operations that read them do not ask who owns the host.
#
# /var/lib/herd/owners/DEPLOYMENT/builds has one signed build on each line, the last one to be deployed at the end.
import common/files common/messages common/paths common/report deploy/session docker/client docker/images
import docker/arrivals docker/receive host/ownership host/records

readonly kept_builds=1000

# Adds the lines of the caller's file `builds`. Does nothing before this deployment owns the host.
store_builds() {
  local older lines
  [[ -s $work/builds ]] && owns || return 0
  older=$(print_files "${path_of[builds]}" | grep -vxFf "$work/builds") || true
  lines=$(printf '%s\n' ${older:+"$older"} "$(<"$work/builds")" | tail -n "$kept_builds")
  (update_record "${path_of[builds]}" "$lines")
}

# Prints the builds of all deployments, so that a take-over finds those of the former name.
print_signed_builds() {
  local -a files
  list_files files builds
  print_files /dev/null "${files[@]}" >&"$report_fd"
}

# find_images ID...: prints the IDs of the images that this host has.
find_images() {
  local id
  has_docker_client || return 0
  inspect_images "$@" || true # usually it has them all, and one call is enough
  for id in "$@"; do
    if find_local_image "$id" "$id"; then
      echo "$id" >&"$report_fd"
    fi
  done
}

# save_image ID: prints the compressed archive of an image. It is encoded, because the caller reads lines.
save_image() {
  local id=$1
  find_local_image "$id" "$id" || die "$failed" "this host does not have image $id"
  docker save "$REPLY" | gzip --fast | base64 --wrap=65536 >&"$report_fd"
}

# Enclose a build that the caller runs in this host's engine. The end writes its images to the disk. A caller that was
# killed has left its build open, and a reboot would then discard all newer images.
begin_build() {
  local file
  for file in "$present_arrivals"/build.for-*; do
    end_arrival "${file##*/}"
  done
  begin_arrival "build.for-$token"
}

end_build() { end_arrival "build.for-$token"; }
