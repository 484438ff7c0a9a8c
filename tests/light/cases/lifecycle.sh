# A project that relies on the life cycle of Compose is adopted, updated and booted.
#
# `init` runs once. `one` is healthy only once `two` has joined it, which `two` does when it starts, and `a-client`
# needs that health. `mail` has a domain name, and writes to a directory of another user. `worker` writes its
# /etc/hosts, and reads a secret after it has dropped its privileges.
start_light_hosts ops100
cat >"$source/web/serve.sh" <<'END'
#!/bin/sh
trap 'exit 0' TERM
case $ROLE in
  init) echo "$VERSION" >>/shared/runs && touch /done && sleep 2 && exit "${STATUS:-0}" ;;
  one) mkdir -p /tmp/www && httpd -v -f -p 80 -h /tmp/www 2>/tmp/requests & ;;
  two) until wget -qS -O /dev/null http://one/join 2>&1 | grep -q HTTP; do sleep 1; done ;;
  worker) echo '10.9.9.9 own' >>/etc/hosts || exit ;;
esac
while :; do
  sleep 1
  if [ "$ROLE $VERSION" != 'one broken' ] && grep -qs response /tmp/requests; then touch /tmp/joined; fi
done
END
printf '%s\n' '-----BEGIN-----' hunter2 '-----END-----' >"$source/key"
declare_in_project <<'END'
let version = "first"
volume shared { host_path = "/srv/shared" }
volume spool { host_path = "/srv/spool" }
secret key { command = ["cat", "key"], mount_as = "TLS_KEY.pem", owner = "0:999", mode = "0440" }

component service member from small {
  on      = "ops100"
  restart = "no"
  adopts  = "p/\(self.name)"
  env { ROLE = self.name }
}

service init from member { completes = true, env { VERSION = version }, mounts { "/shared" = shared } }
service one from member {
  env { VERSION = version }
  health { command = ["test", "-e", "/tmp/joined"], interval = 1s, start_period = 1s }
}
service two from member { after_start = [one], env { VERSION = version } }
service a-client from member { after = [one, init] }
service mail from member {
  hostname     = "mx"
  docker_flags = ["--domainname=example.org"]
  user         = "1000:1000"
  mounts { "/spool" = spool }
}
service worker from member { hostname = "box", secrets = [key] }
END
on workstation git init --quiet

inside() { on ops100 docker exec "$@"; }
field() { on ops100 docker inspect --format "{{.$2}}" "$1"; } # CONTAINER FIELD
runs() { on ops100 cat /srv/shared/runs | xargs; }
assert_working() {
  expect 0 workstation herdc status
  assert_matches '^ops100 +init +completed '
  assert_matches '^ops100 +one +healthy '
}

log "a first deployment"
deploy
assert_working
deploy
assert_output "No changes"
assert_equal "the runs" first "$(runs)"

log "the project runs under Compose"
image=$(field one Image)
on ops100 sh -ec 'docker rm --force init one two a-client mail worker; docker network create p
  chown 1001:1000 /srv/spool; chmod 0775 /srv/spool' >/dev/null
compose_run() { # SERVICE [FLAG…]
  on ops100 docker run --detach --init "--name=p-$1-1" --network=p "--network-alias=$1" "--env=ROLE=$1" \
    --label=com.docker.compose.{project=p,"service=$1",oneoff=False} "${@:2}" "$image" >/dev/null
}
compose_run init --env=VERSION=compose --volume=/srv/shared:/shared
compose_run mail --user=1000:1000 --volume=/srv/spool:/spool
for name in one two a-client worker; do
  compose_run "$name"
done
on ops100 docker wait p-init-1 >/dev/null

log "an adoption that fails at its end restores the project"
change cluster.herd '"first"' '"broken"'
refused "container one is unhealthy" herdc deploy --yes --adopt --wait 12
assert_equal "the running containers" "p-a-client-1 p-mail-1 p-one-1 p-two-1 p-worker-1" \
  "$(on ops100 docker ps --format '{{.Names}}' | sort | xargs)"
assert_equal "the runs" "first compose broken" "$(runs)"

log "an adoption"
change cluster.herd '"broken"' '"adopted"'
deploy --adopt
deploy --prune --only mail
expect 0 workstation herdc deploy --prune --dry-run
assert_output 'adopted containers: remove' mail.pre-herd
deploy --prune
assert_working
assert_empty "the adopted containers" on ops100 docker ps --all --quiet --filter name=pre-herd
inside mail touch /spool/letter
assert_equal "the name of mail" mx.example.org "$(inside mail hostname -f)"
for name in mail worker; do
  address=$(field "$name" 'NetworkSettings.Networks | json' | jq -r '.[].IPAddress')
  assert_equal "the address of $name" "$address" "$(inside "$name" hostname -i)"
done
inside worker grep -q own /etc/hosts
inside --user 999:999 worker cat /run/secrets/TLS_KEY.pem | cmp - "$source/key"
expect 1 ops100 docker exec --user 998:998 worker cat /run/secrets/TLS_KEY.pem
expect 1 ops100 setpriv --reuid=999 --regid=999 --clear-groups cat /var/lib/herd/secrets/worker/TLS_KEY.pem

log "an update of all, with a new name and a new secret"
change cluster.herd '"adopted"' '"updated"'
change key hunter2 hunter3
change cluster.herd 'secrets = [key]' 'secrets = [key], extra_hosts { "far" = "10.8.8.8" }'
deploy
assert_working
inside worker grep -q hunter3 /run/secrets/TLS_KEY.pem
assert_equal "the names" "far own" "$(inside worker grep -owE 'far|own' /etc/hosts | xargs)"

log "a boot starts what was stopped, but not what has completed"
on ops100 sh -ec 'docker exec one rm -f /tmp/joined /tmp/requests; docker stop one two a-client mail worker' >/dev/null
refused exited herdc status
expect 0 ops100 env HERD_BOOT=yes /var/lib/herd/tree/e2e/core/ops-up.sh
assert_working
assert_equal "the runs" "first compose broken adopted updated" "$(runs)"

log "an update that stays unhealthy is rolled back, with the service that has joined it"
variables_of() { field "$1" Config.Env | tr -d '[]' | xargs -n 1 | sort; } # their order varies between containers
before="$(field one Id) $(variables_of two)"
change cluster.herd '"updated"' '"broken"'
refused "container one is unhealthy" herdc deploy --yes --wait 12 --only one,two
assert_equal "one and two" "$before" "$(field one Id) $(variables_of two)"
change cluster.herd '"broken"' '"updated"'

log "a worker that exits with status 0 has not completed, whoever has stopped it"
on ops100 kill "$(field worker State.Pid)"
on ops100 docker wait worker >/dev/null
assert_equal "its exit status" 0 "$(field worker State.ExitCode)"
refused exited herdc status
deploy
assert_equal "its state" running "$(field worker State.Status)"

log "a new secret must reach all of its users"
change cluster.herd 'after = [one, init]' 'after = [one, init], secrets = [key]'
deploy --only a-client
change key hunter3 hunter4
refused 'the secret key has changed, but worker would keep its old value; add worker to --only' \
  herdc deploy --yes --only a-client
inside a-client grep -q hunter3 /run/secrets/key
deploy --only a-client,worker

log "a run that fails is rolled back, and the previous one is not repeated"
change cluster.herd 'mounts { "/shared"' 'env { STATUS = "3" }, mounts { "/shared"'
refused "exit code 3" herdc deploy --yes
assert_equal "the runs" "first compose broken adopted updated updated" "$(runs)"
