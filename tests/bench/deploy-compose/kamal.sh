# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with deploy-compose.sh and its other parts
# Kamal 2.10 or later, if `kamal` and a statically linked `kamal-proxy` are in the PATH of run.sh. It needs Docker's
# buildx plugin too. It builds as the other tools do: with the workstation's engine, and without a Git clone. Both are
# faster than its defaults. In the jobs without a registry, it uses its local one, which it forwards over SSH.

port_of[kamal]=80
kamal_registry=localhost:5555
kamal_proxy_tag=v999.0.0 # Kamal refuses a low number, and older proxies cannot print theirs

kamal=$(PATH=$HERDC_BENCH_PATH type -P kamal) || true
kamal_proxy=$(PATH=$HERDC_BENCH_PATH type -P kamal-proxy) || kamal=''

# in_kamal_project COMMAND…: runs a command with the workstation's network, home and engine. It keeps the real file
# system, because the workstation does not have every directory in which a gem may be installed.
in_kamal_project() {
  from_host workstation env --ignore-environment --chdir="$home/kamal" HOME="$home" LANG=C.UTF-8 \
    PATH="$HERDC_BENCH_PATH" DOCKER_CONFIG="$home/kamal-login" \
    DOCKER_HOST="unix:///proc/${machine_pid[workstation]}/root/run/docker.sock" "$@"
}

# import_program HOST PROGRAM IMAGE: gives a host an image that has only this program.
import_program() {
  local directory
  directory=$(mktemp --directory --tmpdir="$WORK")
  install -D --target-directory="$directory/bin" "$2"
  mkdir "$directory/tmp"
  tar -C "$directory" -c . | on "$1" docker import --change 'ENV HOME=/home/kamal-proxy' - "$3" >/dev/null
}

import_kamal_proxy() { import_program "$1" "$kamal_proxy" "kamal-proxy:$kamal_proxy_tag"; } # HOST

# Kamal would download the image of its local registry, unless the container exists. So that one is a placeholder.
start_kamal_registry() {
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $disks/kamal-registry } }," \
    "http: { addr: '$kamal_registry' } }" >"$WORK/kamal-registry.yml"
  start kamal-registry counted from_host workstation docker-registry serve "$WORK/kamal-registry.yml"
  import_program workstation /usr/bin/busybox placeholder
  on workstation docker run --detach --name kamal-docker-registry --network none placeholder busybox sleep 1d >/dev/null
}

prepare_kamal() {
  if [[ -z $kamal ]]; then
    log "Kamal is left out, because PATH lacks kamal or kamal-proxy"
    return
  fi
  mkdir -p "$home/kamal/config"
  versions+=("Kamal $(in_kamal_project "$kamal" version)")
  start_kamal_registry
  for_each_at_once import_kamal_proxy "${peer_hosts[@]}"
}

write_kamal_project() {
  local registry="server: '$kamal_registry'"
  if [[ -n $has_registry ]]; then
    registry="server: '$registry_address', username: ci, password: $registry_password"
  fi
  write_context kamal "$home/kamal/web"
  cat >"$home/kamal/config/deploy.yml" <<END
service: web
image: kamal
servers:
  web:
    hosts: [$(addresses_for kamal | paste -s -d ,)]
    options: { init: true, memory: 32m, cpus: 0.5 }
env: { clear: { SETTING: $setting } }
boot: { limit: $batch_size }
proxy:
  host: example.com
  app_port: 8080
  healthcheck: { path: / }
  run: { repository: kamal-proxy, version: $kamal_proxy_tag }
registry: { $registry }
builder: { arch: $(dpkg --print-architecture), driver: docker, context: web, dockerfile: web/Dockerfile }
ssh: { user: admin, config: false }
END
}

run_kamal() { in_kamal_project "$kamal" deploy --version "v$version"; }
