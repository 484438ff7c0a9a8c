#!/bin/bash
# Entry point of servers that pull their configuration. Runs a daemon on one folder of the generated directory, and
# validates, swaps and reloads that folder when it changes.
#
#   herd-pull [run [FOLDER HOOK]]  Run until stopped
#   herd-pull check                Validate the delivered files, without the daemon
#   herd-pull verify               Wait until the running process has handled the delivered files
#   herd-pull health               Run the hook's health check
#   herd-pull status               Print the reason and fail if the last pull has left the server out of date
#
#   PULL_FOLDER     The folder of the generated directory, such as `dns`
#   PULL_HOOK       The server's own script; see below
#   PULL_URLS       Mirrors of the generated directory, separated by spaces; optional
#   PULL_SIGNERS    Public SSH keys, one per line. If set, a version is accepted only from a commit that one of them
#                   signed.
#   PULL_DIRECTORY  The path of the generated directory in that commit
#   PULL_INTERVAL   Seconds between pulls (default: 10)
#   PULL_DELIVERED  The delivered copy of the folder (default: /etc/herd/delivered)
#   PULL_STATE      The volume (default: /var/lib/herd)
#
# The delivered copy is applied at startup and on SIGHUP, unless PULL_URLS is set and a pull has ever succeeded.
#
# The hook receives PULL_DELIVERED and PULL_STATE, and has these commands:
#
#   prepare DIR  Adapt a writable copy of the folder to this host and validate it. A nonzero status rejects it, and the
#                output is logged as the reason. DIR is never renamed. It also runs at every start, and in `check`,
#                which has only the image's variables. The active version, if any, is $PULL_STATE/current.
#   serve        Execute the daemon in the foreground on $PULL_STATE/current.
#   reload       Make the daemon load $PULL_STATE/current. A nonzero status restores and reloads the previous version.
#   health       Exit with status 0 if the daemon responds.
#
# Apart from `current`, this script uses only `pull/` in the volume:
#
#   versions/ID/original/  The folder as it was pulled or delivered; `sums` next to it lists its checksums
#   versions/ID/prepared/  The copy that the hook prepared, and the target of `current`
#   versions/ID/revision   "POSITION COMMIT", if the version was pulled
#   good                   Link to the last version that the daemon loaded
#   authenticated          The last commit whose signature was verified; the next one must descend from it
#   cache/                 The files of the last download
#   served                 The revision of each response of the last download
#   problem                Why the server is out of date, for `status`; empty if it is not
#   handled                The digest of the delivered files and the result, for `verify`
set -euo pipefail
export LC_ALL=C
umask 022

export PULL_DELIVERED=${PULL_DELIVERED:-/etc/herd/delivered} PULL_STATE=${PULL_STATE:-/var/lib/herd}
readonly store=$PULL_STATE/pull interval=${PULL_INTERVAL:-10}
readonly folder=${2:-${PULL_FOLDER-}} hook=${3:-${PULL_HOOK-}}
read -r -a urls <<<"${PULL_URLS-}"
# A rejected version is validated again after this time, because the cause may be temporary, such as a full disk.
readonly retry_seconds=300
readonly max_pack_bytes=268435456

log() { printf 'herd-pull: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

# report TOPIC MESSAGE: logs a message unless it repeats the previous one of its topic. An empty message resets the
# topic.
declare -A reported=()
report() {
  if [[ -n $2 && ${reported[$1]-} != "$2" ]]; then
    log "$2"
  fi
  reported[$1]=$2
}

# --- Versions ---

# checksums DIR: prints the output of sha256sum for all files below DIR, sorted by path.
checksums() { (cd "$1" && find . -type f -printf '%P\0' | sort -z | xargs -0r sha256sum --); }

copy_writable() { cp -rT --no-preserve=mode -- "$1" "$2"; }

# set_link TARGET LINK: replaces a symbolic link atomically.
set_link() { ln -sfn -- "$1" "$2.new" && mv -T -- "$2.new" "$2"; }

good_revision() { cat "$store/good/revision" 2>/dev/null || true; }

# equals_good DIR: tests whether DIR has exactly the original files of the last good version.
equals_good() { [[ $(checksums "$1") == "$(<"$store/good/sums")" ]]; }

is_pulled() { ((${#urls[@]} > 0)) && [[ -s $store/good/revision ]]; }

remove_unused_versions() {
  local version
  for version in "$store"/versions/*; do
    if [[ ! $version -ef $store/good && ! $version/prepared -ef $PULL_STATE/current ]]; then
      rm -rf -- "$version"
    fi
  done
}

daemon=''
reason=''

# activate DIR REVISION: validates a copy of DIR and makes the daemon use it. On failure, sets `reason` and leaves the
# previous version active. Files that the daemon already serves are not reloaded.
activate() {
  local version status=0
  if [[ -n $daemon ]] && equals_good "$1"; then
    printf '%s' "$2" >"$store/revision.new" && mv -T "$store/revision.new" "$store/good/revision"
    return
  fi
  version=$(mktemp -d "$store/versions/XXXXXXXX") || return 1
  # A file instead of a pipe, which a process that the hook starts could keep open.
  switch_to "$version" "$1" "$2" >"$store/output" 2>&1 </dev/null || status=1
  reason=$(sed "s|$version/prepared|$folder|g; s/^/  | /" "$store/output" | tail -n 20)
  remove_unused_versions
  return "$status"
}

switch_to() { # VERSION DIR REVISION
  chmod 0755 "$1" && copy_writable "$2" "$1/original" && copy_writable "$1/original" "$1/prepared" &&
    checksums "$1/original" >"$1/sums" && printf '%s' "$3" >"$1/revision" &&
    "$hook" prepare "$1/prepared" &&
    set_link "pull/versions/${1##*/}/prepared" "$PULL_STATE/current" || return 1
  if [[ -n $daemon ]] && ! "$hook" reload; then
    echo "the reload failed; restoring the previous version"
    set_link "pull/$(readlink "$store/good")/prepared" "$PULL_STATE/current" && "$hook" reload
    return 1
  fi
  set_link "versions/${1##*/}" "$store/good"
}

# --- The delivered copy ---

delivered_digest() { checksums "$PULL_DELIVERED" | sha256sum | cut -d ' ' -f 1; }

# record DIGEST RESULT [DETAILS]: saves the outcome for `verify`.
record() {
  printf '%s %s\n%s\n' "$1" "$2" "${3-}" >"$store/handled.new" && mv -T "$store/handled.new" "$store/handled"
}

# Applies the delivered copy, unless a pulled version takes precedence. Fails if the copy is rejected.
handle_delivered() {
  local digest
  digest=$(delivered_digest)
  if is_pulled; then
    record "$digest" accepted
  elif activate "$PULL_DELIVERED" ''; then
    log "serving the delivered configuration"
    record "$digest" accepted
  else
    log "rejected the delivered configuration:"$'\n'"$reason"
    record "$digest" rejected "$reason"
    return 1
  fi
}

# --- Pulling ---

http() {
  curl --disable --silent --show-error --fail --globoff --noproxy '*' --connect-timeout 3 \
    --speed-limit 1 --speed-time 10 "$@"
}

# fetch OPTION…: runs `http`, which must write to files, and lists the revision of each response in `served`.
fetch() { http --write-out '%header{herd-revision}\n' "$@" >>"$store/served"; }

# has_served_other_than REVISION: tests whether a response of the last download belongs to another revision. That
# happens when the mirror moves on, and in either direction while nginx reloads.
has_served_other_than() { grep -qvxF -e "$1" -e '' "$store/served"; }

# revision_at URL: prints "POSITION COMMIT", where POSITION is the number of commits in the history. A server other than
# std.nginx.git sends no such header; its position is 0, and the manifest's checksum identifies its content.
revision_at() {
  local revision
  revision=$(http --head --output /dev/null --write-out '%header{herd-revision}' "$1/herd.manifest.json") || return 1
  if [[ ! $revision =~ ^[1-9][0-9]{0,15}\ [0-9a-f]+$ ]]; then
    revision=$(http "$1/herd.manifest.json" | sha256sum) || return 1
    revision="0 ${revision%% *}"
  fi
  printf '%s\n' "$revision"
}

describe() { # REVISION
  local id=${1#* }
  if [[ $1 == '0 '* ]]; then printf 'version %s' "${id:0:12}"; else printf 'commit %s' "${id:0:12}"; fi
}

# Prints the manifest's entries for the folder in the format of `checksums`. Paths become file names, URLs and lines of
# curl's configuration, so only plain ones are accepted.
manifest_checksums() {
  jq -r --arg prefix "$folder/" '
    [.files[] | to_entries[] | select(.key | startswith($prefix))
      | {path: (.key | ltrimstr($prefix)), sum: .value.sha256}]
    | if length == 0 then "the manifest lists no files in \($prefix)\n" | halt_error else sort_by(.path)[] end
    | "\(.sum)  \(.path)"
    | if test("\\A[0-9a-f]{64}  \\w[\\w.:+@=-]*(/\\w[\\w.:+@=-]*)*\\z") then .
      else "invalid entry in the manifest: \(@json)\n" | halt_error end' "$store/manifest"
}

# authenticate URL REVISION: prints the reason and fails unless the downloaded manifest is that of a signed commit. The
# mirror and the network are not trusted: they only provide the git objects, which stdlib/nginx/git.sh describes.
authenticate() (
  commit=${2#* } directory=${PULL_DIRECTORY#./}
  export GIT_DIR=$store/proof.git
  reject() { echo "$*" && exit 1; }
  rm -rf "$GIT_DIR" && git init --quiet --bare --template= --initial-branch=main || exit 1
  sed '/^$/d; s/^/* namespaces="git" /' <<<"$PULL_SIGNERS" >"$GIT_DIR/signers"
  { [[ $commit =~ ^[0-9a-f]{40}$ ]] &&
    fetch --max-filesize "$max_pack_bytes" --output "$GIT_DIR/history" "$1/herd.history.pack" &&
    git index-pack --stdin --max-input-size="$max_pack_bytes" <"$GIT_DIR/history"; } &>/dev/null ||
    reject "the mirror has no signed commit for it"
  git -c gpg.ssh.allowedSignersFile="$GIT_DIR/signers" -c gpg.minTrustLevel=fully -c gpg.openpgp.program=false \
    -c gpg.x509.program=false verify-commit "$commit" &>/dev/null || reject "it is not signed by one of the signers"
  signed_manifest=$commit:${directory%/}/herd.manifest.json
  [[ $(git rev-list --count "$commit") == "${2% *}" &&
  $(git rev-parse "$signed_manifest" 2>&1) == "$(git hash-object --no-filters "$store/manifest")" ]] ||
    reject "the mirror's files are not those of the signed commit"
  [[ ! -s $store/authenticated ]] || git merge-base --is-ancestor "$(<"$store/authenticated")" "$commit" 2>/dev/null ||
    reject "it does not descend from commit $(cut -c -12 "$store/authenticated");" \
      "to accept a rewritten history, delete pull/authenticated in the volume"
  echo "$commit" >"$store/authenticated.new" && mv -T "$store/authenticated.new" "$store/authenticated"
)

# download URL REVISION: makes the cache equal to the folder of that revision, and transfers only the files that differ.
# Prints the reason and fails if the result does not match the manifest. Also fails if the mirror moves on in between.
download() (
  cd "$store/cache" || exit 1
  : >"$store/served" && fetch --output "$store/manifest" "$1/herd.manifest.json" || exit 1
  if [[ -z $(<"$store/served") ]]; then
    echo "0 $(sha256sum <"$store/manifest" | cut -d ' ' -f 1)" >"$store/served" || exit 1
  fi
  ! has_served_other_than "$2" || exit 1
  [[ -z ${PULL_SIGNERS-} ]] || authenticate "$1" "$2" || exit 1
  manifest_checksums | sort >"$store/wanted" && [[ -s $store/wanted ]] && checksums . | sort >"$store/cached" || exit 1
  comm -13 "$store/wanted" "$store/cached" | cut -c 67- | xargs -rd '\n' rm -f --
  find . -mindepth 1 -type d -empty -delete
  comm -23 "$store/wanted" "$store/cached" >"$store/missing"
  [[ -s $store/missing ]] || exit 0
  # One curl process keeps its connection open for all files.
  awk -v base="$1/$folder" '{ printf "url = \"%s/%s\"\noutput = \"%s\"\n", base, $2, $2 }' "$store/missing" |
    fetch --fail-early --create-dirs --config - || true
  local hint="run \`herdc build\` and commit all of its output"
  sha256sum --check --quiet "$store/missing" 2>/dev/null |
    sed -n "1s|^\(.*\): FAILED.*|$folder/\1 is missing or does not match herd.manifest.json; $hint|p"
)

# Queries all mirrors in parallel. Sets `offers` to the revision of each mirror that responds, by URL.
declare -A offers=()
query_mirrors() {
  local index
  local -a queries=()
  offers=()
  for index in "${!urls[@]}"; do
    revision_at "${urls[index]}" >"$store/offer.$index" 2>"$store/error.$index" &
    queries+=($!)
  done
  for index in "${!urls[@]}"; do
    # A signal interrupts `wait`.
    while kill -0 "${queries[index]}" 2>/dev/null; do wait "${queries[index]}" || true; done
    local url=${urls[index]}
    if [[ -s $store/offer.$index ]]; then
      offers[$url]=$(<"$store/offer.$index")
      if [[ -n ${reported[$url]-} ]]; then
        log "$url is available again"
      fi
      report "$url" ''
    else
      report "$url" "$url is unavailable: $(sed -E 's/ after [0-9]+ m[a-z]*s//; q' "$store/error.$index")"
    fi
  done
}

# supersedes NEW OLD: tests whether revision NEW may replace OLD. A longer history always does. Any other one comes from
# a mirror that lags behind, unless all mirrors agree on it, which means that the branch was rewritten.
supersedes() {
  local offer
  [[ -n $2 ]] && ((${1%% *} <= ${2%% *})) || return 0
  for offer in "${offers[@]}"; do [[ $offer == "$1" ]] || return 1; done
  ((${#offers[@]} == ${#urls[@]} || ${2%% *} == 0))
}

rejected=''
retry_at=0

# set_problem MESSAGE: saves the result of a pull for `status`.
set_problem() {
  if [[ $1 != "$(<"$store/problem")" ]]; then
    printf '%s' "$1" >"$store/problem"
  fi
}

pull() {
  local active newest url name output problem='' has_downloaded=''
  query_mirrors
  if ((${#offers[@]} == 0)); then
    if is_pulled; then # the mirrors have nothing to serve before the first push
      set_problem "no mirror is available"
    fi
    return 0
  fi
  active=$(good_revision)
  newest=$(printf '%s\n' "${offers[@]}" | sort -n | tail -n 1)
  name=$(describe "$newest")
  if [[ $newest == "$active" ]]; then
    set_problem ''
    return 0
  elif [[ $newest == "$rejected" && $SECONDS -lt $retry_at ]]; then
    set_problem "rejected $name"
    return 0
  elif ! supersedes "$newest" "$active"; then
    set_problem "the mirrors serve $name, which is not newer than the active one"
    report behind "ignoring $name until all mirrors serve it: it is not newer than $(describe "$active")"
    return 0
  fi
  for url in "${urls[@]}"; do
    [[ ${offers[$url]-} == "$newest" ]] || continue
    if output=$(download "$url" "$newest" 2>&1); then has_downloaded=yes && break; fi
    # A mixture of two revisions says nothing about either of them.
    has_served_other_than "$newest" || problem=${output:-the download failed}
  done
  if [[ -z $has_downloaded && -n $problem ]]; then
    set_problem "rejected $name"
    report version "rejected $name: $problem"
  elif [[ -z $has_downloaded ]]; then
    report postponed "postponing $name: the mirror changed during the download"
  elif activate "$store/cache" "$newest"; then
    set_problem ''
    report version "serving $name"
  else
    set_problem "rejected $name"
    # The output of a validator can contain times, so it cannot tell whether this rejection was logged.
    if [[ $newest != "$rejected" ]]; then
      report version "rejected $name:"$'\n'"$reason"
    fi
    rejected=$newest retry_at=$((SECONDS + retry_seconds))
  fi
}

# --- Commands ---

# The trap is set only here, because Bash 5.2 exits if one runs while it parses a command substitution.
pause_until_request() {
  local pause
  sleep "$interval" &
  pause=$!
  trap 'kill "$pause" 2>/dev/null || true' USR1
  if [[ -e $store/request ]]; then
    kill "$pause" 2>/dev/null || true
  fi
  wait "$pause" 2>/dev/null || true
  trap '' USR1
}

# Pulls at every interval, and handles the delivered copy when the main process requests it. Runs in the background, so
# that a slow pull does not delay the shutdown.
update_forever() {
  local tries requested
  trap '' USR1
  : >"$store/listening"
  for ((tries = 0; tries < 300; ++tries)); do # a daemon that is still starting cannot reload
    ! "$hook" health >/dev/null 2>&1 || break
    sleep 0.2
  done
  while :; do
    requested=''
    if rm "$store/request" 2>/dev/null; then
      requested=yes
    fi
    if ((${#urls[@]} > 0)); then
      pull || true
    fi
    if [[ -n $requested ]]; then
      handle_delivered || true
    fi
    pause_until_request
  done
}

request_update() {
  rm -f "$store/handled"
  : >"$store/request"
  if [[ -e $store/listening ]]; then
    kill -USR1 "$updater"
  fi
}

# Chooses the version to start with. The last pulled one is prepared again, because the image or the host's address may
# have changed since.
activate_first_version() {
  local revision
  if is_pulled; then
    revision=$(good_revision)
    reason='  | its files are damaged'
    if equals_good "$store/good/original" && activate "$store/good/original" "$revision"; then
      log "serving $(describe "$revision") from the volume"
    else
      log "rejected $(describe "$revision") from the volume:"$'\n'"$reason"
      rm "$store/good/revision"
    fi
  fi
  handle_delivered && return
  [[ -d $store/good ]] || die "there is no valid configuration"
  set_link "pull/$(readlink "$store/good")/prepared" "$PULL_STATE/current"
  log "serving the last good configuration from the volume"
}

run() {
  local updater='' status=0
  [[ $folder =~ ^[a-z][a-z0-9-]*$ ]] || die "PULL_FOLDER must be the name of a folder"
  [[ $interval =~ ^[0-9]*\.?[0-9]+$ ]] || die "PULL_INTERVAL must be a number of seconds"
  mkdir -p "$store/versions" "$store/cache"
  rm -f "$store"/{handled,request,listening}
  : >"$store/problem"
  trap request_update HUP
  trap 'exit 0' TERM INT
  activate_first_version
  "$hook" serve &
  daemon=$!
  set -m # a process group of its own, so that its children can be stopped with it
  update_forever &
  updater=$!
  set +m
  # shellcheck disable=SC2064 # expand the variables now, because one is local
  trap "kill -- $daemon -$updater 2>/dev/null || true; wait" EXIT
  while kill -0 "$daemon" 2>/dev/null; do
    kill -0 "$updater" 2>/dev/null || die "the update process exited"
    wait -n "$daemon" "$updater" || status=$?
  done
  die "the server exited with status $status"
}

check() {
  local scratch
  scratch=$(mktemp -d)
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf '$scratch'" EXIT
  chmod 0755 "$scratch"
  copy_writable "$PULL_DELIVERED" "$scratch/$folder"
  "$hook" prepare "$scratch/$folder"
}

verify() {
  local digest result deadline=$((SECONDS + 300))
  digest=$(delivered_digest)
  until result=$(cat "$store/handled" 2>/dev/null) && [[ $result == "$digest "* ]]; do
    ((SECONDS < deadline)) || die "the delivered configuration was not handled in time"
    sleep 0.1
  done
  [[ $result == "$digest accepted"* ]] || die "the delivered configuration was ${result#"$digest "}"
  if is_pulled && ! equals_good "$PULL_DELIVERED"; then
    echo "manual step: commit and push the generated directory to apply $folder/;" \
      "$(describe "$(good_revision)") differs from it and stays active"
  fi
}

# This is only a warning in a deployment, because the server still answers, and the fix is usually a push.
show_status() {
  [[ -s $store/problem ]] || return 0
  echo "warning: $(<"$store/problem"), so the previous configuration stays active; see this service's log"
  return 1
}

[[ -x $hook ]] || die "PULL_HOOK must be the path of an executable"
case ${1:-run} in
  run | check | verify) "${1:-run}" ;;
  status) show_status ;;
  health) exec "$hook" health ;;
  *) die "unknown command $(printf %q "$1"); expected run, check, verify, status or health" ;;
esac
