# shellcheck shell=bash
# The first contact with a host, which may lack Python. Ansible's `script` module copies a single file, so herd_control
# appends a call of `arrive`, with machines/deploy.sh and the runtime as an archive on its standard input.
#
#   arrive INSTALL_PYTHON IS_OPTIONAL DEPLOYMENT IDENTITY HOST TOKEN [--take-over] CLAIM...
#
# Prints the report of `identify`, and these lines. The first two arguments are `yes` or `no`.
#
#   herd:blank                        IS_OPTIONAL, and nothing has ever been deployed to this host
#   herd:revision BASE64              the checkout of the last deployment
#   herd:deployed SERIAL HOST...      the hosts in the deployment record, which has that serial
#   herd:python missing|installed     it was missing
set -euo pipefail

arrive() {
  local install_python=$1 is_optional=$2 revision deployed
  local -a call
  if [[ $is_optional == yes && ! -d /var/lib/herd ]]; then
    echo herd:blank
    return 0
  fi

  work=$(mktemp -d /run/herd-ansible.XXXXXX)
  trap 'rm -rf -- "$work"' EXIT
  mkdir -- "$work/tree"
  base64 --decode | tar -xzm --no-same-owner -C "$work/tree"
  exec </dev/null

  call=(bash "$work/tree/machines/deploy.sh" "${@:3:4}")
  "${call[@]}" identify "${@:7}"
  revision=$("${call[@]}" revision "${@:7}" | base64 --wrap=0)
  echo "herd:revision $revision"
  deployed=$("${call[@]}" record "${@:7}" | awk 'NR == 1 || $2 == "secrets" { printf " %s", $1 }')
  echo "herd:deployed$deployed"

  if [[ -x /usr/bin/python3 ]]; then
    return 0
  elif [[ $install_python == no ]]; then
    echo 'herd:python missing'
    return 0
  fi
  # shellcheck source=/dev/null # the runtime is checked separately
  source "$work/tree/runtime/import.sh"
  import common/apt
  apt_get -q update
  apt_get -qy --no-install-recommends install python3
  echo 'herd:python installed'
}
