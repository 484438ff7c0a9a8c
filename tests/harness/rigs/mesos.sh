# shellcheck shell=bash
# shellcheck disable=SC2016,SC2034,SC2154 # inner shells expand variables, and others are shared with the scenarios
# Machines for the real ClusterD, Marathon and Chronos. The vendors' images are fakes: Debian 12 with Java 8,
# ClusterD's libmesos and the program. No package registry has the programs, so these variables hold their paths:
#
#   HERDC_CLUSTERD  A package `aventer-mesos` of ClusterD 1.11.0-0.9.0 for Debian 12. For Marathon and Chronos, its
#                   /usr/lib/libmesos.so must include the JNI bindings.
#   HERDC_MARATHON  A directory with Marathon 1.11.24, which is installed as /marathon and has bin/marathon.
#   HERDC_CHRONOS   A directory with Chronos 3.0.2, which is installed as /chronos and has chronos.jar.

# The hosts have the release of ClusterD's package, and the fixtures' lists of packages depend on it.
export HERDC_DEBIAN=bookworm
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"
# shellcheck source=tests/harness/server_disks.sh
source "$harness/server_disks.sh"

package_url=http://$network.1:8000/clusterd.deb

# require_programs VARIABLE…: skips the scenario unless each variable names a program.
require_programs() {
  local name
  for name in "$@"; do
    [[ -n ${!name-} ]] || skip "not run, because $name is not set (see tests/harness/rigs/mesos.sh)"
    [[ -e ${!name} ]] || fail "$name is ${!name}, which does not exist"
  done
}

# start_mesos_network [NAME=ADDRESS…]: starts the switch with these DNS names and with ClusterD's package, and the
# workstation. Its Docker Hub has the base images, and $source/herd.lock pins them and the package.
start_mesos_network() {
  prepare_base
  prepare_server
  cached mesos-bases "$({ echo "$stamp" && declare -f make_mesos_bases stand_in &&
    find -L "$HERDC_CLUSTERD" ${HERDC_MARATHON:+"$HERDC_MARATHON"} ${HERDC_CHRONOS:+"$HERDC_CHRONOS"} \
      -printf '%P %s %T@\n'; } | key_of)" make_mesos_bases
  base=$cached images=$WORK/no-images
  mkdir -p "$source" "$images/docker" "$WORK/packages" "$disks" # these disks do not fit in memory
  jq --arg url "$package_url" --arg digest "sha256:$(sha256sum <"$HERDC_CLUSTERD" | cut -c -64)" \
    --arg version "$(dpkg-deb --field "$HERDC_CLUSTERD" Version)" \
    '.debs["https://rpm.aventer.biz/Debian bookworm aventer-mesos"] = { $url, $digest, $version }' \
    "$base/herd.lock" >"$source/herd.lock"
  start_switch
  start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1" "$@"
  cp "$HERDC_CLUSTERD" "$WORK/packages/clusterd.deb"
  start packages at_switch python3 -m http.server --bind "$network.1" --directory "$WORK/packages" 8000
  start_workstation
  on workstation git init --quiet
}

# Like make_base, with a base image for each release, and with the stand-ins.
make_mesos_bases() {
  local tag
  builder "$1/registry"
  mirror_for_skopeo "$WORK/home"
  echo 'cluster e2e {}' >"$1/cluster.herd"
  for tag in "${base_tags[@]}"; do
    HERDC_DEBIAN=${tag%%-*} base "$registry/library/debian:$tag"
    "$docker" push --quiet "$registry/library/debian:$tag" >/dev/null
    echo "base ${tag%%-*} { repository = \"docker.io/library/debian\", tag = \"$tag\" }" >>"$1/cluster.herd"
  done
  # The paths are those of the vendors' Dockerfiles, which stdlib/marathon and stdlib/chronos cite.
  if [[ -n ${HERDC_MARATHON-} ]]; then stand_in marathon v1.11.24 "$HERDC_MARATHON" >>"$1/cluster.herd"; fi
  if [[ -n ${HERDC_CHRONOS-} ]]; then stand_in chronos v3.0.2 "$HERDC_CHRONOS" >>"$1/cluster.herd"; fi
  HOME=$WORK/home "$HERDC" lock --update "$1/cluster.herd" # replaces the pins that herdc ships
  end_builder
}

# stand_in NAME TAG DIRECTORY: publishes an image with DIRECTORY at /NAME, and prints a declaration that makes
# `herdc lock` pin it.
stand_in() {
  local context=$WORK/stand-in image=$registry/mesosphere/$1:$2 java
  java=$("$harness/conda.sh" java8)/..
  mkdir "$context"
  cp -a "$java" "$context/java"
  cp -rL "$3" "$context/program"
  cp "$HERDC_CLUSTERD" "$context/clusterd.deb"
  cat >"$context/Dockerfile" <<END
FROM scratch
COPY --from=$registry/library/debian:${base_tags[0]} / /
COPY clusterd.deb /tmp/
RUN apt-get update && apt-get install --yes --no-install-recommends /tmp/clusterd.deb libsasl2-modules \
  && rm -r /var/lib/apt/lists
COPY java /opt/java
RUN ln -s /opt/java/bin/java /usr/bin/java
COPY program /$1
END
  { "$docker" build --network host --tag "$image" "$context" && "$docker" push "$image"; } >"$WORK/stand-in.log" 2>&1 ||
    fail "cannot build $image: $(tail "$WORK/stand-in.log")"
  rm -r "$context"
  echo "image $1 { base = std.$1.base }"
}

# new_mesos_server HOST: boots a blank server whose apt reaches Debian's mirror.
new_mesos_server() {
  new_server "$1" blank
  go_online "$1"
}

go_online() {
  on "$1" ip route add default via "$network.1"
  on "$1" sh -c "echo nameserver $network.1 >/etc/resolv.conf
    echo deb http://deb.debian.org/debian bookworm main >/etc/apt/sources.list"
}

# trust_registry NAME:PORT HOST…: creates $WORK/ca.crt and $WORK/key.pem for a registry, and lets Docker on the hosts
# trust them.
trust_registry() {
  local host
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry \
    -addext "subjectAltName=DNS:${1%:*}" -keyout "$WORK/key.pem" -out "$WORK/ca.crt" 2>/dev/null
  for host in "${@:2}"; do on "$host" install -D /dev/stdin "/etc/docker/certs.d/$1/ca.crt" <"$WORK/ca.crt"; done
}

# start_hub_mirror FILE: serves the base images to the agents, and writes the daemon.json that they need to FILE.
start_hub_mirror() {
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $base/registry/data } }," \
    "http: { addr: '$network.1:5001' } }" >"$WORK/hub.yml"
  start hub nsenter --net="$switch" docker-registry serve "$WORK/hub.yml"
  echo "{ \"registry-mirrors\": [\"http://$network.1:5001\"] }" >"$1"
}

# add_task_image HOST: gives an agent the image of assert_tasks.
add_task_image() {
  over_ssh "$1" 'cd /tmp && apt-get -qq update && apt-get -qq download busybox-static &&
    dpkg-deb --extract busybox-static*.deb image && cd image/bin
    for name in sh head tail; do ln -s busybox $name; done &&
    tar -C .. -c bin | docker import - busybox:test' >/dev/null
}

# memory_kills HOST: prints the number of processes that the host's kernel has killed for lack of memory.
memory_kills() { over_ssh "$1" 'cat /proc/vmstat' | awk '$1 == "oom_kill" { print $2 }'; }

# assert_tasks HOST: asserts that a task of each containerizer runs, and is killed if it exceeds its memory limit. All
# agents share the kernel of HOST.
assert_tasks() {
  local kind pair kills
  for kind in docker mesos; do
    for pair in 16:TASK_FINISHED 400:TASK_FAILED; do # MiB that the task uses, and its last state
      local -a options=(
        --containerizer="$kind" --resources='cpus:0.1;mem:96'
        --command="head -c $((${pair%:*} << 20)) /dev/zero | tail >/dev/null"
      )
      if [[ $kind == docker ]]; then
        options+=(--docker_image=busybox:test)
      fi
      kills=$(memory_kills "$1")
      run ops100 timeout 300 docker exec --user root mesos-master sh -c \
        'exec mesos-execute --master="$MESOS_ZK" "$@" 2>/dev/null' - --name=probe "${options[@]}"
      assert_output "${pair#*:}"
      if [[ $output == *REASON_EXECUTOR_TERMINATED* ]]; then
        # The kernel may choose the executor, and the agent may notice its end before the limit.
        (($(memory_kills "$1") > kills)) || fail "the executor has ended, but not for lack of memory: $output"
      elif [[ $pair != *FINISHED ]]; then
        assert_matches 'status 137|REASON_CONTAINER_LIMITATION_MEMORY'
      fi
    done
  done
}
