# shellcheck shell=bash
# The versions of the configuration.
#
# A version consists of $store/N/$program and $store/N/zk. /etc/$program and /etc/mesos/zk link to it through
# $store/current, so a single rename switches all files. No temporary file is written to the init wrapper's directory,
# because the wrapper treats every file there as a flag.
#
# ClusterD's wrapper lists /etc/mesos-agent with `find`, which follows no symlinks, so that directory is a copy instead.
import agent/log agent/values common/files mesos/differences

# replace_link_in DIRECTORY NAME TARGET: like replace_link, but with a hidden temporary name, for directories that the
# init wrapper or dpkg read.
replace_link_in() {
  ln -sfn "$3" "$1/.$2.herd-new"
  rename_entry "$1/.$2.herd-new" "$1/$2"
}

# Starts a version in $store/new. It receives a number only when it is complete.
begin_version() {
  rm -rf "$store/new"
  mkdir -p "$store/new/$program"
}

# Numbers the new version and makes it current.
finish_version() {
  local number=1
  while [[ -e $store/$number ]]; do number=$((number + 1)); done
  sync -f "$store/new" 2>/dev/null || sync
  mv -T "$store/new" "$store/$number"
  replace_link "$number" "$store/current"
}

# Writes `desired` as a new version.
write_version() {
  local name
  begin_version
  for name in "${!desired[@]}"; do
    case $name in
      zk-address) printf '%s\n' "${desired[$name]}" >"$store/new/zk" ;;
      package-version) ;;
      '?'*) : >"$store/new/$program/$name" ;;
      *) printf '%s\n' "${desired[$name]}" >"$store/new/$program/$name" ;;
    esac
  done
  chmod -R u=rwX,go=rX "$store/new"
  finish_version
}

# Saves an unmanaged configuration as a version, so that it can be restored. /etc/$program may be a symlink.
adopt() {
  if [[ -d /etc/$program ]] && ! has_current_flags; then
    begin_version
    cp -a "/etc/$program/." "$store/new/$program/"
    if [[ -f /etc/mesos/zk ]]; then
      cp /etc/mesos/zk "$store/new/zk"
    fi
    finish_version
  fi
}

# Fails if a directory is in the way of a symlink.
check_link_paths() {
  if [[ -d /etc/mesos/zk && ! -L /etc/mesos/zk ]]; then
    manual_step "move the directory /etc/mesos/zk away:" \
      "that path is needed for the file with the address of the masters"
    return 1
  fi
}

# Makes /etc/$program and /etc/mesos/zk the current version. A directory cannot be replaced atomically, so
# /etc/$program is briefly missing if it is one. The agent does not start without its flags.
link() {
  local new=/etc/.$program.herd-new
  mkdir -p /etc/mesos
  if ! has_current_flags; then
    rm -rf "$new" "$store/original"
    if [[ $program == mesos-agent ]]; then
      cp -a "$store/current/$program" "$new"
      sync -f "$new"
    else
      ln -s "$store/current/$program" "$new"
    fi
    if [[ -e /etc/$program && ! (-L /etc/$program && -L $new) ]]; then
      mv -T "/etc/$program" "$store/original"
    fi
    rename_entry "$new" "/etc/$program"
  fi
  if [[ $(readlink /etc/mesos/zk) != "$store/current/zk" ]]; then
    replace_link_in /etc/mesos zk "$store/current/zk"
  fi
}

# Deletes all versions except the current and the previous one.
remove_old_versions() {
  local entry name kept
  kept=" $(readlink "$store/current") $(readlink "$store/previous" || true) " # there may be no previous version
  remove_path "$store/original"
  for entry in "$store"/*; do
    name=${entry##*/}
    if [[ $name =~ ^[0-9]+$ && $kept != *" $name "* ]]; then
      remove_path "$entry"
    fi
  done
}

# Removes a path. If that fails, for example because of a mount or a file attribute, the next run tries again.
remove_path() {
  [[ -e $1 || -L $1 ]] || return 0
  rm -rf "$1" || manual_step "remove $1, which is no longer needed but could not be deleted"
}
