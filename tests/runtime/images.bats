#!/usr/bin/env bats
# images/build.sh and images/gc.sh; see docs/reference/scripts.md.
# shellcheck disable=SC2016,SC2154
load harness

built=$GENERATED/images/built.json
checkout=$FAKE/checkout
tag=0123456789abcdef0123456789abcdef
empty_digest=e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
printf -v id_a 'sha256:aaaa%060d' 0
printf -v id_b 'sha256:bbbb%060d' 0
printf -v digest 'sha256:dddd%060d' 0

setup() {
  new_host
  export XDG_CACHE_HOME=$FAKE/cache TMPDIR=$FAKE
  local head=$'set -euo pipefail\nsource "$GENERATED/runtime/import.sh"'
  write_file "$GENERATED/images/build.sh" "$head" 'import images/build' 'registry=reg' \
    'build_main "$@"'
  write_file "$GENERATED/images/gc.sh" "$head" 'import images/gc' 'gc_main "$@"'
}

# declare_image NAME [OPTIONS [LINE]]
declare_image() {
  write_file "$GENERATED/images/$1/Dockerfile" 'FROM scratch'
  write_file "$GENERATED/images/build.d/$1.conf" "images+=('$1 reg/$1:$tag')" "options_of_$1() { ${2:-:}; }" "${3-}"
}

# write_built KEY=ID...: writes the layout that `herdc lock --built` and earlier runs expect.
write_built() {
  local entry key separator=''
  printf '{\n  "images": {'
  for entry in "$@"; do
    key=${entry%=*}
    printf '%s\n    "%s": {\n      "id": "%s",\n      "reference": "%s"\n    }' \
      "$separator" "$key" "${entry#*=}" "reg/${key%@*}:$tag"
    separator=,
  done
  printf '\n  },\n  "version": 1\n}\n'
} >"$built"

# assert_built KEY=ID...
assert_built() {
  local text
  text=$(<"$built")
  write_built "$@"
  assert_equal "$(<"$built")" "$text"
}

id_of() { docker image inspect --format '{{.Id}}' "$1"; }

# Prints the first word of each call of Docker, and two for `docker image`.
docker_commands() { calls 'docker *' | awk '{ printf "%s ", $2 == "image" ? $3 : $2 }'; }

# --- build.sh ---

@test "images are built after their parents, and only the new image is described" {
  declare_image app '' 'comes_after[app]=base; rebuild+=(app)'
  declare_image base 'image_flags=(--network=none)'
  run_script images/build.sh --json --network host
  assert_status 0
  assert_equal '{"base","action":"build"}
{"base","bytes":"1000","action":"done"}
{"app","action":"build"}
{"app","bytes":"1000","action":"done"}' "${stdout//'"kind":"build","resource":'/}"
  assert_output 'run `herdc lock --built`'
  assert_called "docker build --network=none --label org.herdc.built-for=shop --tag reg/base:$tag --iidfile *"
  assert_called "docker build * --tag reg/app:$tag --no-cache --network=host --iidfile *"
  assert_equal 'version info inspect version build inspect inspect build inspect ' \
    "$(docker_commands)"
  assert_built "base=$(id_of "reg/base:$tag")" "app=$(id_of "reg/app:$tag")"

  run_script images/build.sh
  assert_equal "base: already built (reg/base:$tag)"$'\n'"app: already built (reg/app:$tag)" "$output"
  assert_equal 'version info inspect ' "$(docker_commands)"
}

@test "a failed build keeps the earlier ones, and built.json loses the images that are gone" {
  declare_image a
  declare_image b
  docker fake image "reg/a:$tag"
  write_built "b=$id_b" "b@arm64=$id_a" "undeclared=$id_a"
  fail_docker 'build *reg/b:*'
  run_script images/build.sh
  assert_status 1
  assert_output 'it has the tag, but built.json has no record' 'failed to build image b'
  assert_built "a=$(id_of "reg/a:$tag")" "b@arm64=$id_a"
}

@test "an edit of the checkout gives a new build with a tag of its own, which is pushed and saved" {
  declare_image app "context=src ignore_digest=$empty_digest" "recorded[app]=$id_a,,$digest"
  write_file "$checkout/src/main.c" new
  on_docker 'build *' 'echo "$(<"${*: -1}/main.c")" >"$FAKE/copied"'
  run_script images/build.sh --project "$checkout" --push --bundle=app
  assert_status 0
  assert_output 'app: out of date'
  assert_file "$FAKE/copied" new

  local id checksum
  id=$(id_of "reg/app:$tag")
  checksum=$(cd "$checkout/src" && sha256sum --zero ./main.c | sha256sum)
  assert_equal "docker push reg/app:$tag-${id:7:12}" "$(calls 'docker push *')"
  [[ $(<"$built") == *"\"context\": \"sha256:${checksum%% *}\","*"\"digest\": \"$digest\","*"\"id\": \"$id\""* ]]
  cd "$GENERATED/images/bundle"
  sha256sum --check --quiet "app-${id:7:12}.tar.sha256"
  grep -qx "# $id reg/app:$tag" "app-${id:7:12}.tar.sha256"
}

@test "a new bundle replaces only the oldest ones of its image, and never the recorded one" {
  local bundles=$GENERATED/images/bundle name day=10
  declare_image app "context=src ignore_digest=$empty_digest" "recorded[app]=$id_a,,$digest"
  write_file "$checkout/src/main.c" new
  for name in app@arm64-111111111111 app-db-111111111111 "app-${id_a:7:12}" app-ffffffffff0{1..5}; do
    write_file "$bundles/$name.tar"
    write_file "$bundles/$name.tar.sha256"
    touch --date "2020-01-$((day++))" "$bundles/$name.tar"
  done
  run_script images/build.sh --project "$checkout" --bundle
  assert_status 0
  refute_file "$bundles/app-ffffffffff01.tar"
  refute_file "$bundles/app-ffffffffff01.tar.sha256"
  assert_equal 8 "$(find "$bundles" -name '*.tar' | wc -l)"
}

@test "built.json marks a build that a host has made, also after it was reused" {
  declare_image app
  fail_docker 'system df *'
  DOCKER_HOST=ssh://ops1 run_script images/build.sh
  run_script images/build.sh
  assert_output 'already built'
  grep -q '"exclusive": true' "$built"
}

@test "with herdc's digest, only the copy of a context is hashed, and an edit since then stops the build" {
  local checksum
  declare_image app "context=src ignore_digest=$empty_digest"
  write_file "$checkout/src/main.c" old
  checksum=$(cd "$checkout/src" && sha256sum --zero ./main.c | sha256sum)
  export HERD_CHECKOUT_DIGESTS="webapp=$digest app=sha256:${checksum%% *}"
  stub sha256sum '[[ $* != *main.c ]] || echo "${PWD##*/}" >>"$FAKE/hashed"; real sha256sum "$@"'
  write_file "$checkout/src/main.c" new
  run_script images/build.sh --project "$checkout"
  assert_status 1
  assert_output 'the context of image app changed during this run'
  refute_called 'docker build *'

  write_file "$checkout/src/main.c" old
  rm "$FAKE/hashed"
  run_script images/build.sh --project "$checkout"
  assert_status 0
  assert_file "$FAKE/hashed" context
}

@test "nothing is built or pushed without the permission of a caller that has announced one" {
  local build='export HERD_AWAIT_PERMISSION=yes; printf "$1" | bash "$GENERATED/images/build.sh" "${@:2}"'
  declare_image app
  run_bash common/messages "$build" ''
  assert_status 1
  refute_called 'docker build *'

  run_bash common/messages "$build" '\n'
  assert_status 0
  run_bash common/messages "$build" '' --push
  assert_status 2
  refute_called 'docker push *'
  run_bash common/messages "$build" '\n' --push
  assert_called 'docker push *'
}

@test "in the containerd store, the metadata of buildx saves an export" {
  declare_image app
  docker fake info ClientVersion 28.5.2
  docker fake info DriverStatus '[[driver-type io.containerd.snapshotter.v1]]'
  write_file "$FAKE/metadata" "{\"containerimage.config.digest\": \"$id_a\", \"containerimage.digest\": \"$id_b\"}"
  docker fake image "reg/app:$tag" "id=$id_b"
  on_docker 'buildx *' exit
  on_docker 'build * --metadata-file *' 'echo "$(<"$FAKE/metadata")" >"${*: -2:1}"; exit'
  on_docker 'save *' 'exit 1'
  run_script images/build.sh
  assert_status 0
  assert_built "app=$id_a"
}

@test "a recorded build is fetched for the architecture of the engine" {
  docker fake info ServerArch arm64
  declare_image app 'architectures=(arm64)' "recorded[app@arm64]=$id_a,$digest,"
  declare_image other
  write_file "$GENERATED/images/bases.d/os.conf" "bases+=('arm64 reg/os@$digest' 'amd64 reg/wrong@$digest')"
  docker fake registry "reg/os@$digest"
  docker fake registry "reg/app@$digest" "id=$id_a"
  run_script images/build.sh
  assert_status 0
  assert_output "reg/os@$digest: pull" 'other: skip: it is for amd64, and this engine is arm64'
  assert_equal "$id_a" "$(id_of "reg/app:$tag-arm64")"
  assert_built "app@arm64=$id_a"
}

check_build() { # OPTIONS LINE ARGS STATUS MESSAGE
  declare_image app "$1" "$2"
  # shellcheck disable=SC2086 # the cell has several words
  run_script images/build.sh $3
  assert_status "$4"
  assert_output "$5"
  refute_called 'docker build *'
}

@test "runs that build nothing" {
  cd "$FAKE"
  each_row check_build <<'END'
    : |                             | --help         | 0 | Push each image to reg
    : |                             | --network      | 2 | --network requires a value
    : |                             | --bundle=web   | 2 | unknown image web; available images: app
    : | registry=                   | --push         | 2 | the cluster has no registry
    : | missing_pins[app]=x         |                | 1 | app is skipped: herd.lock does not pin x

    :         | recorded[app]=x,, ignores_recorded_builds=yes | --dry-run | 0 | app: build (
    :         | recorded[app]=x,,                             |        | 1 | run `herdc lock --refresh app`
    context=. |                                               |        | 2 | the ignore file of image app has changed
END
}

@test "--outdated skips a recorded image, and forgets another build of it" {
  declare_image app '' "recorded[app]=$id_a,,"
  docker fake image "reg/app:$tag" "id=$id_b"
  write_built "app=$id_b"
  run_script images/build.sh --outdated
  assert_status 0
  assert_equal '' "$output"
  assert_built
}

@test "--outdated publishes a recorded build that lacks its digest or its bundle, if the engine has it" {
  declare_image app '' "recorded[app]=$id_a,,"
  declare_image elsewhere '' "recorded[elsewhere]=$id_b,,"
  docker fake image "reg/app:$tag" "id=$id_a"
  run_script images/build.sh --outdated --push
  assert_status 0
  assert_equal "docker push reg/app:$tag" "$(calls 'docker push *')"

  run_script images/build.sh --outdated --bundle=app
  assert_output 'app: save to'
  run_script images/build.sh --outdated --bundle=app
  assert_equal '' "$output"
}

@test "no build starts unless all build secrets have a file" {
  declare_image app
  declare_image private 'build_secrets=(npm token)'
  write_file "$FAKE/a,b/token" hunter2
  HERD_SECRETS=$FAKE run_script images/build.sh
  assert_status 2
  assert_output 'image private needs the build secret token'
  HERD_SECRETS=$FAKE/a,b run_script images/build.sh
  assert_status 2
  assert_output 'its path contains a comma'
  refute_called 'docker build *'
}

@test "a build secret reaches the builder as a file, and is hidden in its output" {
  declare_image private 'build_secrets=(npm token)'
  write_file "$FAKE/token" hunter2
  on_docker 'build *' 'printf "login hunter2 failed"; exit 1'
  HERD_SECRETS=$FAKE run_script images/build.sh
  assert_status 1
  assert_output 'login ******** failed'
  assert_called "docker build * --secret=id=npm,src=$FAKE/token *"
}

@test "an image that cannot boot a host is removed" {
  declare_image os is_host_image=yes
  docker fake info ClientVersion 26.1.0
  fail_docker 'buildx *'
  on_docker 'run *' 'echo no kernel; exit 1'
  run_script images/build.sh
  assert_status 1
  assert_output "using Docker's legacy builder" 'cannot be the operating system of a host' '  | no kernel'
  assert_called "docker image rm reg/os:$tag"
  refute_file "$built"
}

# --- Builders ---

check_builder() { # DOCKER_VERSION BUILDAH_VERSION MINIMUMS OUTPUT
  run_bash images/builders 'docker() { [[ $1 == version ]] && echo "$installed"; }; installed=$1 other=$2
    buildah() { [[ -n $other ]] && echo "buildah version $other (x)"; }
    selected_name=app; read -r -a features <<<"heredoc $3"
    choose_builder && echo "chose ${builder_of[app]}"' "${@:1:3}"
  assert_output "$4"
}

@test "the first builder that supports the features is chosen" {
  each_row check_builder <<'END'
    20.10.24 | 1.33 | 20.10 1.33 | chose docker
    20.10.24 | 1.33 | 23 1.33    | using buildah: heredoc requires docker 23 or later, but 20.10.24 is installed
    26.1.0   |      | 23 1.33    | heredoc requires BuildKit, but the docker-buildx plugin is not installed
    20.10.24 | 1.33 | 23 none    | heredoc is not supported by buildah
END
}

@test "buildah receives the parents, and its image ends up in the engine" {
  declare_image base '' "recorded[base]=$id_b,,"
  declare_image app '' 'comes_after[app]=base'
  docker fake image "reg/base:$tag" "id=$id_b"
  fake_cache_ledger
  write_file "$FAKE/ledger" 'record.0123456789a 0'
  write_file "$FAKE/records" 'ID: 0123456789a'
  stub buildah "case \$1 in
    --version) echo buildah version 1.33 ;;
    images) cat \"\$FAKE/records\" ;;
    build) printf '%s\n' '--> 0123456789bc' ${id_a#*:} && echo 'ID: 0123456789b' >>\"\$FAKE/records\" ;;
    push) IFS=: read -r _ file _ <<<\"\$4\" && echo reg/app:$tag id=$id_a >\"\$file\" ;;
  esac"
  run_script images/build.sh --builder=buildah
  assert_status 0
  assert_called 'buildah pull --quiet docker-archive:*/parent.tar'
  assert_called 'buildah rmi 0123456789a'
  grep -qx 'last.shop.app 0123456789b' "$FAKE/ledger"
  assert_built "base=$id_b" "app=$id_a"
}

# --- The build cache; integration/build_cache has a real one ---

# Makes the host a server, whose ledger is a file.
fake_cache_ledger() {
  mkdir -p "$HERD_ROOT/var/lib/herd"
  on_docker 'volume inspect *' 'echo "$(<"$FAKE/ledger")"; exit'
  on_docker 'volume rm *' exit
  on_docker 'volume create *' 'set -- "${@:3:$#-3}"; set -- "${@#--label=}"
    printf "%s\n" "${@/=/ }" >"$FAKE/ledger"; exit'
}

# print_records ID:USES:DESCRIPTION[:RECLAIMABLE]...
print_records() {
  local record id uses step reclaimable
  for record in "$@"; do
    IFS=: read -r id uses step reclaimable <<<"$record"
    printf '%s\n' "ID: 00000000000$id" "Reclaimable: ${reclaimable:-true}" "Usage count: $uses" \
      "Description: ${step/file/local source for dockerfile}"
  done
}

check_cache() { # BEFORE AFTER PRUNED_ID
  write_file "$FAKE/ledger" 'record.00000000000a 1' 'record.00000000000b 1' 'previous.shop.app 00000000000a' \
    'last.shop.app 00000000000b'
  # shellcheck disable=SC2086 # the cells have several words
  print_records $1 >"$FAKE/records" && print_records $2 >"$FAKE/after"
  rm -f "$built"
  run_script images/build.sh
  assert_status 0
  assert_equal "${3:+docker builder prune --all --force --filter id=^(00000000000$3)\$}" "$(calls 'docker builder *')"
}

@test "a server loses the records of its third last build, unless another build has used them or is running" {
  declare_image app
  fake_cache_ledger
  on_docker 'system df *' 'echo "$(<"$FAKE/records")"; exit'
  on_docker 'build *' 'echo "$(<"$FAKE/after")" >"$FAKE/records"'
  each_row check_cache <<'END'
    a:1:run b:1:run x:1:run | a:1:run b:1:run x:1:run c:1:file  | a
    a:1:run b:1:run         | a:2:run b:1:run c:1:file          |
    a:2:run b:1:run         | a:2:run b:1:run c:1:file          |
    a:1:run                 | a:1:run c:1:file d:1:file         |
    a:1:run x:1:run:false   | a:1:run x:1:run c:1:file          |
END
}

@test "the legacy builder loses the images of its earlier stages" {
  declare_image app
  docker fake info ClientVersion 26.1.0
  fail_docker 'buildx *'
  fake_cache_ledger
  write_file "$FAKE/ledger" 'record.00000000000a 0' 'previous.shop.app 00000000000a'
  write_file "$FAKE/records" 'ID: 00000000000'{a,f}
  on_docker 'image ls --all --format *' 'echo "$(<"$FAKE/records")"; exit'
  on_docker 'build *' 'printf "ID: 00000000000%s\n" b c d >>"$FAKE/records"
    printf "Step 1/1 : FROM scratch\n ---> 00000000000%s\n" b c'
  run_script images/build.sh
  assert_status 0
  assert_called 'docker image rm --no-prune 00000000000a'
  assert_equal 'record.00000000000a 0 record.00000000000b 0' "$(grep ^record "$FAKE/ledger" | sort | xargs)"
}

# --- Contexts ---

check_context() { # IGNORE_RULES PATHS
  run_bash images/context_files "cd $checkout; context=. ignore_rules=($1); list_context"'
    printf "%s\n" "${context_paths[@]#./}" "${context_records[@]}" | sort | paste -sd ,'
  assert_equal "$2" "$stdout"
}

@test "the ignore rules select the files, and herdc's and Git's files are never part of a context" {
  mkdir -p "$checkout"/{.git,generated,out,d}
  touch "$checkout"/{herd.lock,herd.secrets.yml,.d.herd-volume,out/herd.manifest.json,d/a,d/b,run}
  chmod +x "$checkout/run"
  ln -s run "$checkout/l"
  each_row check_context <<'END'
                                                  | d,d/a,d/b,executable ./run,l,link ./l//run,run
    ignore '[^/]*' '' keep d/a d                  | d/a
    ignore '[^/]*' '' keep d '' ignore d/a ''     | d,d/b
END
}

# --- gc.sh ---

@test "gc.sh removes only the cluster's own images that nothing needs" {
  local state=$HERD_ROOT/var/lib/herd
  declare_image app '' "recorded[app]=$id_a,,"
  docker fake image locked "id=$id_a"
  docker fake image "reg/app:$tag" id=tagged
  docker fake image running id=running
  docker create --name=web running
  write_file "$state/state/web.images" one two three four
  write_file "$FAKE/listing" "reg/app <none> $digest $id_a" "reg/app $tag <none> tagged" \
    '<none> <none> <none> '{running,three,four,unknown} 'mine latest <none> derived' "other <none> $digest derived" \
    "reg/app $tag-0123456789ab "{x,y}' old'
  on_docker 'image ls *' 'echo "$(<"$FAKE/listing")"; exit'
  fail_docker 'image rm *'

  run_script_as 0 images/gc.sh
  assert_status 1 # a removal has failed
  assert_equal "reg/app@$digest: keep (in the current configuration)
reg/app:$tag: keep (in the current configuration)
running: keep (used by a container)
three: keep (needed for a rollback)
four: remove
unknown: remove
reg/app:$tag-0123456789ab: remove" "$stdout"
  assert_called "docker image rm four unknown reg/app:$tag-0123456789ab"
  assert_equal 'ls ps container rm ' "$(docker_commands)"

  write_file "$state/owners/test/history" 'test ops1 shop:test:ID'
  write_file "$state/owners/test/services/db"
  write_file "$state/state/db.images" old
  run_script_as 0 images/gc.sh --dry-run
  assert_output 'four: remove' 'unknown: keep (may belong to another deployment)' '0123456789ab: keep (belongs to test)'
  refute_called 'docker image rm *'

  fail_docker 'container inspect *'
  run_script_as 0 images/gc.sh
  assert_status 2
  refute_called 'docker image rm *'
}

check_gc() { # UID ARG STATUS MESSAGE
  run_script_as "$1" images/gc.sh "$2"
  assert_status "$3"
  assert_output "$4"
}

@test "the command line of gc.sh" {
  each_row check_gc <<'END'
    1000 | --help | 0 | built for cluster shop
    1000 | --dry-run | 2 | run this script as root
END
}
