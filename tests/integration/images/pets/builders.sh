# shellcheck shell=bash disable=SC2154  # $docker, $registry and $integration come from sandbox.sh
# The engine, the builders and the base images of machine.sh.

start_engine() {
  start dockerd dockerd --bridge=none --iptables=false --ip-forward=false --ip-masq=false \
    --registry-mirror "http://$registry" --cgroup-parent "/${WORK##*/}"
  # shellcheck disable=SC2064 # expand the PID now
  trap "stop $started" EXIT
  wait_for 60 "the engine" "$docker" version
}

# quietly COMMAND…: runs a command, and shows its output only if it fails.
quietly() { "$@" >"$WORK/out" 2>&1 || fail "$*: $(cat "$WORK/out")"; }

export BUILDAH_ISOLATION=chroot STORAGE_DRIVER=overlay
# Newer versions of buildah raise these limits by default, which fails in a container.
limits=(--ulimit nofile=1024:1024 --ulimit nproc=1024:1024)

# Each builder takes the arguments TAG FLAG… CONTEXT, and leaves the image in the Docker engine.
build_classic() { DOCKER_BUILDKIT=0 quietly docker build --network none --tag "$@"; }
build_buildkit() { DOCKER_BUILDKIT=1 quietly docker build --network none --tag "$@"; }
build_buildah() {
  quietly buildah build "${limits[@]}" --network host --format docker --tag "$@"
  quietly buildah push "$1" "docker-daemon:$1"
}
build_buildah_layers() { build_buildah "$1" --layers "${@:2}"; }

# build_from BUILDER TAG LINE…: builds the Dockerfile that consists of the given lines.
build_from() {
  printf '%s\n' "${@:3}" >"$WORK/Dockerfile"
  "build_$1" "$2" --file "$WORK/Dockerfile" "$WORK/context"
}

publish() { # IMAGE REPOSITORY
  quietly docker tag "$1" "$registry/$2:1"
  quietly docker push "$registry/$2:1"
}

# Publishes four base images as docker.io/library/NAME:1, and writes the build context of all test images.
make_bases() {
  local root=$WORK/rootfs file base
  local -a programs=(/bin/{dash,bash,cat,mkdir,rm,sleep})
  mkdir -p "$root"/{tmp,root,etc} "$WORK/context/conf"
  for file in "${programs[@]}" $(ldd "${programs[@]}" | grep -o '/[^ ]*' | grep -v : | sort -u); do
    install -D "$file" "$root$file"
  done
  mv "$root/bin/dash" "$root/bin/sh"
  echo 'root:x:0:0::/root:/bin/sh' >"$root/etc/passwd"
  echo 'root:x:0:' >"$root/etc/group"
  echo application >"$WORK/context/app.txt"
  echo setting >"$WORK/context/conf/a.conf"

  tar -C "$root" -cf "$WORK/context/rootfs.tar" .
  build_from classic tiny:1 'FROM scratch' 'ADD rootfs.tar /' 'ENV PATH=/bin' 'CMD ["/bin/sh"]'
  build_from buildkit onbuild:1 'FROM tiny:1' 'ONBUILD ENV CHILD=1' 'ONBUILD COPY app.txt /srv/' \
    'ONBUILD RUN echo trigger >/trigger'
  quietly docker import "$WORK/context/rootfs.tar" imported:1
  rm "$WORK/context/rootfs.tar"
  for base in tiny onbuild imported; do publish "$base:1" "library/$base"; done
  quietly "$integration/images/tiny_image.py" "$WORK/bare"
  quietly skopeo copy --dest-tls-verify=false "oci:$WORK/bare" "docker://$registry/library/bare:1"
}
