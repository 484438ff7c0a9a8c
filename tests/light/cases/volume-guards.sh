# What only a host can see: files that a mount would hide, the version of a database's data, a missing disk without a
# guard, and the crashes of a file that was rolled back.
start_light_hosts ops100
cat >>"$source/web/Dockerfile" <<'END'
COPY alpine-release /etc/
ENV PG_MAJOR=17 PG_VERSION=17.1
END
echo 3.21.2 >"$source/web/alpine-release"
echo good >"$source/app.conf"
cat >"$source/web/serve.sh" <<'END'
check() { ! grep -qs bad /etc/app/app.conf || exit 1; }
trap check USR1
trap exit TERM
check
while :; do sleep 0.1; done
END
on ops100 sh -c 'mkdir -p /mnt/share && mount -t tmpfs -o ro share /mnt/share'
declare_in_project <<'END'
volume rows { host_path = "/srv/rows" }
volume big { host_path = "/srv/big" }
volume share { external { driver = "local", options { type = "none", o = "bind", device = "/mnt/share" } } }

service db from small {
  on = ops
  env { POSTGRES_USER = "app" }
  mounts { "/var/lib/postgresql" = rows }
} # db

service app from small {
  on = ops
  config { files = ["app.conf"], to = "/etc/app", reload = "SIGUSR1" }
  mounts { "/share" = { volume = share, read_only = true } }
}
END
deploy

log "a new mount does not hide files"
uploads=/var/lib/postgresql/uploads
on ops100 docker exec db sh -c "mkdir $uploads && echo bytes >$uploads/photo"
change cluster.herd '= rows }' "= rows, \"$uploads\" = big }, tmpfs { \"/var/lib/postgresql/run\" = 1MiB }"
refused "would hide the files that db has in /srv/rows/uploads" herdc deploy --dry-run
refused "Copy them to /srv/big" herdc deploy --yes
on ops100 cp -a /srv/rows/uploads /srv/big
deploy "--allow-data-change=$uploads"
expect 0 ops100 docker exec db test -s "$uploads/photo"
on ops100 touch /srv/rows/run/hidden # it must not count, because the tmpfs is not new
deploy --dry-run

log "a database that returns does not start on another release of Alpine"
cp "$source/cluster.herd" "$WORK/with-db.herd"
sed -i '/^service db /,/} # db/d' "$source/cluster.herd"
deploy --prune
cp "$WORK/with-db.herd" "$source/cluster.herd"
echo 3.22.0 >"$source/web/alpine-release"
refused "(/etc/alpine-release: '3.21.2' -> '3.22.0')" herdc deploy --yes --only db
echo 3.21.5 >"$source/web/alpine-release"
deploy

log "the crashes of a bad file do not count against the good one"
echo bad >"$source/app.conf"
refused "failed to reload" herdc deploy --yes --only app
assert_equal "the restarts" 0 "$(on ops100 docker inspect --format '{{.RestartCount}}' app)"
echo good >"$source/app.conf"
deploy --wait 10
expect 0 workstation herdc status

log "the status reports a missing disk that root could not write to"
on ops100 umount /mnt/share
refused "/mnt/share, which is not mounted" herdc status
on ops100 mount -t tmpfs -o ro share /mnt/share
expect 0 workstation herdc status
