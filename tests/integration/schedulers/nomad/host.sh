# shellcheck shell=bash disable=SC2154 # $integration and $root come from sandbox.sh
# Helpers for tests with a real Nomad and a real dockerd on a virtual host. Source this file after sandbox.sh.

# enter_nomad_host "$@": runs the calling script again on the virtual host `box1`, whose address is 10.82.0.5, and
# returns only there. The working directory is then $WORK/project, and `nomad` and `herdc` are in PATH.
enter_nomad_host() {
  local directory
  if [[ ${1-} == --on-host ]]; then
    WORK=$2
    ln -s /proc/self/fd /dev/fd # for process substitution; normally the init system creates it
    export PATH=$WORK/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=$WORK
    cd "$WORK/project" || exit
    return
  fi
  require_herdc
  require "$docker" dockerd ip iptables busybox curl jq openssl setpriv
  if [[ -z ${WORK-} ]]; then
    directory=$("$harness/conda.sh" nomad) || exit
    isolate "$directory"
  fi
  mkdir -p "$WORK"/{bin,project,docker,nomad}
  cp --dereference --link "$1/nomad" "$WORK/bin" 2>/dev/null || cp --dereference "$1/nomad" "$WORK/bin"
  cp "$HERDC" "$WORK/bin/herdc"
  cp "$root/tests/golden/nomad/jobs/herd.lock" "$WORK/project"
  "$harness/virtual_host.sh" --name box1 --address 10.82.0.5/24 --work "$WORK" --bind "$WORK/docker:/var/lib/docker" \
    --bind "$WORK/nomad:/var/lib/nomad" -- \
    "$harness/init.sh" "${WORK##*/}-box1" "$integration/schedulers/${0##*/}" --on-host "$WORK"
  exit
}

# start_nomad OPTION…: starts dockerd and a Nomad agent, and imports BusyBox as the image `busybox`.
start_nomad() {
  start dockerd dockerd
  mkdir -p "$WORK/busybox/bin"
  cp "$(command -v busybox)" "$WORK/busybox/bin"
  chroot "$WORK/busybox" /bin/busybox --install -s /bin
  wait_for 120 dockerd docker version
  tar -C "$WORK/busybox" -c . | docker import --change 'ENV PATH=/bin' - busybox >/dev/null
  cat >"$WORK/client.hcl" <<'END'
client {
  network_interface = "herd0"
  cpu_total_compute = 16000
  # These would wait for the metadata services of cloud providers.
  options { "fingerprint.denylist" = "env_aws,env_azure,env_gce,env_digitalocean,consul,vault" }
}
plugin "docker" {
  config {
    gc { image = false }
    volumes { enabled = true }
  }
}
END
  start nomad env -i PATH="$PATH" nomad agent -config "$WORK/client.hcl" -bind 10.82.0.5 -log-level info "$@"
}

has_docker_client() { nomad node status -self -json | jq -e '.Status == "ready" and .Drivers.docker.Healthy'; }

# Builds the project. Its images get BusyBox as their content, so that no test has to build them.
compile() {
  local image
  expect 0 herdc build
  for image in $(find generated/demo/nomad -name '*.json' -exec jq -r \
    '.Job.TaskGroups[0].Tasks[0].Config.image // empty' {} + | sort -u); do
    docker tag busybox "$image"
  done
}

# launch STATUS OPTION…: runs the launcher, and checks its exit status.
launch() { expect "$1" generated/demo/nomad/launch.sh --monitor 0 "${@:2}"; }
