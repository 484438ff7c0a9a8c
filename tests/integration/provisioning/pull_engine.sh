#!/usr/bin/env bash
# Runs std.nginx.git and std.bind through the generated scripts on three hosts with real engines, and a git server with
# OpenSSH. A push must change the answers of all three DNS servers, and nothing else may.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables dig git ssh-keygen jq curl
isolate "$@"

hosts=(ops1 ops2 ops3)
project=$WORK/shared/project
declare -A machine
mkdir -p "$project" "$WORK/shared"/{server,secrets}
cd "$project"

on() {
  nsenter --target "${machine[$1]}" --mount --uts --ipc --net --pid -- \
    /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "${@:2}"
}
at_switch() { nsenter --net="$switch" "$@"; }

boot() { # HOST
  mkdir "$WORK/$1"
  cp -a "$images/docker" "$WORK/$1/docker"
  start "$1" "$harness/virtual_host.sh" --name "$1" --address "10.78.0.${1#ops}/24" \
    --switch "$switch" --work "$WORK/$1" \
    --bind "$WORK/$1/docker:/var/lib/docker" --bind "$WORK/shared:$WORK/shared" -- \
    bash -c "dockerd --exec-root /run/docker-exec --cgroup-parent /${WORK##*/} & wait"
  wait_for 120 "dockerd on $1" booted "$1" "$started"
}

# booted HOST PID: finds the host's init process, and tests whether its dockerd responds.
booted() { machine[$1]=$(pgrep -P "$2") && [[ $(on "$1" hostname) == "$1" ]] && on "$1" docker version; }

# deploy SERVICE: runs the service's script on each host, with the output in $WORK/HOST.out.
deploy() {
  local host status
  for host in "${hosts[@]}"; do
    status=0
    on "$host" HERD_SECRETS="$WORK/shared/secrets" "$project/generated/demo/core/$1.sh" \
      --wait 180 >"$WORK/$host.out" 2>&1 || status=$?
    ((status == 0)) || fail "core/$1.sh exits with status $status on $host: $(<"$WORK/$host.out")"
  done
}

# git_server HOST_KEY: starts sshd on ops1.
git_server() {
  on ops1 docker rm --force origin >/dev/null 2>&1 || true
  on ops1 docker run --detach --name origin --network host --volume "$WORK/shared/server:/srv" "$sshd_image" \
    /usr/sbin/sshd -D -e -p 2222 -h "/srv/$1" -o AuthorizedKeysFile=/srv/deploy.pub -o StrictModes=no >/dev/null
}

compile() { "$HERDC" build >"$WORK/build.out" 2>&1 || fail "$(<"$WORK/build.out")"; }
edit() { sed -i "$1" cluster.herd && compile; }

# push OPTION…: commits everything and pushes it. Sets $commit to the abbreviated ID.
push() {
  git add --all
  git commit --quiet --message change "$@"
  git push --quiet --force "$WORK/shared/server/cluster.git" HEAD:main
  commit=$(git rev-parse --short=12 HEAD)
}

resolves() { [[ $(at_switch dig -r "@10.78.0.${1#ops}" +short +time=2 "${@:3}" | sort | paste -sd ' ') == "$2" ]]; }
logged() { on "$1" docker logs "$2" 2>&1 | grep -F -- "$3"; }

# all_answer ANSWER QUERY…, all_log CONTAINER TEXT: wait for the answer, or for the log line, on each host.
all_answer() {
  for host in "${hosts[@]}"; do wait_for 120 "$host to answer \`$1\` to ${*:2}" resolves "$host" "$@"; done
}
all_log() { for host in "${hosts[@]}"; do wait_for 120 "\`$2\` in the log of $1 on $host" logged "$host" "$@"; done; }

mail_is() { all_answer "$1" mail.test.example.com; }
mail_stays() {
  sleep 6 # longer than `refresh`
  for host in "${hosts[@]}"; do
    resolves "$host" "$1" mail.test.example.com || fail "the answer of $host has changed"
  done
}

show_logs() {
  local host name
  for host in "${!machine[@]}"; do
    for name in git bind; do on "$host" docker logs --tail 8 "$name" 2>&1 | sed "s/^/$host $name: /" || true; done
  done
}
trap '(($? == 0)) || show_logs >&2' EXIT

log "create the keys and the repository"
for name in server impostor deploy signer other; do
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$WORK/shared/server/$name"
done
printf %s "$(<"$WORK/shared/server/deploy")" >"$WORK/shared/secrets/deploy-key" # as from an environment variable
(cd "$WORK/shared/server" && jq -n --arg server "$(<server.pub)" --arg signer "$(<signer.pub)" \
  --arg other "$(<other.pub)" '$ARGS.named') >keys.json
cp "$integration/provisioning/pull_engine/source.herd" cluster.herd
git init --quiet --bare --initial-branch=main "$WORK/shared/server/cluster.git"
git init --quiet --initial-branch=main
git config user.name Alice
git config user.email alice@example.com
git config user.signingKey "$WORK/shared/server/signer"
git config gpg.format ssh
git config commit.gpgSign true

pin_to_mirror "$project"
compile
cached_images "$project"
sshd_image=$(jq --raw-output .images.sshd.reference "$images/built.json")

log "boot three hosts"
start switch unshare --net sh -c 'ip link add switch up type bridge && ip address add 10.78.0.200/24 dev switch &&
  { sysctl -qw net.bridge.bridge-nf-call-iptables=0; echo ready; exec sleep infinity; }'
switch=/proc/$started/ns/net
wait_for 10 "the switch" grep -q ready "$WORK/switch.log"
for host in "${hosts[@]}"; do boot "$host"; done

log "the first deployment needs no git server"
deploy git
deploy bind
all_log git 'Connection refused'
mail_is 192.0.2.1
for number in 1 2 3; do
  all_answer "10.78.0.$number" "ops$number.test.example.com"
  all_answer "ops$number.test.example.com." -x "10.78.0.$number"
done
all_answer '10.78.0.1 10.78.0.2 10.78.0.3' git.test.example.com
! at_switch curl --silent --noproxy '*' --max-time 2 http://10.78.0.1:8180/ ||
  fail "a host outside the cluster can connect to nginx"

log "a git server with another host key is refused, and a push to the right one arrives"
edit 's/192.0.2.1/192.0.2.2/'
push
git_server impostor
all_log git 'Host key verification failed'
mail_stays 192.0.2.1
git_server server
mail_is 192.0.2.2

log "a bad zone and an unsigned commit leave the old answers"
edit 's/192.0.2.2/192.0.2.3/; s/^  record.*/&\n  bind { zone = ["bad A nowhere"] }/'
push
all_log bind "rejected commit $commit"
all_log bind 'bad dotted quad'
mail_stays 192.0.2.2
edit '/nowhere/d'
push --no-gpg-sign
all_log git "rejected commit $commit: it is not signed"
mail_stays 192.0.2.2
push --amend
mail_is 192.0.2.3

log "a deployment that was not pushed changes no answer, and says so"
edit 's/192.0.2.3/192.0.2.4/'
deploy bind
grep -q 'manual step: commit and push' "$WORK/ops1.out" || fail "no manual step: $(<"$WORK/ops1.out")"
mail_stays 192.0.2.3

log "without the git server, replaced nginx containers still serve"
on ops1 docker rm --force origin >/dev/null
edit 's/^  on          = ops/&\n  env { ROUND = "2" }/'
deploy git
all_log git "serving commit $commit"
all_log git 'cannot fetch branch main'
mail_stays 192.0.2.3

log "without nginx, replaced DNS containers still serve"
for host in "${hosts[@]}"; do on "$host" docker stop git >/dev/null; done
edit 's/^  source  = git/&\n  memory = 200MiB/'
deploy bind
grep -q ': replace' "$WORK/ops1.out" || fail "the container was not replaced: $(<"$WORK/ops1.out")"
grep -q 'manual step: commit and push' "$WORK/ops1.out" || fail "no manual step: $(<"$WORK/ops1.out")"
all_log bind "serving commit $commit from the volume"
mail_stays 192.0.2.3

log "a force push is refused by the new containers, and a fast-forward arrives"
good=$commit
push --amend
git_server server
deploy git
all_log git "rejected commit $commit: it is not a fast-forward from $good"
mail_stays 192.0.2.3
git reset --quiet --soft "$good"
push
mail_is 192.0.2.4
log passed
