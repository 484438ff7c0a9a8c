# shellcheck shell=bash
# Installing the Mesos package.
import agent/log agent/values common/apt common/files common/messages common/paths mesos/differences mesos/values

# installed_version PACKAGE
installed_version() {
  local state version
  read -r state version < <(dpkg-query --show --showformat='${db:Status-Abbrev} ${Version}\n' "$1" 2>/dev/null) || true
  if [[ ${state-} == ?i* ]]; then
    printf '%s\n' "$version"
  fi
}

require_mesos() {
  local name
  for name in mesos-init-wrapper "$program" mesos-agent mesos-slave; do
    if PATH=$PATH:/usr/sbin:/usr/local/sbin command -v "$name" >/dev/null; then
      return 0
    fi
  done
  abort "$could_not_run" \
    "Mesos is not installed on this host; install it, or declare \`package { … }\` in \`slaves $pool\`"
}

# put_file PATH CONTENT: writes a file atomically. apt ignores the temporary name.
put_file() {
  if [[ -f $1 && $(cat "$1") == "$2" ]]; then
    return 0
  fi
  begin_change "update in place: $1" || return 0
  write_durably "$1" 0644 "$2"
}

same_bytes() { [[ -f $2 && $(sha256sum <"$1") == "$(sha256sum <"$2")" ]]; }

put_key() {
  if same_bytes "$tree/$package_key" "/$package_key"; then
    return 0
  fi
  begin_change "update in place: /$package_key" || return 0
  replace_file "/$package_key" 0644 cat "$tree/$package_key"
}

declare_source() {
  [[ -f $tree/$package_key ]] ||
    abort "$could_not_run" "$tree/$package_key is missing: the generated directory is incomplete"
  put_key
  put_file "/etc/apt/sources.list.d/herd-$program.list" "deb [signed-by=/$package_key] $package_source"
  # Priority 1001 allows a downgrade to the pinned version.
  put_file "/etc/apt/preferences.d/herd-$program" \
    "$(printf 'Package: %s\nPin: version %s\nPin-Priority: 1001' "$package_name" "$package_version")"
}

# Avoids a pipe: grep exits at the first match, and the writer's SIGPIPE would count as "not held".
is_held() { grep -qxF "$package_name" <<<"$(apt-mark showhold 2>/dev/null)"; }

hold_package() {
  if is_held || ! begin_change "update in place: hold the package $package_name"; then
    return 0
  fi
  apt_mark hold "$package_name" >/dev/null || true # verified on the next line
  is_held || abort "$failed" "failed to hold $package_name, so the next upgrade would replace it;" \
    "check the output of \`apt-mark hold $(quoted "$package_name")\` and $run_again. The flags were not changed"
  unheld=''
}

unheld='' # set if this run released a hold

unhold_package() {
  is_held || return 0
  unheld=yes
  apt_mark unhold "$package_name" >/dev/null || true
  ! is_held || abort "$failed" "failed to release the hold on $package_name, so its version cannot change;" \
    "check the output of \`apt-mark unhold $(quoted "$package_name")\` and $run_again. The flags were not changed"
}

# Restores the hold after a failed installation.
restore_hold() {
  [[ -n $unheld ]] || return 0
  apt_mark hold "$package_name" >/dev/null || log_error "$package_name is no longer held"
}

# The agent runs curl for MESOS_HTTP health checks and to fetch images, and needs a SASL mechanism to authenticate.
install_tools() {
  local name
  local -a missing=()
  for name in curl jq; do "$name" --version &>/dev/null || missing+=("$name"); done
  if [[ -n ${desired[credential]+x} && -z $(installed_version libsasl2-modules) ]]; then
    missing+=(libsasl2-modules)
  fi
  if ((${#missing[@]} == 0)) || ! begin_change "add: the package ${missing[*]}"; then
    return 0
  fi
  apt_get update
  apt_get install --yes --no-install-recommends ca-certificates "${missing[@]}"
}

# download_package FILE: downloads the package that herd.lock pins, and verifies its checksum.
download_package() {
  mkdir -p "${1%/*}"
  curl --fail --silent --show-error --location --retry 3 --output "$1" --url "$package_url" ||
    abort "$failed" "cannot download $package_url; if it was withdrawn," \
      "run \`herdc lock --refresh $(quoted "$package_name")\`"
  [[ $(sha256sum <"$1") != "$package_sha256  -" ]] || return 0
  rm -f "$1"
  abort "$failed" "$package_url does not match its checksum in herd.lock, so it was not installed"
}

# install_version INSTALLED_VERSION
install_version() {
  local target=$package_name=$package_version
  if [[ -n $package_url ]]; then
    target=/var/cache/herd/$package_name.deb && download_package "$target"
  fi
  local options=(--yes --no-install-recommends -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold)
  local problem=''
  if [[ -n $1 ]] && dpkg --compare-versions "$1" gt "$package_version"; then
    options+=(--allow-downgrades)
  fi
  unhold_package
  if ! { apt_get update && apt_get install "${options[@]}" "$target"; }; then
    problem='apt-get failed (see the error above)'
  elif [[ $(installed_version "$package_name") != "$package_version" ]]; then
    problem='apt-get succeeded without installing that version'
  fi
  [[ -n $problem ]] || return 0
  restore_hold
  abort "$failed" "$package_name $package_version is not installed: $problem. When \`apt-get install" \
    "$target\` succeeds on this host, $run_again. The flags were not changed"
}

require_pinned_package() {
  if [[ -n $package_name && -z $package_key$package_url ]]; then
    abort_without_pin
  fi
}

# Exits if this host needs the package, and runs a release of Debian that lacks its dependencies. A dry run exits too,
# so that a deployment stops before it changes any host.
require_release_of_package() {
  local release
  [[ -n $package_release ]] || return 0
  # shellcheck source=/dev/null
  release=$(source "$system_root/etc/os-release" && [[ ${ID-} == debian ]] && echo "${VERSION_CODENAME-}") || return 0
  [[ $release != "$package_release" && $(installed_version "$package_name") != "$package_version" ]] || return 0
  abort "$failed" "the package $package_name is for Debian $package_release, and cannot be installed on $release;" \
    "reinstall this host with $package_release, or set \`package\` in \`slaves $pool\`"
}

install_package() {
  local version verb=update
  if [[ -z $package_name ]]; then
    require_mesos
  fi
  install_tools
  [[ -n $package_name ]] || return 0
  if [[ -n $package_key ]]; then
    declare_source
  fi
  version=$(installed_version "$package_name")
  if [[ -z $version ]]; then
    verb=add
  fi
  if [[ $version != "$package_version" ]] && begin_change "$verb: the package $package_name $package_version"; then
    install_version "$version"
  fi
  hold_package
}
