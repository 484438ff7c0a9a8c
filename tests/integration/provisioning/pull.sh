#!/usr/bin/env bash
# Runs the scripts of std.nginx.git and std.pull with real git, nginx and curl, but without containers. Two mirrors
# follow a local repository, and one server with a fake daemon pulls from both.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require git ssh-keygen nginx curl jq ip
isolate "$@"
[[ -n ${IN_NETWORK-} ]] || IN_NETWORK=yes exec unshare --net "$0"
ip link set lo up
cd "$WORK"

export HOME=$WORK
export PULL_FOLDER=dns PULL_HOOK=$WORK/hook PULL_DELIVERED=$WORK/delivered PULL_STATE=$WORK/state PULL_INTERVAL=0.2
pull=$root/stdlib/pull/pull.sh
tree=$WORK/clone/generated/demo

# The daemon's answer is the content of `zone` at its last start or reload.
cat >hook <<'END'
#!/bin/bash
load() { cp "$PULL_STATE/current/zone" "$WORK/answer"; }
case $1 in
  prepare) echo >>"$WORK/prepares" && ! grep -H invalid "$2/zone" ;;
  serve) load && exec sleep infinity ;;
  reload) load && ! grep -q unloadable "$WORK/answer" ;;
  health) [[ -e $WORK/answer ]] ;;
esac
END
chmod +x hook

declare -A pid
mirror() { # NUMBER [SIGNERS]
  mkdir -p "data$1" "run$1"
  start "mirror$1" env NGINX_GIT_DATA="$WORK/data$1" NGINX_GIT_RUN="$WORK/run$1" PORT="818$1" INTERVAL=0.2 \
    REPOSITORY="$WORK/remote$1" DIRECTORY=generated/demo DEPLOY_KEY_FILE="$WORK/alice" SIGNERS="${2-$signers}" \
    "$root/stdlib/nginx/git.sh"
  pid[$1]=$started
  wait_for 20 "mirror $1" env PORT="818$1" "$root/stdlib/nginx/git.sh" health
}

server() { # [URLS]
  export PULL_SIGNERS=${server_signers-$signers} PULL_DIRECTORY=generated/demo \
    PULL_URLS=${1-http://127.0.0.1:8181 http://127.0.0.1:8182}
  rm -f answer
  start server "$pull"
  pid[server]=$started
  wait_for 20 "the server" "$pull" health
}

write_manifest() {
  (cd "$tree" && find dns -type f -print0 | xargs -0 sha256sum) |
    jq -Rn '{files: {"dns bind": [inputs | {key: .[66:], value: {sha256: .[:64]}}] | from_entries}}' \
      >"$tree/herd.manifest.json"
}

# commit OPTION…: commits everything, and sets $commit to the abbreviated ID.
commit() {
  git -C clone add --all
  git -C clone commit --quiet --allow-empty --message change "$@"
  commit=$(git -C clone rev-parse --short=12 HEAD)
}
push() { git -C clone push --quiet --force "$WORK/origin" HEAD:main; }
change() { echo "$1" >"$tree/dns/zone" && write_manifest && commit "${@:2}" && push; }

answers() { wait_for 20 "the answer \`$1\`" grep -qx "$1" answer; }
logs() { wait_for 20 "\`$2\` in the log of $1" grep -qF -- "$2" "$1.log"; }
status_of() { curl --silent --path-as-is --output /dev/null --write-out '%{http_code}' "http://127.0.0.1:8181/$1"; }

# refuses LOG TEXT ANSWER: the log must have TEXT once, even after several intervals, and the answer must be unchanged.
refuses() {
  logs "$1" "$2"
  sleep 0.7
  [[ $(grep -cF -- "$2" "$1.log") == 1 ]] || fail "\`$2\` is repeated: $(<"$1.log")"
  [[ $(<answer) == "$3" ]] || fail "after \`$2\`, the answer is \`$(<answer)\`"
}

server_status() { "$pull" status; }
mirror_status() { NGINX_GIT_RUN=$WORK/run$1 "$root/stdlib/nginx/git.sh" status; } # NUMBER

# warns TEXT COMMAND…: the command of a check must fail with a warning that starts with TEXT.
warns() {
  local message
  ! message=$("${@:2}") || fail "\`${*:2}\` has passed"
  [[ $message == "warning: $1"* ]] || fail "\`${*:2}\` has printed: $message"
}

deliver() { echo "$1" >delivered/zone && kill -HUP "${pid[server]}" && "$pull" verify >verify.out 2>&1; }

for name in alice bob mallory; do ssh-keygen -q -t ed25519 -N '' -f "$name"; done
signers=$(cat bob.pub alice.pub)
git config --global user.name Alice
git config --global user.email alice@example.com
git config --global user.signingKey "$WORK/alice"
git config --global gpg.format ssh
git config --global commit.gpgSign true
git init --quiet --bare --initial-branch=main origin
git init --quiet --initial-branch=main clone
ln -s origin remote1
ln -s origin remote2
mkdir -p delivered "$tree/dns"

log "before the first push, the mirrors are healthy and the delivered copy is served"
echo first >delivered/zone
mirror 1
mirror 2
server
logs mirror1 "couldn't find remote ref"
[[ $(status_of herd.manifest.json) == 503 ]] || fail "an empty mirror must respond with 503"
deliver second || fail "$(<verify.out)"
answers second
{ server_status && mirror_status 1; } || fail "a check fails before the first push"
! deliver invalid || fail "verify accepted invalid files"
grep -q dns/zone:invalid verify.out || fail "verify does not show the reason: $(<verify.out)"
! "$pull" check >/dev/null || fail "check accepted invalid files"
deliver second || fail "$(<verify.out)"

log "a push arrives, and only regular files of the generated directory are served"
echo private >clone/private
ln -s ../../private "$tree/link"
ln -s /etc "$tree/etc"
echo '* text eol=crlf' >"$tree/.gitattributes"
mkdir "$tree/dns/old" && echo old >"$tree/dns/old/file"
git -C clone config core.safecrlf false
change one
answers one
for path in link etc/passwd private ../../private .git/HEAD ../../repository.git/HEAD dns/; do
  [[ $(status_of "$path") == 40? ]] || fail "/$path is served"
done
rm -r "$tree/dns/old" "$tree/.gitattributes"
change two
answers two
[[ ! -e state/current/old ]] || fail "a deleted file is still there"

log "git takes precedence over the delivered copy, and verify reports the difference"
deliver third || fail "$(<verify.out)"
grep -q '^manual step: commit and push' verify.out || fail "verify does not report the difference"
deliver two || fail "$(<verify.out)"
[[ ! -s verify.out ]] || fail "verify reports a difference between equal files: $(<verify.out)"

log "a commit that leaves the folder unchanged causes no reload"
prepares=$(wc -l <prepares)
commit && push
logs server "serving commit $commit"
[[ $(wc -l <prepares) == "$prepares" ]] || fail "unchanged files were prepared again"

log "the server rejects bad pushes"
change invalid
refuses server "rejected commit $commit" two
logs server "| dns/zone:invalid"
warns "rejected commit $commit" server_status
change unloadable
refuses server "the reload failed" two

log "the server verifies what a mirror sends"
stop "${pid[server]}"
change altered
logs mirror1 "serving commit $commit"
logs mirror2 "serving commit $commit"
sed -i s/altered/tampered/ data?/trees/*/dns/zone
server
refuses server "dns/zone is missing or does not match" two
sed -i "s/$(sha256sum <"$tree/dns/zone" | cut -c -64)/$(echo tampered | sha256sum | cut -c -64)/" \
  data?/trees/*/herd.manifest.json
refuses server "the mirror's files are not those of the signed commit" two
stop "${pid[server]}"
sed -i 's|dns/zone|dns/../../escape|' data?/trees/*/herd.manifest.json
server_signers='' server
logs server "invalid entry in the manifest"
stop "${pid[server]}"
server

log "a mirror that moves on during the download causes no rejection"
cat >moving.conf <<END
daemon off;
pid $WORK/moving.pid;
events {}
http {
  access_log off;
$(printf "  %s_temp_path $WORK/temporary;\n" client_body fastcgi proxy scgi uwsgi)
  map \$request_method \$revision { HEAD "98 aaaa"; default "99 bbbb"; }
  server { listen 8184; add_header Herd-Revision \$revision; return 200 "{}"; }
}
END
start moving nginx -e stderr -c "$WORK/moving.conf"
stop "${pid[server]}"
server http://127.0.0.1:8184
refuses server "postponing commit aaaa" two
! grep "rejected commit aaaa" server.log || fail "a commit was rejected for the files of another"
stop "${pid[server]}"
server

log "the mirrors reject manual edits, unsigned commits, other signers and force pushes"
echo edited >"$tree/dns/zone" && commit && push
refuses mirror1 "rejected commit $commit: dns/zone is missing or does not match" two
warns "rejected commit $commit: dns/zone is missing" mirror_status 1
change three
answers three
wait_for 20 "the check of the mirror" mirror_status 1
wait_for 20 "the check of the server" server_status
good=$commit
change unsigned --no-gpg-sign
refuses mirror1 "rejected commit $commit: it is not signed" three
change foreign --gpg-sign="$WORK/mallory"
refuses mirror1 "rejected commit $commit: it is not signed" three
git -C clone reset --quiet --hard "$good~1"
change rewritten
refuses mirror1 "rejected commit $commit: it is not a fast-forward from $good" three
stop "${pid[1]}"
mirror 1
refuses mirror1 "rejected commit $commit: it is not a fast-forward from $good" three
git -C clone reset --quiet --hard "$good"

log "the server trusts no mirror: it rejects another signer and an older history itself"
git init --quiet --bare remote3
mirror 3 "$signers"$'\n'"$(<mallory.pub)"
stop "${pid[server]}"
server http://127.0.0.1:8183
forge() {
  echo forged >"$tree/dns/zone" && write_manifest && commit "$@" &&
    git -C clone push --quiet --force "$WORK/remote3" HEAD:main
}
forge --gpg-sign="$WORK/mallory"
refuses server "rejected commit $commit: it is not signed" three
stop "${pid[3]}"
rm -r data3
git -C clone reset --quiet --hard "$good~1"
commit
forge
mirror 3
refuses server "rejected commit $commit: it does not descend from commit $good" three
stop "${pid[3]}"
stop "${pid[server]}"
server
git -C clone reset --quiet --hard "$good"

log "a mirror without git keeps serving, and the server does not go back to it"
rm remote2
stop "${pid[2]}"
mirror 2
logs mirror2 "cannot fetch branch main"
change four
answers four
stop "${pid[1]}"
refuses server "ignoring commit $good" four
warns "cannot fetch branch main" mirror_status 2

log "a server that starts without mirrors serves the last pulled version"
stop "${pid[2]}"
stop "${pid[server]}"
echo fifth >delivered/zone
server
refuses server "8181 is unavailable" four
warns "no mirror is available" server_status

log "without signers, a force push arrives once all mirrors serve it"
stop "${pid[server]}"
server_signers='' server
ln -s origin remote2
git -C clone reset --quiet --hard "$good~3"
change rewritten --no-gpg-sign
mirror 1 ''
refuses server "ignoring commit $commit" four
mirror 2 ''
answers rewritten

log "a mirror stops serving a commit that its new signers did not sign"
stop "${pid[1]}"
mirror 1
[[ $(status_of herd.manifest.json) == 503 ]] || fail "an unsigned commit is served from the volume"

log "without a source, the delivered copy is served again"
stop "${pid[server]}"
server ''
answers fifth
log passed
