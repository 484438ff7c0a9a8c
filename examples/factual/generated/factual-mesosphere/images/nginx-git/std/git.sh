#!/bin/bash
# Entry point of the nginx-git image. Fetches a branch at every interval, and serves one directory of it with nginx.
#
#   nginx-git         Run until stopped
#   nginx-git health  Exit with status 0 if nginx responds
#   nginx-git status  Print the reason and fail if the last update could not serve the head of the branch
#
#   REPOSITORY       SSH URL of the repository
#   BRANCH           Branch to follow (default: main)
#   DIRECTORY        Path of the generated directory in the repository
#   DEPLOY_KEY_FILE  Private SSH key, without a passphrase
#   KNOWN_HOSTS      Host keys of the SSH server, one per line, as printed by ssh-keyscan; no other key is accepted
#   SIGNERS          Public SSH keys, one per line. If set, a commit is served only if one of them signed it and it
#                    descends from the commit that was served before.
#   INTERVAL         Seconds between fetches (default: 10)
#   PORT             Port to listen on (default: 8180)
#
# Responses have the header `Herd-Revision: POSITION COMMIT`, where POSITION is the number of commits in the history.
# Their status is 503 until there is a commit to serve. The volume at /data holds the repository, whose ref
# refs/served/BRANCH is the last accepted commit.
#
# With SIGNERS, /herd.history.pack lets a client verify the signature itself. It has the commits of the history, and the
# trees that lead from the last one to herd.manifest.json. It has no file contents.
set -euo pipefail
export LC_ALL=C

# Paths. The overrides are for tests.
readonly data=${NGINX_GIT_DATA:-/data} run=${NGINX_GIT_RUN:-/run/nginx-git}

readonly branch=${BRANCH:-main} interval=${INTERVAL:-10} port=${PORT:-8180} signers=${SIGNERS-}
readonly served=refs/served/$branch
export GIT_DIR=$data/repository.git

log() { printf 'nginx-git: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

# Logs a message unless it repeats the previous one.
reported=''
report() {
  if [[ $1 != "$reported" ]]; then
    log "$1"
  fi
  reported=$1
}

health() {
  local answer
  exec 3<>"/dev/tcp/127.0.0.1/$port"
  printf 'HEAD /herd.manifest.json HTTP/1.0\r\n\r\n' >&3
  IFS= read -r -t 3 answer <&3
  [[ $answer == HTTP/* ]]
}

# This is only a warning in a deployment, because the servers still answer, and the fix is usually a push.
show_status() {
  [[ -s $run/problem ]] || return 0
  echo "warning: $(<"$run/problem")"
  return 1
}

# --- Setup ---

configure_ssh() {
  printf '%s\n' "${KNOWN_HOSTS-}" >"$run/known_hosts"
  export GIT_SSH_COMMAND="ssh -F none -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 \
    -o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o GlobalKnownHostsFile=none \
    -o UserKnownHostsFile=$run/known_hosts"
  # ssh rejects a key that other users can read, or that has lost its final newline, as in "$(cat FILE)".
  (umask 077 && { cat -- "$DEPLOY_KEY_FILE" && echo; } >"$run/deploy-key")
  GIT_SSH_COMMAND+=" -o IdentitiesOnly=yes -i $run/deploy-key"
}

configure_git() {
  git init --quiet --bare --initial-branch=main
  find "$GIT_DIR" -name '*.lock' -delete # left by a container that was killed
  git config core.fsync committed,reference
  git config gc.autoDetach false
  # The manifest has the checksums of the committed bytes, so a .gitattributes file must not convert them.
  mkdir -p "$GIT_DIR/info"
  echo '* -text -ident -filter -working-tree-encoding' >"$GIT_DIR/info/attributes"
  sed '/^$/d; s/^/* namespaces="git" /' <<<"$signers" >"$run/signers"
  git config gpg.ssh.allowedSignersFile "$run/signers"
  git config gpg.minTrustLevel fully
  # Other kinds of signatures would be checked against keyrings instead of SIGNERS.
  git config gpg.openpgp.program false
  git config gpg.x509.program false
}

# configure_nginx DIRECTIVES: writes the configuration, with DIRECTIVES as the body of the server.
configure_nginx() {
  cat >"$run/nginx.conf.new" <<END && mv "$run/nginx.conf.new" "$run/nginx.conf"
daemon off;
pid $run/nginx.pid;
error_log stderr;
worker_rlimit_nofile 4096; # a download takes two descriptors, and Docker 29 allows 1,024
events { worker_connections 1024; }
http {
  access_log off;
  log_not_found off;
  server_tokens off;
  default_type application/octet-stream;
  sendfile on;
  keepalive_requests 100000;
$(printf "  %s_temp_path $run/temporary;\n" client_body fastcgi proxy scgi uwsgi)
  server { listen $port; $1 }
}
END
}

# --- Commits ---

# check COMMIT: prints the reason and fails if COMMIT must not be served.
check() {
  local previous
  if [[ -n $signers ]] && ! git verify-commit "$1" >/dev/null 2>&1; then
    echo "it is not signed by one of the signers"
  elif [[ -n $signers ]] && previous=$(git rev-parse --quiet --verify "$served") &&
    ! git merge-base --is-ancestor "$previous" "$1"; then
    echo "it is not a fast-forward from ${previous:0:12}; restore that commit, and use \`git revert\` to roll back"
  elif ! git cat-file -e "$1:$directory/herd.manifest.json" 2>/dev/null; then
    echo "it has no file $directory/herd.manifest.json"
  else
    return 0
  fi
  return 1
}

# extract TREE: writes the regular files of a tree to $data/trees/TREE. Symbolic links and submodules are left out, and
# git's index refuses paths with `.git` or `..`.
extract() (
  [[ ! -d $data/trees/$1 ]] || exit 0
  export GIT_INDEX_FILE=$data/index GIT_WORK_TREE=$data/trees/new
  rm -rf "$GIT_INDEX_FILE" "$GIT_INDEX_FILE.lock" "$GIT_WORK_TREE" && mkdir -p "$GIT_WORK_TREE" &&
    cd "$GIT_WORK_TREE" &&
    git ls-tree -r -z "$1" | grep -az '^100' | git update-index -z --index-info &&
    git checkout-index --all && mv -T "$GIT_WORK_TREE" "$data/trees/$1"
)

# check_manifest DIR: prints the reason and fails unless DIR has every file of its manifest. Servers download only the
# files whose checksums have changed, so they would not notice a file that was edited manually.
check_manifest() (
  cd "$1" &&
    { jq -r '.files[] | to_entries[] | "\(.value.sha256)  \(.key)"' herd.manifest.json >"$run/listed"; } 2>&1 || exit 1
  path=$(find . -type f -printf '%P\0' | xargs -0 sha256sum --zero -- | tr '\0' '\n' | sort |
    comm -13 - <(sort "$run/listed") | sed -n '1s/^[^ ]*  //p')
  [[ -n $path ]] || exit 0
  echo "$path is missing or does not match herd.manifest.json; run \`herdc build\` and commit all of its output"
  exit 1
)

# write_proof COMMIT: writes the pack for /herd.history.pack. That of the active commit stays, for requests in progress.
write_proof() {
  local path=$directory/
  find "$data/proofs" -type f ! -name "$active_commit" -delete || return
  [[ -n $signers ]] || return 0
  {
    git rev-list "$1" && git rev-parse "$1^{tree}"
    while [[ $path == */* ]]; do path=${path%/*} && git rev-parse "$1:$path"; done
  } | git pack-objects --quiet --stdout >"$data/proofs/$1"
}

active_commit=''
active_tree=''
declare -A rejected=() # the reason, by commit

# publish COMMIT: checks COMMIT and configures nginx for it. The root and the header change in the same reload, so a
# response never names another commit than its own.
publish() {
  local reason=${rejected[$1]-} tree position
  if [[ -z $reason ]] && reason=$(check "$1"); then
    tree=$(git rev-parse "$1:$directory")
    # The active tree stays for the requests that are in progress.
    find "$data/trees" -mindepth 1 -maxdepth 1 ! -name "$active_tree" -exec rm -rf {} +
    if ! reason=$(extract "$tree" 2>&1); then
      report "cannot extract commit ${1:0:12}: $reason"
      return 1
    fi
    reason=$(check_manifest "$data/trees/$tree") || reason=${reason:-its manifest cannot be read}
  fi
  if [[ -n $reason ]]; then
    rejected=(["$1"]=$reason)
    report "rejected commit ${1:0:12}: $reason"
    return 1
  fi
  if ! position=$(git rev-list --count "$1") || ! write_proof "$1" || ! git update-ref "$served" "$1" ||
    ! configure_nginx "root $data/trees/$tree; add_header Herd-Revision \"$position $1\" always;
      location = /herd.history.pack { alias $data/proofs/$1; }"; then
    report "cannot publish commit ${1:0:12}"
    return 1
  fi
  active_commit=$1 active_tree=$tree rejected=()
  report "serving commit ${1:0:12}"
}

update() {
  local output commit
  if ! output=$(git fetch --quiet --no-tags -- "$REPOSITORY" "+refs/heads/$branch:refs/fetched" 2>&1); then
    report "cannot fetch branch $branch: $(sed -E '/^\s*$/,$d; 2,$s/^/  | /' <<<"${output//$'\r'/}")"
    return 1
  fi
  commit=$(git rev-parse refs/fetched) || return 1
  if [[ $commit == "$active_commit" ]]; then
    report "serving commit ${commit:0:12}"
  else
    publish "$commit" && kill -HUP $$
  fi
}

# Runs in the background of nginx, which has this script's process ID.
update_forever() {
  trap 'kill -TERM $$ 2>/dev/null' EXIT # a mirror that cannot update must be restarted
  while [[ ! -s $run/nginx.pid ]] && kill -0 $$ 2>/dev/null; do sleep 0.1; done
  while kill -0 $$ 2>/dev/null; do
    if update; then
      : >"$run/problem"
    elif git rev-parse --quiet --verify refs/fetched >/dev/null; then # the branch may not exist before the first push
      # `status` would take an empty file for a success.
      echo "$reported" >"$run/problem.new" && mv "$run/problem.new" "$run/problem"
    fi || true # a full disk must not stop nginx
    sleep "$interval"
  done
  trap - EXIT
}

main() {
  local commit
  [[ -n ${REPOSITORY-} && -n ${DIRECTORY-} && -n ${DEPLOY_KEY_FILE-} ]] ||
    die "REPOSITORY, DIRECTORY and DEPLOY_KEY_FILE must be set"
  git check-ref-format "refs/heads/$branch" || die "BRANCH is $(printf %q "$branch"), which is not a valid branch name"
  [[ $interval =~ ^[0-9]*\.?[0-9]+$ && $port =~ ^[0-9]+$ ]] || die "INTERVAL and PORT must be numbers"
  [[ -w $data ]] || die "$data is not writable by user $(id -u)"
  directory=${DIRECTORY#./}
  directory=${directory%/}
  rm -rf "$run/nginx.pid" "$data/trees" # extracted files may be incomplete after a power failure
  mkdir -p "$data/trees" "$data/proofs"
  configure_ssh
  configure_git
  configure_nginx 'return 503;'
  # The last commit is checked again, because SIGNERS may have changed.
  if commit=$(git rev-parse --quiet --verify "$served"); then publish "$commit" || true; fi
  update_forever &
  exec nginx -e stderr -c "$run/nginx.conf"
}

case ${1-} in
  '') main ;;
  health) health ;;
  status) show_status ;;
  *) die "unknown command $(printf %q "$1"); expected health or status" ;;
esac
