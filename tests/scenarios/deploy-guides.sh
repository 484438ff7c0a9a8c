# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh
# Follows the guides with the project of `herdc init`, and rewrites their blocks `console recorded NAME`:
#
#   HERDC=build/quick/herdc tests/scenarios/run.sh tests/scenarios/deploy-guides.sh
require ansible-playbook
transcripts=$root/build/transcripts
rm -rf "$transcripts"
mkdir -p "$transcripts"

# Gives the hosts the names and the addresses that the guides use. A terminal would erase the lines about work in
# progress, which end in dots.
as_in_guides() {
  sed -E "/\.\.\.( .*)?$/d; s/ +$//; s/web3/web1/g; s/web4/web2/g
    s/$network\.3\b/10.0.1.1/g; s/$network\.4\b/10.0.1.2/g; s/$network\.130\b/10.0.1.9/g"
}

# record NAME STATUS COMMAND [SCRIPT]: runs a command on the workstation, and appends it to a transcript. SCRIPT is for
# sed, and selects the lines of the output.
record() {
  local name=$1 status=$2 command=$3 selection=${4-}
  expect "$status" workstation bash -c "$command"
  show_output
  printf '$ %s\n%s\n' "$command" "$output" | as_in_guides >>"$transcripts/$name.complete"
  { printf '$ %s\n' "$command" && sed -E "$selection" <<<"$output"; } | as_in_guides >>"$transcripts/$name"
}

# The workstation has no bridge network, so the builds of its deployments need an option that the guides leave out.
build_images() { expect 0 workstation herdc build --images --build-network host; }
from_plan='/^[-+~] |^No changes/,$!d'
without_traceback='/\| /{/ModuleNotFound|refused/!d}; / tag |image: sha256/d'
page="curl --silent http://$network.3/"

machines=(web3 web4)
start_machines
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
write_starter
sed -i 's/^cluster herd/cluster shop/' "$source/cluster.herd"
echo 'secret backup-login {}' >>"$source/cluster.herd"
create_sftp_keys
start_sftp_server
store_secret backup-login <"$source/secrets/ssh"
rm -r "$source/secrets"
change cluster.herd '"/srv/\(cluster.name)/backups"' "\"sftp://admin@$(address_of ops130)/backups\",
  credentials = backup-login, known_hosts = template(\"known_hosts\")"
echo 'export USER=alice' >>"$home/environment"
use_cached_images

log "the first deployment"
record first-deployment 0 'herdc deploy --yes' '/^Deploy web/,$!d'
record first-deployment 0 "$page"
commit "Add the shop"
record status 0 'herdc status'
record sql 0 "herdc exec db -- psql app --command 'SELECT count(*) FROM visits'"
record backup 0 'herdc run db-backup' '$!d'
expect 0 workstation herdc run db-test-restore
record backup-status 0 'herdc status' '/BACKUP/,$!d'

log "an update, and its rollback"
change app/app.py 'Hello from herdc' 'Welcome to the shop'
build_images
commit "Change the greeting"
record update 0 'herdc deploy --yes' "$from_plan"
record history 0 'herdc history'
record rollback 0 'herdc rollback --yes'
record rollback 0 "$page"
deploy

log "a version that does not start"
change app/app.py 'import psycopg2' 'import psycopg'
build_images
record failed-update 1 'herdc deploy --yes' "/^Deploy web/,\$!d; $without_traceback"
record failed-logs 0 'herdc logs web --previous --grep Error --tail 100'
on workstation git checkout --quiet .

log "a new route, and a new password"
change cluster.herd '  route "*"' $'  route "old.example.com" { redirect = "https://example.com" }\n  route "*"'
record route 0 'herdc deploy --yes' "$from_plan"
record route 0 "curl --silent --head --header 'Host: old.example.com' http://$network.3/"
commit "Redirect the old domain"
openssl rand -hex 24 | store_secret db-password
record rotation 0 'herdc deploy --dry-run' "$from_plan"
deploy
commit "Rotate the password"

log "the scripts on a host"
script=/var/lib/herd/releases/shop/services/web/core/web.sh
record script 0 "ssh admin@$network.3 sudo $script --status"
record print 0 "ssh admin@$network.3 sudo $script --print"
over_ssh web3 "export PGPASSWORD=\$(cat /var/lib/herd/env-secrets/web/db-password)
  $script --print >/tmp/web.sh
  docker stop web && docker rename web web-broken
  sh /tmp/web.sh"
wait_for 30 "the manual container" on web3 docker exec web wget --quiet --spider http://127.0.0.1:8000/health
over_ssh web3 'docker rm --force web && docker rename web-broken web'
deploy

log "the playbook"
cat >>"$home/environment" <<END
export ANSIBLE_CONFIG=generated/shop/ansible/ansible.cfg
export ANSIBLE_VAULT_PASSWORD_FILE=$(on workstation sh -c 'echo /root/.config/herdc/keys/*')
END
playbook='ansible-playbook generated/shop/ansible/site.yml'
expect 0 workstation bash -c "$playbook" # it installs Python, without which a dry run knows nothing
change cluster.herd 'memory = 256MiB' 'memory = 384MiB'
build_images
commit "Give web more memory"
record playbook-check 0 "$playbook --check" '/^changed:/!d'
record playbook 0 "$playbook" '/^TASK .*Report the result/,$!d'
change app/app.py 'import psycopg2' 'import psycopg'
build_images
commit "Break the app"
record failed-playbook 2 "$playbook" "/^TASK .*Report the result/,/^\$/!d; $without_traceback"
on workstation git revert --no-edit HEAD >/dev/null
deploy

log "the host of the database dies"
power_off web3
record dead-status 1 'herdc status'
change cluster.herd 'machines servers {' $'machines servers {\n  retired = ["web3"]'
change cluster.herd '"web3" # the data' '"web4" # the data'
record restore 0 'herdc deploy --yes --restore db-data' \
  '/^warning|^~ backup|^    db-data|^The latest/b; /^Deployed/,$!d'
record restore 0 "curl --silent http://$network.4/"

"$scenarios/insert_transcripts.py" "$transcripts" "$root/docs"
