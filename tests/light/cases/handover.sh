# A port passes from a service to a new proxy, and a route with its volume to a new service, each in one deployment
# under load. A handover that fails is undone, and no upload that was acknowledged is ever lost.
require python3
start_light_hosts ops100 ops110
cp "$light/cases/handover/respond.sh" "$source/web/"
printf '%s\n' 'COPY respond.sh /bin/' 'CMD ["nc", "-ll", "-p", "8080", "-e", "sh", "/bin/respond.sh"]' \
  >>"$source/web/Dockerfile"
declare_proxy_image
declare_in_project <<'END'
volume uploads { host_path = "/srv/uploads" }

component service site from small {
  on          = ops
  replication = "stateless" # the test collects the uploads from both hosts
  health { path = "/", start_period = 1s, interval = 1s }
}

service web from site {
  env { NAME = "web" }
  ports { http = { listen = 8080, host_port = 80, allow_from = "0.0.0.0/0" } }
  mounts { "/media" = uploads }
}
END
deploy

mkdir -p "${requests%/*}"
for host in "${machines[@]}"; do
  start "load-$host" nsenter --net="$switch" "$light/cases/handover/load.py" "$requests" "$(address_of "$host")"
done

# responses PATH_PATTERN: prints the distinct "STATUS BODY" of the requests since `begin_case`.
responses() { tail -n "+$first_request" "$requests" | awk -v path="$1" '$3 ~ path { print $4, $5 }' | sort -u; }

begin_case() {
  log "$1"
  touch "$requests"
  first_request=$(($(wc -l <"$requests") + 1))
}

# upload HOST: prints the body of the response to a new upload, which is not in the log.
upload() {
  at_switch curl --silent --max-time 10 --header 'Host: www.test.example.com' "http://$(address_of "$1")/media/probe"
}

answers_upload() { [[ $(upload "$1") == "$2" ]]; }

# assert_uploads_go_to SERVICE: also checks that the volumes have each upload that was acknowledged so far.
assert_uploads_go_to() {
  local host acknowledged stored
  for host in "${machines[@]}"; do
    wait_for 30 "an upload to $1 through $host" answers_upload "$host" "$1"
  done
  acknowledged=$(awk '$4 == 200 && sub("^/media/", "", $3) { print $3 }' "$requests" | sort)
  stored=$(for host in "${machines[@]}"; do on "$host" ls /srv/uploads; done | sort)
  [[ -n $acknowledged ]] || fail "no upload was acknowledged"
  assert_equal "the lost uploads" "" "$(comm -23 <(echo "$acknowledged") <(echo "$stored"))"
}

# Prints the longest time in which a host has answered no request for PATH_PATTERN, since `begin_case`.
longest_gap() {
  tail -n "+$first_request" "$requests" | awk -v path="$1" '$3 ~ path && $4 == 200 {
    if ($2 in last && $1 - last[$2] > gap) gap = $1 - last[$2]
    last[$2] = $1
  } END { print gap " s" }'
}

begin_case "a port returns to its service if the new proxy's check fails"
change cluster.herd 'host_port = 80, allow_from = "0.0.0.0/0"' 'host_port = 8080'
declare_in_project <<'END'
proxy edge {
  on    = ops
  image = proxy-image
  route "www.test.example.com" { to = web.ports.http, check = "/missing", interval = 2s }
}
END
before=$(instances web | tail -n 1)
refused "no server passes the health check" herdc deploy --yes
assert_equal "the second host" "$before" "$(instances web | tail -n 1)"
assert_equal "the containers" web "$(on ops100 docker ps --format '{{.Names}}')"
assert_uploads_go_to web

begin_case "one deployment hands the port over, host by host"
change cluster.herd '"/missing"' '"/"'
refused "add web to --only" herdc deploy --yes --only edge
deploy
[[ $output != *HERD7038* ]] || fail "the deployment warned about the port: $output"
assert_uploads_go_to web
report "port 80 was closed for $(longest_gap '^/$')"

begin_case "a route and its volume return if the new service never becomes healthy"
change cluster.herd '  mounts { "/media" = uploads }' '}

service media from site {
  env { NAME = "media", BROKEN = "yes" }
  ports { http = { listen = 8080, host_port = 8081 } }
  mounts { "/media" = uploads }'
change cluster.herd '  route "' '  route "www.test.example.com/media" { to = media.ports.http, interval = 2s }
  route "'
moving=(--allow-data-change uploads)
refused "add ops110 to --limit" herdc deploy --yes "${moving[@]}" --limit ops100
refused "media: add failed" herdc deploy --yes "${moving[@]}" --wait 10
assert_uploads_go_to web

begin_case "one deployment moves the route, which answers 503 meanwhile"
change cluster.herd ', BROKEN = "yes"' ''
deploy "${moving[@]}"
assert_uploads_go_to media
assert_equal "the responses to pages" "200 web" "$(responses '^/$')"
assert_equal "the failed uploads" "503 This" "$(responses '^/media' | grep -v ^200)"
report "uploads were refused for $(longest_gap '^/media')"
expect 0 workstation herdc status

begin_case "a rollback moves it back, although it is interrupted and the proxy restarts"
refused "pass --prune to remove media" herdc rollback --yes "${moving[@]}"
# Without --to, a rollback after an unfinished one would return to the last successful deployment.
[[ $output =~ 'Roll back to '([^ ]+): ]] || fail "the rollback did not name its entry: $output"
moving+=(--to "${BASH_REMATCH[1]}")
# The signal arrives while the rollback waits for this call, which is the first one after it has held the route.
write_file ops100 /run/bin/docker 0755 <<END
#!/bin/bash
if [[ \$* == 'stop media' ]]; then
  touch "$WORK/ops100/stopping"
  while [[ -e "$WORK/ops100/stopping" ]]; do sleep 0.1; done
fi
exec $docker "\$@"
END
start rollback on workstation setsid --wait env --default-signal sh -c \
  "echo \$\$ >/root/group; exec herdc rollback --yes --prune ${moving[*]}"
rollback=$started
wait_for 120 "the stop of media" test -e "$WORK/ops100/stopping"
send KILL
wait "$rollback" || true
on ops100 rm /run/bin/docker
rm "$WORK/ops100/stopping"
on ops110 docker restart --time 1 edge >/dev/null
wait_for 30 "the held route" answers_upload ops110 "This route is being moved."
refused "answer 503" herdc status
expect 0 workstation herdc rollback --yes --prune "${moving[@]}"
assert_uploads_go_to web
assert_equal "the hosts of media" "" "$(for host in "${machines[@]}"; do inspect_containers "$host" media; done |
  only_existing)"
report "$(grep -c ' /media/.* 200 ' "$requests") uploads were acknowledged, and none was lost"
