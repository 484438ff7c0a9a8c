# shellcheck shell=bash
# Releases: the versions of the generated files on this host. A release is named after its checksums. Each service has
# a link to the release that last deployed it, so that a reboot starts that version. common/layout.txt lists the files.
import common/files common/messages common/paths deploy/session host/ownership common/flush
import docker/client host/space

readonly short_of_space_percent=75

releases='' # the directory that has them
current=''  # the link to the current release

locate_releases() {
  releases=${path_of[releases]}
  current=${path_of[tree]}
}

# is_intact DIRECTORY: tests whether a directory has exactly the files that the caller has sent.
is_intact() {
  local directory=$1
  [[ -f $directory/SHA256SUMS && $(<"$directory/SHA256SUMS") == "$(<"$work/tree/SHA256SUMS")" ]] &&
    (cd "$directory" && exec sha256sum --status --check SHA256SUMS 2>/dev/null)
}

# Tests whether the images that failed deployments have left should go before new ones arrive, and not only afterwards.
is_short_of_space() {
  docker_setting DockerRootDir && measure_space "$REPLY" || return 0
  is_used_to "$short_of_space_percent" bytes || is_used_to "$short_of_space_percent" inodes
}

# deliver RELEASE SERVICE...: installs the release and makes it current. The SERVICEs already match it.
deliver() {
  local release=$releases/$1 name
  local -a links=() # pairs of a target and its link
  admit "${@:2}"
  if [[ -e $current && -f $work/tree/images/gc.sh ]] && is_short_of_space; then
    bash "$work/tree/images/gc.sh" >&2 9>&- || true # first, so that a deployment can repair a host whose disk is full
  fi
  claim
  protect_releases
  mkdir -p -- "${path_of[deployed]%/*}" "${path_of[former_release]%/*}" "${current%/*}"
  if ! is_intact "$release"; then
    install_release "$release"
  fi

  if [[ ! $current -ef $release ]]; then
    if [[ -e $current ]]; then
      links+=("$(readlink -- "$current")" "${path_of[previous_release]}")
    fi
    links+=("$release" "$current")
  fi
  for name in "${@:2}"; do
    links+=("$release" "${path_of[deployed]/<service>/$name}")
  done
  replace_link "${links[@]}"
  flush_host_files
  remove_unused_releases
}

# Closes the directories that can hold private configuration files or locks. The group `docker` has the rights of root
# anyway, and may run the scripts with --status. Containers do not pass through these directories to reach their mounts.
protect_releases() {
  local -a closed=("${releases%/*}" "${path_of[storage]%/*}" "$run_root")
  if [[ -d ${path_of[first_boot]} ]]; then
    closed+=("${path_of[first_boot]}")
  fi
  { mkdir -p -- "${closed[@]}" && chmod 0750 -- "${closed[@]}"; } || die "$failed" "cannot protect ${closed[*]}"
  chown -- :docker "${closed[@]}" 2>/dev/null || true # a new host gets that group after its first release
}

# install_release DIRECTORY
install_release() {
  rm -rf -- "${path_of[new_release]}"
  cp -a -- "$work/tree" "${path_of[new_release]}"
  is_intact "${path_of[new_release]}" || die "$failed" "the delivered files do not match the manifest"
  sync --file-system "${path_of[new_release]}"
  rm -rf -- "$1"
  mv -T -- "${path_of[new_release]}" "$1"
}

remove_unused_releases() {
  local release used
  used=$(find "$current" "$releases" -maxdepth 2 -type l -printf '%l\n')
  for release in "$releases"/*; do
    if [[ ${release##*/} =~ ^[0-9a-f]{16}$ && $used != *"$release"* ]]; then
      rm -rf -- "$release"
    fi
  done
}
