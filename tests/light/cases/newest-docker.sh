# All machines have Docker's newest client, which prints some fields differently: an empty address is `invalid IP`.
clients=$("$harness/conda.sh" docker-newest) || exit
mkdir -p "$home/bin" "$WORK/client"
ln -s "$clients/docker" "$home/bin/"
ln -s "$clients/docker" "$WORK/client/"
host_options+=(--bind "$WORK/client:/run/bin")

# shellcheck source=tests/light/cases/deploy.sh
source "$light/cases/deploy.sh"
expect 0 ops100 docker version --format '{{.Client.Version}}'
assert_matches '^29\.'

log "a service on the host's network passes its health check"
declare_in_project <<'END'
service node from small {
  on      = "ops100"
  network = "host"
  args    = ["sh", "-c", "mkdir /www && echo up >/www/index.html && exec httpd -f -p 9100 -h /www"]
  ports { metrics = 9100 }
  health { path = "/", start_period = 1s, interval = 1s }
  allow HERD4110 because "a container on the host's network has no address of its own"
}
END
deploy --wait 20
expect 0 workstation herdc status
assert_matches '^ops100 +node +healthy '
