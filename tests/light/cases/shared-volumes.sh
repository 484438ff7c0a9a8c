# A service with a SQLite database and `share_volumes` is updated on one host, while a client writes through the proxy.
start_light_hosts ops100
declare_proxy_image

# Creates the build context of the app, with this machine's Python.
write_context() {
  local directory=$source/notes/root library
  library=$(/usr/bin/python3 -c 'import os; print(os.path.dirname(os.__file__))')
  mkdir -p "$directory"
  tar --create --dereference --exclude=__pycache__ --exclude='config-*' --exclude=test /usr/bin/python3 "$library" \
    2>/dev/null | tar --extract --directory="$directory"
  ldd /usr/bin/python3 "$library"/lib-dynload/_sqlite3.* | grep -oE '/[^ ]+[^: ] ' | sort -u |
    xargs cp --parents --target-directory="$directory"
  cp "$light/cases/shared-volumes/app.py" "$directory/"
  printf '%s\n' 'FROM scratch' 'COPY root /' 'VOLUME /uploads' 'CMD ["/usr/bin/python3", "/app.py"]' \
    >"$source/notes/Dockerfile"
}

write_context
declare_in_project <<'END'
image notes-image {
  name       = "notes"
  dockerfile = "notes/Dockerfile"
  hermetic   = true

  allow HERD6050 because "the tests copy the host's Python"
}

volume data { host_path = "/srv/notes" }

service notes from small {
  image  = notes-image
  on     = ops
  memory = 64MiB
  env { VERSION = "v1" }
  ports { http = { listen = 8080, publish = false } }
  mounts { "/data" = data }
  health { path = "/", start_period = 10s, interval = 1s }
  upgrade { share_volumes = true }

  allow HERD4142 because "an anonymous volume must be shared too"
}

proxy www {
  on    = ops
  image = proxy-image
  route "*" { to = notes.ports.http, check = "/", interval = 1s }
}
END

in_app() { on ops100 docker exec notes /usr/bin/python3 -c "$1"; } # CODE
assert_version() { assert_equal "the version" "$1" "$(at_switch curl --silent "http://$network.100/")"; }

deploy
in_app 'open("/uploads/picture", "w").write("cheese")'
# shellcheck disable=SC2016 # the inner shell expands these
start writes nsenter --net="$switch" bash -c 'for ((n = 1; ; ++n)); do
  curl --silent --output /dev/null --write-out "%{http_code} $n\n" --request POST "http://$0/$n"; sleep 0.05
done' "$network.100"
writer=$started

log "the new container is promoted"
change cluster.herd '"v1"' '"v2"'
deploy
assert_output 'the new container starts first'
assert_version v2

log "a version that fails receives no request"
change cluster.herd '"v2"' '"broken"'
refused 'the new version of notes is unhealthy' herdc deploy --yes --wait 10
assert_version v2

log "with an alias, it starts twice"
change cluster.herd 'env { VERSION = "broken" }' 'env { VERSION = "v3" }, aliases = ["memos"]'
deploy
assert_version v3

stop "$writer"
assert_equal "the statuses of the requests" 200 "$(cut -d ' ' -f 1 "$WORK/writes.log" | sort -u)"
written=$(tail -n 1 "$WORK/writes.log" | cut -d ' ' -f 2)
assert_equal "the rows and the database" "$written ok" "$(in_app "import sqlite3
query = lambda text: sqlite3.connect('/data/notes.db').execute(text).fetchone()[0]
print(query('SELECT count(DISTINCT number) FROM notes WHERE number <= $written'), query('PRAGMA integrity_check'))")"
assert_equal "the upload" cheese "$(in_app 'print(open("/uploads/picture").read())')"
expect 0 workstation herdc status
report "$written rows were written during three updates, and no request failed"
