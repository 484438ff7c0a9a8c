# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Light hosts, and the workstation that deploys to them. The helpers of the deployment scenarios work on both.

images=''       # the cache entry with the images that each dockerd starts with; see use_library
host_options=() # further options of virtual_host.sh for each host, such as --bind

# Makes the standard input the source, instead of the usual project, and builds its images or takes them from the cache.
# Call it before start_light_hosts. The source can use the standard library.
use_library() {
  require docker-registry skopeo debootstrap
  mkdir -p "$source"
  cat >"$source/cluster.herd"
  pin_to_mirror "$source"
  use_cached_project
}

# Does the same for a project that is already in $source, and pinned.
use_cached_project() {
  compile
  cached_images "$source"
  # Auditing the images takes minutes, so the tests that share them also share the passed audits.
  mkdir -p "$images/audits" "$home/.local/state/herdc"
  ln -sfn "$images/audits" "$home/.local/state/herdc/audits"
  jq --slurpfile built "$images/built.json" '.images.e2e = $built[0].images' "$source/herd.lock" >"$WORK/herd.lock"
  mv "$WORK/herd.lock" "$source/"
}

# start_light_hosts HOST…: starts ops100 and any further hosts, and the workstation with a copy of the project.
start_light_hosts() {
  local host
  machines=("$@")
  if [[ -z $images ]]; then
    cp -r "$light/project" "$source"
    cp /usr/bin/busybox "$source/web/"
    change cluster.herd 100..100 "100..${machines[-1]#ops}"
  fi
  mkdir -p "$disks" "$home"/{bin,hosts}
  mount -t tmpfs tmpfs "$disks"

  start_switch
  start_light_workstation
  for host in "${machines[@]}"; do
    boot_light_host "$host"
  done
  for host in workstation "${machines[@]}"; do
    wait_for 60 "dockerd on $host" on "$host" docker version
  done
  log "the machines are up"
}

# boot_light_host HOST: starts an overlay of the real host with a dockerd, and does not wait for that to respond. The
# host keeps its files after `power_off`, but runs no boot unit.
boot_light_host() {
  local host=$1
  if [[ ! -d $disks/$host ]]; then
    mkdir -p "$WORK/$host"
    make_disk "$host" "$disks/$host"
    make_disk "$host" "$disks/$host-root"
    copy_images "$disks/$host"
  fi
  start "$host" "$harness/virtual_host.sh" --name "$host" --address "$(address_of "$host")/24" --switch "$switch" \
    --work "$WORK/$host" --disk "$disks/$host-root" --bind "$disks/$host:/var/lib/docker" "${host_options[@]}" -- \
    bash -c 'touch /run/booted; while :; do sleep infinity & wait; done'
  machine_process["$host"]=$started
  wait_for 20 "host $host" booted "$host"
  echo "${machine_pid[$host]}" >"$home/hosts/$(address_of "$host")"

  # With these files, prepare.sh needs neither apt nor a restart of Docker.
  printf '%s\n' 'Package: chrony' 'Status: install ok installed' 'Version: 1' 'Architecture: all' 'Maintainer: none' \
    'Description: none' | write_file "$host" /var/lib/dpkg/status
  write_file "$host" /etc/docker/daemon.json <<<'{ "live-restore": true, "log-opts": { "max-size": "10m" } }'
  write_file "$host" /root/environment <<<"export PATH=/run/bin:\$PATH"
  flush_disks "$host"
  on "$host" sh -c '[ ! -e /etc/herd/firewall/load ] || /etc/herd/firewall/load' # as Docker's unit does
  on "$host" sh -c '[ ! -e /etc/herd/wireguard/tunnel ] || /etc/herd/wireguard/tunnel start'
  start "$host-dockerd" on "$host" dockerd --insecure-registry "$network.1:5000" --cgroup-parent "/${WORK##*/}"
}

# power_on HOST: boots a host again, and waits for its dockerd.
power_on() {
  boot_light_host "$1"
  wait_for 60 "dockerd on $1" on "$1" docker version
}

# The workstation shares the test's processes, so that its `ssh` can enter the hosts, and the network of the switch.
start_light_workstation() {
  cp "$HERDC" "$home/bin/herdc"
  cp "$harness/light_ssh.sh" "$home/bin/ssh"
  echo "export PATH=/root/bin:\$PATH" >"$home/environment"
  printf '[user]\nname = Test\nemail = test@example.com\n' >"$home/.gitconfig"
  mkdir -p "$WORK/workstation" "$disks"/workstation/{docker,etc,scratch}
  copy_images "$disks/workstation/docker"

  # shellcheck disable=SC2016 # the inner shell expands these
  start workstation nsenter --net="$switch" unshare --mount --propagation private sh -ec '
    mount -t overlay -o "lowerdir=/etc,upperdir=$0/etc,workdir=$0/scratch" overlay /etc
    mount -t tmpfs tmpfs /run
    mount -t tmpfs tmpfs /srv
    mkdir /srv/herd
    mount --bind "$1" /srv/herd
    mount --bind "$2" /root
    touch "$0/booted"
    exec sleep infinity' "$disks/workstation" "$source" "$home"
  machine_pid[workstation]=$started
  wait_for 20 "the workstation" test -e "$disks/workstation/booted"
  start workstation-dockerd on workstation dockerd --data-root "$disks/workstation/docker" --bridge=none \
    --iptables=false --insecure-registry "$network.1:5000" --cgroup-parent "/${WORK##*/}"
}

# Starts a registry without TLS, which logs to $WORK/registry.log, and makes it that of the project.
start_light_registry() {
  local registry=$network.1:5000
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $WORK/registry } }, http: { addr: ':5000' } }" \
    >"$WORK/registry.yml"
  start registry at_switch docker-registry serve "$WORK/registry.yml"
  wait_for 20 "the registry" at_switch curl --fail "http://$registry/v2/"
  mkdir -p "$home/.config/containers"
  printf '%s\n' '[[registry]]' "location = \"$registry\"" 'insecure = true' >"$home/.config/containers/registries.conf"
  change cluster.herd 'domain =' "registry = \"$registry\", domain ="
}

copy_images() { # DATA_DIRECTORY
  if [[ -n $images ]]; then
    cp -aT "$images/docker" "$1"
  fi
}

# write_file HOST PATH [MODE]: writes the standard input to a file.
write_file() { on "$1" install -D -m "${3:-0644}" /dev/stdin "$2"; }

# record_docker_calls HOST: from now on, appends the arguments of each call of `docker` to $WORK/HOST/calls.
record_docker_calls() {
  write_file "$1" /run/bin/docker 0755 <<END
#!/bin/bash
words="\$*"
echo "\${words//[[:cntrl:]]/ }" >>"$WORK/$1/calls"
exec $docker "\$@"
END
}

# assert_replaced SERVICE INSTANCES: no container has an ID that it had when `instances` printed INSTANCES.
assert_replaced() {
  local present id
  present=$(instances "$1" | only_existing | cut -d ' ' -f 3)
  for id in $present; do
    [[ $2 != *"$id"* ]] || fail "container $id was not replaced"
  done
}

# --- A service with a page, a secret, and a row in each kind of volume ---

tables=(/bound/table /named/table /anonymous/table)

# declare_web HOSTS: HOSTS is the value of its field `on`.
declare_web() {
  echo 'VOLUME /anonymous' >>"$source/web/Dockerfile"
  declare_in_project <<END
volume bound { host_path = "/srv/bound" }
volume named {}
secret token { command = ["echo", "hunter2"] }

service web from small {
  on      = $1
  memory  = 64MiB
  cpus    = 0.5
  restart = "always"
  secrets = [token]
  env { VERSION = "v1" }
  ports { http = 8080 }
  mounts { "/bound" = bound, "/named" = named }
  health { path = "/", start_period = 1s, interval = 1s }

  allow HERD4142 because "an anonymous volume must survive too"
}
END
}

write_rows() {
  local host
  for host in "${machines[@]}"; do
    on "$host" docker exec --interactive web tee "${tables[@]}" <<<"$host" >/dev/null
  done
}

assert_rows() {
  local host
  for host in "${machines[@]}"; do
    assert_equal "the rows on $host" "$host $host $host" "$(on "$host" docker exec web cat "${tables[@]}" | xargs)"
  done
}

# --- A proxy ---

# Declares `proxy-image`, which has the scripts of std.haproxy.image, and this machine's programs instead of packages.
declare_proxy_image() {
  local directory=$source/proxy/root name program
  local -a programs=(awk bash cat chmod chown cp curl cut env find getent grep haproxy mkdir mktemp mv rm sed sh
    sha256sum sleep socat sort tee timeout)
  require "${programs[@]}"
  mkdir -p "$directory"/{bin,etc,tmp,usr/local/{bin,lib}}
  for name in "${programs[@]}"; do
    program=$(type -P "$name")
    cp "$program" "$directory/bin/$name"
    ldd "$program"
  done | grep -oE '/[^ ]+' | sort -u | xargs cp --parents --target-directory="$directory"
  install "$root/stdlib/haproxy/start.sh" "$directory/usr/local/bin/haproxy-start"
  cp "$root/stdlib/haproxy/state.awk" "$directory/usr/local/lib/haproxy-state.awk"
  printf '%s\n' root:x:0:0::/: haproxy:x:499:499::/: >"$directory/etc/passwd"
  printf '%s\n' root:x:0: haproxy:x:499: >"$directory/etc/group"
  touch "$directory/tmp/.keep"
  printf '%s\n' 'FROM scratch' 'COPY root /' 'ENTRYPOINT ["/usr/local/bin/haproxy-start"]' \
    'HEALTHCHECK --interval=2s CMD ["/usr/local/bin/haproxy-start", "health"]' >"$source/proxy/Dockerfile"
  declare_in_project <<'END'
image proxy-image {
  name        = "proxy"
  dockerfile  = "proxy/Dockerfile"
  replication = "stateless"
  hermetic    = true

  allow HERD6028 because "the tests copy the host's HAProxy"
}
END
}
