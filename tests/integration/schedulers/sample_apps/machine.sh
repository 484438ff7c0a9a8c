#!/usr/bin/env bash
# Runs on the virtual agent of sample_apps.sh, which is also the git server.
set -euo pipefail

WORK=$1 tree=$2
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

readonly address=10.0.0.1 password="quite\\secret '\"\$x #"

launch() { # APP NAME HOST_PORT [DOCKER_OPTION...]
  "$fakes/docker_executor.py" "$tree/marathon/$1.json" "$2" "$WORK/sandboxes/$2" "${@:3}" \
    --add-host "git.example.com:$address" >/dev/null
}
install_secrets() {
  HERD_SECRETS=/run/delivered "$tree/slaves/cattle/provision.sh" --app web --app postgis --app report
}
output() { "$docker" logs "$1" 2>&1; }
fails_with() { # NAME TEXT
  [[ $(timeout 60 "$docker" wait "$1") == 1 && $(output "$1") == *"$2"* ]] ||
    fail "$1 did not fail with \"$2\": $(output "$1")"
}

start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT

log "create a git server with a deploy key, an application with two branches, and a private gem"
mkdir -p /run/sshd /run/delivered
for key in host deploy other; do ssh-keygen -q -t ed25519 -N '' -f "/tmp/$key"; done
"$integration/schedulers/sample_apps/repositories.sh" "$integration/schedulers/sample_apps" "$WORK/debs" /tmp/deploy.pub
id sshd &>/dev/null || useradd --system sshd
start sshd env LD_LIBRARY_PATH="$(echo "$WORK"/debs/usr/lib/*-linux-*)" "$WORK/debs/usr/sbin/sshd" -D -e -f /dev/null \
  -h /tmp/host -o "ListenAddress=$address"
known_host="git.example.com $(</tmp/host.pub)"

log "provision.sh installs the secrets"
ln -sf "$fakes/system_tools.sh" /usr/sbin/systemctl
printf %s "$(</tmp/deploy)" >/run/delivered/deploy-key # without its newline, as in an environment variable
printf %s "$password" >/run/delivered/postgis-password
install_secrets
! runuser -u nobody -- cat /var/lib/herd/agent/apps/web/secrets/deploy-key &>/dev/null ||
  fail "any user can read the key"
wait_for 60 "dockerd on the machine" "$docker" version

log "web serves its branch"
launch web web 31000 --env "GIT_KNOWN_HOSTS=$known_host"
launch postgis postgis 31010
curl --silent --fail --retry 90 --retry-delay 1 --retry-all-errors "http://$address:31000/" >/tmp/page ||
  fail "web: $(output web)"
[[ $(</tmp/page) == 'branch production, environment production, user 2300' ]] || fail "web responds with $(</tmp/page)"
[[ $("$docker" exec web ls /run/secrets) == deploy-key ]] || fail "web sees other secrets than its own"
before=$SECONDS
"$docker" stop web >/dev/null
((SECONDS - before < 10)) || fail "the stop signal does not reach the server"

log "web refuses another host key, and the server refuses another deploy key"
launch web impostor 31001 --env "GIT_KNOWN_HOSTS=git.example.com $(</tmp/other.pub)"
fails_with impostor 'Host key verification failed'
cp /tmp/other /run/delivered/deploy-key
install_secrets
launch web revoked 31002
fails_with revoked 'Permission denied'

log "postgis accepts the password, has PostGIS, and keeps its data for the next task"
query() { # PASSWORD STATEMENT
  "$docker" exec --env PGPASSWORD="$1" postgis psql --host "$address" --port 31010 --username postgres -XAtqc "$2"
}
check=$(jq -r '.healthChecks[0].command.value' "$tree/marathon/postgis.json")
wait_for 120 "the health check of postgis" "$docker" exec postgis sh -c "$check"
! query wrong 'select 1' &>/dev/null || fail "postgis accepts a wrong password"
query "$password" 'create table fields as select st_makeenvelope(0, 0, 3, 4) as shape'
"$docker" stop postgis >/dev/null
"$docker" rm postgis >/dev/null
launch postgis postgis 31010
wait_for 60 "the health check of postgis" "$docker" exec postgis sh -c "$check"
[[ $(query "$password" 'select st_area(shape) from fields') == 12 ]] || fail "the data was lost with the task"

log "a task reads a secret from its environment, and verifies an archive before it unpacks it"
mkdir /tmp/files
archive() {
  echo "$1" >/tmp/greeting
  tar --format=ustar --mtime=@0 --owner=0 --group=0 --numeric-owner --mode=0644 -C /tmp \
    -cf /tmp/files/greeting.tar greeting
}
archive hello
start files python3 -m http.server --bind 127.0.0.1 --directory /tmp/files 8000
wait_for 30 "the file server" curl --silent --fail http://127.0.0.1:8000/
launch report report 0
"$docker" wait report >/dev/null
[[ $("$docker" logs report 2>/dev/null) == "hello"$'\n'"$password" ]] || fail "report prints $(output report)"
archive tampered
launch report tampered 0
fails_with tampered 'did NOT match'
[[ ! -e $WORK/sandboxes/tampered/greeting ]] || fail "the wrong archive was unpacked"
