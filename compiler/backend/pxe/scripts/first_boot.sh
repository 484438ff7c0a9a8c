# shellcheck shell=bash
# Deploys a newly installed host. The script needs first_boot.jq next to it.
#
#   bash first_boot.sh fetch HOST GROUP URL...  Download the host's generated files; the installer runs this
#   bash first_boot.sh deploy HOST GROUP        Deploy those files; the installed system downloads none
#
# `deploy` runs the steps of `herdc deploy` that concern only this host and need no secret, through machines/deploy.sh.
# It never passes --force and never changes the members of an ensemble, so the gates decide whether a member may start.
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

query() { evaluate "$1" cluster.json; } # FILTER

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

# start KIND NAME IS_ENSEMBLE: starts a service or an agent. Prints the reason if it is not healthy afterwards.
start() {
  local -a operation=(update "$release" "$2" --wait=120)
  if [[ $3 == true ]]; then
    operation+=(--require-peers)
  fi
  if [[ $1 == agent ]]; then
    operation=(run "$release" "slaves/$2/provision.sh")
  elif ! call pull "$release" "$2" >/dev/null; then
    echo "its image is not available from a registry" && return
  fi
  call "${operation[@]}" >report || jq --raw-output --slurp 'add.waiting // "its script failed"' report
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
query 'steps(own)' | while read -r kind name is_ensemble blocker; do
  if [[ -z $blocker ]]; then
    blocker=$(start "$kind" "$name" "$is_ensemble")
  fi
  if [[ -n $blocker ]]; then
    echo "$name is incomplete: $blocker"
  fi
done
finish "first boot has finished; run \`herdc deploy --accept-new-host $host\`"
