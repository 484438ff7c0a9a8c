# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with machine.sh, which sources this file
# Configuration files at several destinations, with the service `site`.

script=$tree/core/site.sh
files=$tree/core/site
in_site() { "$docker" exec site bash -c "$1" 2>&1 || true; }
site_has() { [[ $(in_site "$1") == "$2" ]] || fail "inside, \`$1\` says \`$(in_site "$1")\`, expected \`$2\`"; }
site() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}}' site; }

log "a service with one directory gets several mounts, whose sources do not exist yet"
sed "s|^config_files=.*|config_files=(core/web/web.conf)|
  s|^config_mounts=.*|config_directory=/etc/web|
  /^config_validate=/d
  \\|source=/var/lib/herd/config/site/|d
  s|--pids-limit=.*|& --mount=type=bind,source=/var/lib/herd/config/site,target=/etc/web,readonly|" \
  "$script" >"$tree/core/other.sh"
script=$tree/core/other.sh expect_script 0 "site: healthy"
expect_script 0 "replace"
site_has 'cat /etc/site.conf /srv/www/css/main.css /srv/www/host; test -s /etc/passwd && /usr/local/bin/hook' \
  $'port=8080\nh1 {}\nbox7\nhook ran'
site_has 'touch /srv/www/uploads/file && echo writable' writable
[[ ! -e /var/lib/herd/config/site/web.conf ]] || fail "a file of the previous configuration is left"
expect_script 0 "keep"

log "a running container sees a new version of a single file, and of a file in a subdirectory"
before=$(site)
echo port=8081 >"$files/etc/site.conf"
echo 'h2 {}' >"$files/srv/www/css/main.css"
chmod -x "$files/usr/local/bin/hook"
expect_script 0 "config usr/local/bin/hook: changed"
site_has 'cat /etc/site.conf /srv/www/css/main.css; test -x /usr/local/bin/hook || echo plain' \
  $'port=8081\nh2 {}\nplain'

log "validation sees the new single file, and a removed directory disappears"
echo nonsense >"$files/etc/site.conf"
expect_script 1 "nothing was changed"
echo port=8081 >"$files/etc/site.conf"
sed -i '/^config_files=/s|core/site/srv/www/css/main.css ||' "$script"
expect_script 0 "config srv/www/css/main.css: gone"
site_has 'ls /srv/www' $'host\nuploads'
[[ $(site) == "$before" ]] || fail "a reload restarted the container"

log "a single file is rolled back"
echo port=crash >"$files/etc/site.conf"
# On a busy machine, the container has crashed and restarted by the time the signal's `docker exec` returns.
mkdir "$WORK/slow"
cat >"$WORK/slow/docker" <<END
#!/bin/bash
[[ \$* == "exec site "*kill* ]] && grep -q crash /var/lib/herd/config/site/etc/site.conf || exec $docker "\$@"
state() { $docker inspect --format '{{.State.StartedAt}}' site; }
before=\$(state)
$docker "\$@"
for _ in {1..300}; do [[ \$(state) == "\$before" ]] || break; sleep 0.2; done
exit 0
END
chmod +x "$WORK/slow/docker"
PATH=$WORK/slow:$PATH expect_script 1 "restoring the previous files"
wait_for 20 "the previous file" "$docker" exec site grep -qx port=8081 /etc/site.conf
