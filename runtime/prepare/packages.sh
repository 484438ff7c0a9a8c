# shellcheck shell=bash
# Querying and installing Debian packages.
import common/apt

readonly docker_packages=(docker.io docker-cli containerd runc) # Docker's own docker-ce is left as it is
readonly clock_packages=(chrony ntp ntpsec openntpd systemd-timesyncd)

declare -gA package_status=() # dpkg's abbreviated status of each of them, such as `hi` for held and installed

# Fills `package_status` with one query, because each one reads dpkg's whole database.
read_packages() {
  # shellcheck disable=SC2016 # these are fields of dpkg-query
  local format='${Package} ${db:Status-Abbrev}\n' package status
  while read -r package status; do
    package_status[$package]=$status
  done < <(dpkg-query --show --showformat="$format" "${docker_packages[@]}" "${clock_packages[@]}" 2>/dev/null)
}

# is_installed PACKAGE
is_installed() { [[ ${package_status[$1]-} == ?i* ]]; }

# is_half_installed PACKAGE: tests whether an installation was interrupted.
is_half_installed() { [[ ${package_status[$1]-} == ?[HUFWt]* ]]; }

# is_held PACKAGE
is_held() { [[ ${package_status[$1]-} == h* ]]; }

# install_package NAME [OPTIONAL...]: installs a package, and those of the OPTIONAL ones that apt has.
install_package() {
  local optional
  local -a packages=("$1")
  apt_get update || return
  for optional in "${@:2}"; do
    if [[ $(apt-cache show "$optional" 2>/dev/null) == *'Package: '* ]]; then
      packages+=("$optional")
    fi
  done
  apt_get install --yes --no-install-recommends "${packages[@]}"
}
