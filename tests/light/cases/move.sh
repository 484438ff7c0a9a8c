# `herdc deploy --move` with the real rsync, under a load of writes. The commands are those of docs/how-to/move-data.md.
# The sections cover failures that are undone, a hostile source, another host or path, and retirement.
# shellcheck source=tests/light/writes/load.sh
source "$light/writes/load.sh"
require getfacl getfattr getcap
start_light_hosts ops100 ops110 ops120
accept_writes
echo 'VOLUME /anonymous' >>"$source/web/Dockerfile"
declare_proxy_image
declare_in_project <<'END'
allow HERD4101 because "each service has one host"

volume rows { host_path = "/srv/rows" }
volume named {}
volume archive { host_path = "/srv/archive" }

service web from small {
  on = "ops110" # web
  env { VERSION = "v1" }
  ports { http = { listen = 8080, allow_from = ["cluster", "10.77.0.1/32"] } }
  mounts { "/rows" = rows, "/named" = named }
  health { path = "/", start_period = 1s, interval = 500ms }

  allow HERD4142 because "an anonymous volume must move too"
}

job save {
  image    = web-image
  on       = web.hosts[0]
  schedule = "manual"
  args     = ["sh", "-c", "cp /rows/table /archive/$(date +%s%N)-$RANDOM"]
  mounts { "/rows" = { volume = rows, read_only = true }, "/archive" = archive }
}

service client from small {
  on = "ops100", links = [web], args = ["sleep", "3600"]

  allow HERD4142 because "the client does not use it"
}

proxy edge {
  on = "ops100", image = proxy-image
  route "www.test.example.com" { to = web.ports.http, interval = 2s }
}
END
deploy
at=ops110
on "$at" docker exec web sh -c 'echo named >/named/note; echo anonymous >/anonymous/note'
start_writes

declare_on() { sed -i "s/on = .* # web/on = \"$1\" # web/" "$source/cluster.herd"; } # HOST

# assert_serves_on HOST: the service has all of its data there, and its client and its route reach it.
assert_serves_on() {
  at=$1
  assert_writes_on "$at"
  assert_equal "the notes" "named anonymous" "$(on "$at" docker exec web cat /named/note /anonymous/note | xargs)"
  assert_equal "the client's page" v1 "$(on ops100 docker exec client wget -qO- http://web:8080/)"
  wait_for 20 "the route" page ops100
}

sections failures hostile hosts paths retirement
