# With a registry, the audit of a new image downloads its new layers instead of exporting all of it.
require docker-registry skopeo
start_light_hosts ops100
start_light_registry
declare_web '"ops100"'
echo 1 >"$source/web/small"
printf '%s\n' 'RUN head -c 60000000 /dev/urandom >/large' 'COPY small /' >>"$source/web/Dockerfile"
printf '%s\n' '#!/bin/sh' 'echo "$*" >>/root/calls' "exec $docker \"\$@\"" >"$home/bin/docker"
chmod +x "$home/bin/docker"

exports() { grep -c '^save ' "$home/calls" || true; }
large_downloads() { grep -cE '"GET /v2/web/blobs/\S+ HTTP/1.1" 200 [0-9]{8}' "$WORK/registry.log" || true; }

log "the first build is exported"
deploy
assert_equal "the exports" 1 "$(exports)"
assert_equal "the downloads of the large layer, by the host" 1 "$(large_downloads)"

log "the large layer of the next build is neither exported nor downloaded"
echo 2 >"$source/web/small"
deploy
assert_equal "the new file" 2 "$(on ops100 docker exec web cat /small)"
assert_equal "the exports" 1 "$(exports)"
assert_equal "the downloads of the large layer" 1 "$(large_downloads)"

log "without access to the registry, the build is exported again"
rm "$home/.config/containers/registries.conf"
echo 3 >"$source/web/small"
deploy
assert_equal "the new file" 3 "$(on ops100 docker exec web cat /small)"
assert_equal "the exports" 2 "$(exports)"
