# shellcheck shell=bash
# Deploys a newly installed host.
#
#   bash first_boot.sh fetch HOST GROUP URL...  Download the host's part of the generated directory; the installer runs this
#   bash first_boot.sh deploy HOST GROUP        Deploy those files; the installed system downloads none
#
# `deploy` runs the steps of `herdc deploy` that concern only this host and need no secret, through machines/deploy.sh. It
# never passes --force and never changes the members of an ensemble, so the gates decide whether a member may start.
#
# Exit status: 0 if it has finished, or 1 if it should run again.
# shellcheck disable=SC2016 # jq expands these variables
set -euo pipefail
umask 022

readonly host=$2 group=$3 state=/var/lib/herd/first-boot waiting=3
readonly work=$state/files
token=$(tr -d - </proc/sys/kernel/random/uuid)
mkdir -p "$work" "$state/releases"
cd "$work"

die() { echo "first boot failed: $*" >&2 && exit 1; }

finish() { echo "$*" && touch "$state/done" && exit 0; }

call() { bash "$work/deploy.sh" "$deployment" "$identity" "$host" "$token" "$@" </dev/null; }

# query FILTER: evaluates a jq filter on cluster.json. `own` yields the resources of this host.
query() {
  jq --raw-output --arg host "$host" --arg group "$group" --slurpfile manifest manifest.json \
    'def own: .resources[] | select(.group == $group or any(.hosts[]; . == $host)); '"$1" cluster.json
}

# The file of a Boolean flag of a Mesos agent starts with `?`.
get() { # PATH FILE
  curl --silent --show-error --fail --location --connect-timeout 10 --max-time 300 --create-dirs --output "$2" \
    "$url/$(jq --null-input --raw-output --arg path "$1" '$path | split("/") | map(@uri) | join("/")')"
}

# fetch PATH FILE: downloads and verifies a generated file, and prints its line of SHA256SUMS.
fetch() {
  local digest mode
  read -r digest mode < <(jq --raw-output --arg path "$1" '.files | add[$path] | "\(.sha256) \(.mode)"' manifest.json)
  get "$1" "$2" || return
  [[ $(sha256sum <"$2") == "$digest  -" ]] || { echo "$1 differs from the manifest" >&2 && return 1; }
  chmod "$mode" "$2" && echo "$digest  $1"
}

# Fills the working directory from $url, as deploy.sh expects it.
download() {
  local path
  rm -rf tree && mkdir tree && get herd.manifest.json manifest.json || return
  fetch machines/deploy.sh deploy.sh >/dev/null || return
  jq --raw-output '.files | add | keys[] | select(startswith("ansible/cluster."))' manifest.json |
    while read -r path; do fetch "$path" part.json >/dev/null && cat part.json || exit; done |
    jq --slurp 'def ordered: map(.resources[0].name) as $waiting | map(select(.after - $waiting == .after)) as $ready
        | if $ready == [] then . else ($ready | sort_by(.resources[0].name)) + (. - $ready | ordered) end;
      (map(select(.after)) | ordered) + map(select(.name)) | {name: last.name, identity: last.identity, resources: map(.resources[])}' >cluster.json || return
  [[ $(query 'any(own; .kind == "setup")') == true ]] || { echo "the cluster has no group $group" >&2 && return 1; }
  query '[own.files[] + "/"] as $wanted | $manifest[0].files | add | keys[] | select([. + "/" | startswith($wanted[])] | any)' |
    while read -r path; do fetch "$path" "tree/$path" || exit; done >tree/SHA256SUMS
}

# Prints "KIND NAME IS_ENSEMBLE OBSTACLE" for each service and agent pool, in start order.
list_steps() {
  query '[.resources[].before[]?] as $after_job | [own | select(.kind == "secrets").secrets[]] as $agent_secrets
    | own | select(.claim) | "\(.kind) \(.name) \(.ensemble) " +
      if .unpinned then "herd.lock does not pin \(.unpinned)"
      elif .secrets != [] then "it needs a secret"
      elif .kind == "agent" and $agent_secrets != [] then "the agent or one of its apps needs a secret"
      elif .keeps_data then "its data may need to be restored first"
      elif .job == "once" then "only a deployment runs this job"
      elif IN(.name; $after_job[]) then "it waits for a job"
      else "" end'
}

# start KIND NAME IS_ENSEMBLE: starts a service or an agent. Prints the reason if it is not healthy afterwards.
start() {
  local -a operation=(update "$release" "$2" --wait=120)
  [[ $3 != true ]] || operation+=(--require-peers)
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
      if download; then exit; else echo "cannot use $url"; fi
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
[[ ! -e $current || -e $state/releases/$(basename "$(readlink "$current")") ]] || finish '`herdc deploy` has already deployed this host'

touch "$state/releases/$release"
call deliver "$release" || die "the files were not installed"
call run "$release" "machines/$group/prepare.sh" >/dev/null || (($? == waiting)) || die "prepare.sh failed"
list_steps | while read -r kind name is_ensemble obstacle; do
  [[ -n $obstacle ]] || obstacle=$(start "$kind" "$name" "$is_ensemble")
  [[ -z $obstacle ]] || echo "$name is incomplete: $obstacle"
done
finish "first boot has finished; run \`herdc deploy --accept-new-host $host\`"
