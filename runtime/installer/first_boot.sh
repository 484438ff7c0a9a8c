# shellcheck shell=bash
# Deploys a newly installed host. The script needs first_boot.jq next to it.
#
#   bash first_boot.sh fetch HOST GROUP URL...  Download the host's generated files; the installer runs this
#   bash first_boot.sh deploy HOST GROUP        Deploy those files; the installed system downloads none
#
# `deploy` runs the steps of `herdc deploy` that concern only this host and need no secret, through machines/deploy.sh.
# It overrides no safeguard and never changes the members of an ensemble, so the gates decide whether one may start.
#
# Exit status: 0 if it has finished, or 1 if it should run again.
# shellcheck disable=SC2016 # jq expands these variables
set -euo pipefail
umask 022

readonly host=$2 group=$3 state=/var/lib/herd/first-boot waiting=3
readonly work=$state/files
functions=$(<"$(dirname -- "${BASH_SOURCE[0]}")/first_boot.jq")
token=$(tr -d - </proc/sys/kernel/random/uuid)
mkdir -p "$work" "$state/releases"
chmod 0700 "$state"
cd "$work"

die() { echo "first boot failed: $*" >&2 && exit 1; }

finish() { echo "$*" && touch "$state/done" && exit 0; }

call() { bash "$work/tree/machines/deploy.sh" "$deployment" "$identity" "$host" "$token" "$@" </dev/null; }

# evaluate FILTER [ARG...]: runs jq with the functions of first_boot.jq. `own` yields the resources of this host.
evaluate() {
  local own='def own: resources_of($host; $group);'
  jq --raw-output --arg host "$host" --arg group "$group" "$functions $own $1" "${@:2}"
}

query() { evaluate "$@" cluster.json; } # FILTER [ARG...]

get() { # URL FILE
  curl --silent --show-error --fail --location --connect-timeout 10 --max-time 300 --create-dirs --output "$2" "$1"
}

# fetch URL DIRECTORY: downloads and verifies the generated files that the jq function `files` has listed on the
# standard input. Prints their lines of SHA256SUMS.
fetch() {
  local url=$1 directory=$2 digest mode url_path path
  while read -r digest mode url_path path; do
    get "$url/$url_path" "$directory/$path" || return
    if [[ $(sha256sum <"$directory/$path") != "$digest  -" ]]; then
      echo "$path differs from the manifest" >&2
      return 1
    fi
    chmod "$mode" "$directory/$path" || return
    echo "$digest  $path"
  done
}

# download URL: fills the working directory, as machines/deploy.sh expects it.
download() {
  local url=$1 wanted
  rm -rf tree parts && mkdir tree parts && get "$url/herd.manifest.json" manifest.json || return

  evaluate 'files(startswith("ansible/cluster."))' manifest.json | fetch "$url" parts >/dev/null || return
  find parts -type f -exec cat {} + | evaluate merged --slurp >cluster.json || return
  if [[ $(query 'any(own; .kind == "setup")') != true ]]; then
    echo "the cluster has no group $group" >&2
    return 1
  fi

  wanted=$(query '[own.files[]]') || return
  evaluate 'files(is_below($wanted))' --argjson wanted "$wanted" manifest.json | fetch "$url" tree >tree/SHA256SUMS
}

# with_runtime MODULE CODE [ARG...]: runs CODE in another shell, because the runtime has its own `die` and `host`.
with_runtime() { bash -euo pipefail -c "source tree/runtime/import.sh; import $1; $2" "$0" "${@:3}"; }

# Prints the names of all services of the cluster, in start order.
start_order() {
  local -a dependencies
  mapfile -t dependencies < <(query dependencies)
  call order "${dependencies[@]}"
}

member() { evaluate "$2" <<<"$1"; } # RESOURCE FILTER

# has_running_peers RESOURCE: tests whether a replicated service runs on at least half of its hosts, so that there is
# data to copy, and new members cannot outvote those that have it.
has_running_peers() {
  local peer port running=0
  for peer in $(member "$1" '.hosts - [$host] | .[]'); do
    for port in $(member "$1" '.peer_ports[]'); do
      if with_runtime common/waiting 'accepts_connection 2 "$@"' "$peer" "$port"; then
        running=$((running + 1))
        break
      fi
    done
  done
  ((2 * running >= $(member "$1" '.hosts | length')))
}

# attempt OPERATION [ARG...]: prints the reason if the operation does not succeed.
attempt() { call "$@" >report || jq --raw-output --slurp 'add.waiting // "its script failed"' report; }

# start_service NAME RESOURCE: prints the reason if the service is not healthy afterwards.
start_service() {
  local name=$1 resource=$2
  local -a options=(--wait=120)
  if [[ $(member "$resource" .ensemble) == true ]]; then
    options+=(--require-peers)
  fi
  if [[ $(member "$resource" 'has("peer_ports")') == true ]] && ! has_running_peers "$resource"; then
    echo "too few of its other hosts respond, so it may have no data to copy"
  elif ! call pull "$release" "$name" >/dev/null; then
    echo "its image is not available from a registry"
  else
    attempt update "$release" "$name" "${options[@]}"
  fi
}

# start KIND NAME: starts a service or an agent if it belongs on this host, or prints why it is incomplete.
start() {
  local kind=$1 name=$2 resource blocker
  resource=$(query 'own | select(.kind == $kind and .name == $name)' --arg kind "$kind" --arg name "$name")
  [[ -n $resource ]] || return 0

  blocker=$(query 'blocker($resource)' --argjson resource "$resource")
  if [[ -z $blocker && $kind == agent ]]; then
    blocker=$(attempt run "$release" "slaves/$name/provision.sh" --join)
  elif [[ -z $blocker ]]; then
    blocker=$(start_service "$name" "$resource")
  fi
  if [[ -n $blocker ]]; then
    echo "$name is incomplete: $blocker"
  fi
}

if [[ $1 == fetch ]]; then
  for pause in 0 10 30; do
    sleep "$pause"
    for url in "${@:4}"; do
      if download "$url"; then exit; else echo "cannot use $url"; fi
    done
  done
  rm -rf "$work"
  die "no source has a valid generated directory"
fi

deployment=$(query .name) identity=$(query .identity) release=$(sha256sum tree/SHA256SUMS | cut -c 1-16)

mapfile -t claims < <(query 'own.claim // empty')
call identify "${claims[@]}" >report || die "$(jq --raw-output '.error // empty' report)"
owner=$(jq --null-input --compact-output --arg machine "$host" --arg pid $$ \
  '{user: "herd-first-boot", $machine, $pid, since: (now | strftime("%F %T UTC"))}')
call lock "$owner" '' || die "another deployment holds the lock"
trap 'call unlock || true' EXIT

# The files of a deployment may be newer than those of the source.
current=/var/lib/herd/tree/$deployment
if [[ -e $current && ! -e $state/releases/$(basename "$(readlink "$current")") ]]; then
  finish '`herdc deploy` has already deployed this host'
fi

touch "$state/releases/$release"
call deliver "$release" || die "the files were not installed"
call run "$release" "machines/$group/prepare.sh" >/dev/null || (($? == waiting)) || die "prepare.sh failed"
if [[ -e tree/machines/$group/encryption.conf ]]; then # the other hosts do not have its key yet
  finish "first boot has started no service; run \`herdc deploy --accept-new-host $host\`"
fi
services=$(start_order)
for name in $services; do
  start service "$name"
done
start agent "$group"
finish "first boot has finished; run \`herdc deploy --accept-new-host $host\`"
