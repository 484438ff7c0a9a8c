#!/usr/bin/env bash
# Installs the missing Debian packages that herdc needs. Prints nothing on Debian 12 or 13 if none is missing.
#
#   tests/packages.sh build         Install the packages for building herdc
#   tests/packages.sh test          Install the packages for the default tier of tests
#   tests/packages.sh integration   Install the real consumers of herdc's output, for all other tests
#   tests/packages.sh boot          Install QEMU and its firmware, for the network boot tests
#   tests/packages.sh cross         Install the compiler and the emulator for arm64
#   tests/packages.sh docs          Install the tools that build and test the documentation site
#   tests/packages.sh lint          Install clang-tidy, shellcheck, flake8 and mypy
#   tests/packages.sh tidy          Install clang-tidy
#   tests/packages.sh coverage      Install gcovr
#   tests/packages.sh fuzz          Install Clang and libFuzzer
#   tests/packages.sh --list SET…   Print the package names
#
# Runs as root or through sudo. No service is started or enabled, because packages such as docker.io and docker-registry
# would otherwise leave daemons running. HERDC_NO_PACKAGES=1 turns the installation off.
#
# Other systems with apt get the packages that they have. "A|B" stands for the first of these packages that apt knows.
set -euo pipefail

# Prints "ID VERSION" of this system, such as "debian 13".
system() (
  # shellcheck source=/dev/null
  if [[ -r /etc/os-release ]]; then
    . /etc/os-release
  fi
  echo "${ID:-$(uname -s)} ${VERSION_ID-}"
)

is_tested_system() { [[ $(system) == debian\ 1[23] ]]; }

build_set=(
  g++ cmake ninja-build pkg-config
  libbz2-dev liblzma-dev                # libarchive needs them for archives in build contexts
  antlr4 libantlr4-runtime-dev uuid-dev # the parser generator, its C++ runtime, and a dependency of that
  libfmt-dev nlohmann-json3-dev libyaml-cpp-dev libboost-graph-dev libcli11-dev nettle-dev libmimalloc-dev
  libre2-dev libtomlplusplus-dev libutf8proc-dev
  libarchive-dev zlib1g-dev libzstd-dev # `herdc audit`
  python3 'libcatch2-dev|catch2'        # CMake always configures the tests
)

test_set=(
  git                     # `herdc plan` and `herdc build --check` on real repositories
  iproute2 openssh-client # `herdc init` looks for an address and creates keys
  python3-yaml            # reads generated inventories and Compose files
  bats jq                 # the unit tests of the runtime
  shfmt                   # the syntax trees for tests/lint/modules.py and tests/lint/style.py
)

integration_set=(
  clang-format-19 shellcheck ccache
  docker.io apparmor       # client and dockerd; apparmor_parser where the kernel has AppArmor
  skopeo docker-registry   # `herdc lock` is tested against a real registry
  buildah                  # the second builder of images/build.sh, and a source of handcrafted images
  debootstrap              # base images and virtual hosts
  haproxy socat jq openssl # the proxy, the tools in its image, and jq for marathon/launch.sh
  gnupg gpgv               # `herdc lock` verifies the signatures of Debian repositories
  lego pebble              # the ACME client in that image, and an ACME server
  postgresql wrk           # a TCP client and server behind the proxy, and its benchmark
  iptables procps util-linux hostname
  zstd faketime              # for the tests of `herdc audit`: compressed layers, and a rebuild on another day
  rsync attr acl libcap2-bin # moving volumes between light hosts, and the attributes that must survive
  strace ca-certificates curl
  wireguard-tools wireguard-go tcpdump             # `encryption` on light hosts, and a capture between them
  graphviz                                         # `herdc graph --format dot`
  neovim python3-pygments                          # consumers of `herdc lsp` and of editors/
  fish zsh mandoc                                  # consumers of `herdc completion` and `herdc man`
  dpkg-dev file                                    # CPack needs them for the dependencies of the package
  python3-pytest python3-pytest-xdist              # the tests of the proxy and of marathon/launch.sh
  python3-grpcio                                   # a gRPC client and server for the proxy
  python3-jsonschema                               # validates Marathon apps and SARIF
  python3-ruamel.yaml                              # a YAML 1.2 parser for the test of the YAML printer
  pre-commit                                       # the hooks of .pre-commit-hooks.yaml
  ansible-core ansible-lint                        # the generated playbook, and vault files
  prometheus prometheus-alertmanager               # the rules of the alerts, and their messages
  bind9 bind9-utils bind9-dnsutils                 # the consumers of dns/, and dig
  kea-dhcp4-server udhcpc                          # the consumer of dhcp/, and a DHCP client
  nginx-light                                      # serves dns/, dhcp/ and pxe/ from git
  containerd containernetworking-plugins conntrack # a Kubernetes node; tests/harness/conda.sh installs the rest
  busybox-static                                   # small images for Nomad and Kubernetes
  original-awk                                     # the awk of macOS, for the rule of the ledger
  fdisk e2fsprogs dosfstools                       # disk images for the installer's decision about disks
)

# Virtual machines that boot from the network. They are large, so only the tests that need them install them.
boot_set=(qemu-system-x86 qemu-utils ovmf ipxe ipxe-qemu tftpd-hpa)

if [[ $(system) != 'debian 12' ]]; then
  integration_set+=(docker-cli docker-buildx promtool)
fi

# Units that installing these packages would enable.
units=(
  haproxy.service postgresql.service docker.service docker.socket containerd.service docker-registry.service
  named.service named-resolvconf.service kea-dhcp4-server.service nginx.service prometheus.service
  prometheus-alertmanager.service
)

fail() {
  printf 'packages: %s\n' "$*" >&2
  exit 2
}

set_names='build, test, integration, boot, cross, docs, lint, tidy, coverage or fuzz'

wanted() {
  local set
  for set in "$@"; do
    case $set in
      build) printf '%s\n' "${build_set[@]}" ;;
      boot) printf '%s\n' "${boot_set[@]}" ;;
      cross) printf '%s\n' g++-aarch64-linux-gnu qemu-user-static ;;
      coverage) printf '%s\n' gcovr ;;
      docs) printf '%s\n' mkdocs mkdocs-material nodejs ;;       # Node.js runs the site's search in its test
      fuzz) printf '%s\n' clang-22 libclang-rt-22-dev llvm-22 ;; # llvm-22 has the symbolizer for stack traces
      lint) printf '%s\n' clang-tidy-22 shellcheck flake8 mypy ;;
      tidy) printf '%s\n' clang-tidy-22 ;;
      integration) printf '%s\n' "${integration_set[@]}" ;;
      test) printf '%s\n' "${test_set[@]}" ;;
      *) fail "unknown package set '$set'; expected $set_names" ;;
    esac
  done
}

installed() {
  local name
  for name in ${1//|/ }; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$name" 2>/dev/null) != installed ]] || return 0
  done
  return 1
}

# Prints the first package of "A|B" that apt knows. Fails if there is none.
print_available() {
  local name
  for name in ${1//|/ }; do
    if [[ -n $(apt-cache show "$name" 2>/dev/null) ]]; then
      echo "$name"
      return
    fi
  done
  return 1
}

as_root() {
  if ((EUID == 0)); then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    fail "root is needed to install packages: run this as root, or install sudo"
  fi
}

policy=/usr/sbin/policy-rc.d
saved_policy=$policy.before-herdc
policy_is_ours=false

# invoke-rc.d and deb-systemd-invoke run this file before they start a service. Status 101 forbids the start.
forbid_services() {
  trap restore_services EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  if [[ -e $policy && ! -e $saved_policy ]]; then as_root mv "$policy" "$saved_policy"; fi
  policy_is_ours=true
  printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null
  as_root chmod 0755 "$policy"
}

restore_services() {
  $policy_is_ours || return 0
  as_root rm -f "$policy"
  if [[ -e $saved_policy ]]; then as_root mv "$saved_policy" "$policy"; fi
  policy_is_ours=false
}

main() {
  if [[ ${1-} == --list ]]; then
    shift
    wanted "$@"
    return
  fi
  (($# > 0)) || fail "a package set is required: $set_names"
  local list name
  local -a missing=()
  list=$(wanted "$@")
  [[ -z ${HERDC_NO_PACKAGES-} ]] || return 0
  if ! command -v apt-get >/dev/null || ! command -v dpkg-query >/dev/null; then
    fail "$(system) has no apt. Get the tools and libraries from conda-forge, and run the command again:
  micromamba create --file cmake/environment.yml && micromamba activate herdc
Or install them yourself, and set HERDC_NO_PACKAGES=1. See docs/how-to/install.md."
  fi
  # Every command starts with the set `build`, so it prints this once.
  if ! is_tested_system && [[ " $* " == *' build '* ]]; then
    printf 'packages: %s is untested; continuing. herdc is tested on Debian 12 and 13.\n' "$(system)" >&2
  fi
  for name in $list; do
    installed "$name" || missing+=("$name")
  done
  ((${#missing[@]})) || return 0

  local available
  local -a chosen=()
  printf 'packages: %d are missing; updating the package lists\n' "${#missing[@]}"
  apt_get update
  for name in "${missing[@]}"; do
    if available=$(print_available "$name"); then
      chosen+=("$available")
    elif is_tested_system; then
      fail "apt has no package $name"
    else
      printf 'packages: apt has no package %s; continuing without it\n' "$name" >&2
    fi
  done
  ((${#chosen[@]})) || return 0

  printf 'packages: installing %d: %s\n' "${#chosen[@]}" "${chosen[*]}"
  local -a fresh_units=()
  for name in "${units[@]}"; do
    installed_unit "$name" || fresh_units+=("$name")
  done
  # Recommended packages would pull in a mail server on a minimal system.
  apt_get install -y --no-install-recommends "${chosen[@]}"
  # deb-systemd-helper works without a running systemd, but only if it appears to be called by a maintainer script.
  if ((${#fresh_units[@]})) && command -v deb-systemd-helper >/dev/null; then
    as_root env DPKG_MAINTSCRIPT_PACKAGE=herdc deb-systemd-helper disable "${fresh_units[@]}" >/dev/null 2>&1 || true
  fi
}

installed_unit() { [[ -e /lib/systemd/system/$1 || -e /usr/lib/systemd/system/$1 ]]; }

# Services may start again between two attempts, because the other program that installs packages needs that.
try_apt_get() {
  local status=0
  forbid_services
  as_root env DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get -q "$@" || status=$?
  restore_services
  return "$status"
}

# Runs apt-get as root, and prints the end of its output only if it fails. Waits while another program has a lock, as
# after a boot; apt's own DPkg::Lock::Timeout does not cover `apt-get update`.
apt_get() {
  local log minutes=15 start=$SECONDS is_waiting=false
  as_root true # reports a missing sudo before the output is redirected
  log=$(mktemp "${TMPDIR:-/tmp}/herdc-packages.XXXXXX")
  until try_apt_get "$@" >"$log" 2>&1; do
    if ((SECONDS - start > minutes * 60)) || ! grep -qE 'Could not get lock|locked by .*process' "$log"; then
      tail -n 30 "$log" >&2
      fail "apt-get failed; the full log is in $log"
    fi
    $is_waiting || printf 'packages: waiting for another package manager, for up to %d minutes\n' "$minutes"
    is_waiting=true
    sleep 5
  done
  rm -f "$log"
}

main "$@"
