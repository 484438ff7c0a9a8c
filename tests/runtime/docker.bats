#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
# The modules in docker/.
load harness

@test "the table has the facts of a container, and free text cannot forge one" {
  docker fake image web:1
  docker network create net
  docker run --detach --name=web --network=net --memory=1m $'--env=A=1\nstate dead' '--label=l=50% \n+&' \
    --mount=type=bind,source=/etc,target=/ro,readonly '--mount=source=v,"target=/a, b"' web:1 'x,y' '' z
  run_bash docker/networks '
    list_containers; id=${container_named[web]}
    inspect_containers "$id"; inspect_containers "$id"
    container_arguments "$id" words; mounted_storage "$id" 1
    printf "[%s]" "$REPLY" "${words[@]}"
    for field in state memory env.A label.l mounts all_mounts mount.1.target; do
      printf "[%s]" "${container[$id.$field]}"
    done
    learn_networks_of "$id"; is_on_network "$id" net'
  assert_equal $'[v][x,y][][z][running][1048576][1\nstate dead][50% \\n+&][ 1][ 0 1][/a, b]' "$output"
  assert_equal 'ps container' "$(calls | cut -d ' ' -f 2 | paste -sd ' ')"
}

@test "the restart policy is disabled although the container crashes during the update" {
  docker fake image web:1
  docker run --detach --name=web --restart=always web:1
  fail_docker --nth=1 'update --restart=no web'
  run_bash docker/containers 'list_containers; disable_restart web'
  assert_equal '0 ' "$status $output"
}

check_answer() { # CONTAINER_CODE CODE STATUS_AND_OUTPUT
  clear_docker_rules
  on_docker '@(exec|run) *' "$1"
  run_bash docker/answers "$2"
  assert_equal "$3" "$status $stdout"
}

@test "the output of a container is validated, and limited in size and time" {
  stub timeout '"$(PATH=$REAL_PATH type -P timeout)" "$@"'
  each_row check_answer <<'END'
    printf '2+a[0]\n3\0x'; exit 7     | container_lines 60 '[0-9]' exec web x                   | 7 3
    exec cat /dev/urandom             | container_lines 60 never exec web x || echo $?          | 0 124
    printf '%99999s\nend' >&2; exit 0 | container_message 60 exec web x                         | 0 end
    exec sleep 600                    | container_message 0.1 run --rm web >/dev/null || echo $? | 0 124
END
  assert_called 'docker rm --force --volumes herd-temporary-*'
}

@test "Ctrl-C reaches the command of a container, unless the script ignores it" {
  stub timeout '"$(PATH=$REAL_PATH type -P timeout)" "$@"'
  on_docker 'exec *' 'read -r _ _ _ _ group _ </proc/$$/stat; echo "$group"'
  run_bash docker/answers '
    read -r _ _ _ _ own_group _ </proc/$$/stat
    trap : INT; [[ $(container_lines 60 ".*" exec web x) == "$own_group" ]] && echo reached
    trap "" INT; [[ $(container_lines 60 ".*" exec web x) == "$own_group" ]] || echo shielded'
  assert_equal 'reached shielded' "${stdout//$'\n'/ }"
}

@test "the table follows the changes" {
  docker fake image web:1
  docker run --detach --name=a web:1
  docker run --detach --name=b web:1
  run_bash host/removal '
    list_containers; id=${container_named[a]}; inspect_containers "$id"
    rename_container a b || rename_container a c
    change_container stop c; inspect_containers "$id"
    remove_container b || remove_container --force b
    docker start c; reinspect_container "${container_named[c]}"; await_container_event "$id" 5
    echo "${container[$id.name]} ${container[$id.state]} ${#container_ids[@]} [${container_named[a]}]"'
  assert_equal 'c running 1 []' "$stdout"
  assert_equal 3 "$(calls 'docker container inspect*' | wc -l)"
  assert_containers c:running:no:web:1
}

check_client() { # RULE CODE STATUS TEXT
  clear_docker_rules
  on_docker '*' "$1"
  run_bash 'docker/images docker/networks' "$2"
  assert_status "$3"
  assert_output "$4"
}

@test "an engine that does not respond is not mistaken for an empty one" {
  each_row check_client <<'END'
    fail down           | image_id_of web:1 || true         | 2 | not responding: Error response from daemon: down
    exit 124            | image_id_of web:1 || true         | 2 | the request timed out; see the log of dockerd
    fail down           | list_containers || echo "$REPLY"  | 0 | daemon: down
    :                   | PATH=/none require_docker         | 2 | Docker is not installed on this host
    fail $'\e[2J'       | docker_quiet stop a               | 1 | ^[[2J
    :                   | docker_version() { false; }; wait_for_docker | 1 | not responding after 60 attempts
    :                   | print_bridge_address              | 0 | 172.17.0.1
    echo; exit          | print_bridge_address              | 0 | 127.0.0.1
    echo invalid IP; exit | print_bridge_address            | 0 | 127.0.0.1
END
}

@test "a warning of the client is not taken for the engine's architecture" {
  on_docker 'version *' 'echo "a warning" >&2; echo arm64; echo "another warning" >&2; exit'
  run_bash images/engine 'connect_to_engine; echo "$engine_architecture"'
  assert_equal arm64 "$stdout"
}

@test "limits are converted to the units of docker inspect, and back" {
  run_bash docker/flags '
    for flag in memory=1536m memory=2048g memory=1000b memory= cpus=0.25 cpus=10 cpus= restart= restart=always; do
      to_inspected_unit "${flag%=*}" "${flag#*=}"; printf "%s=" "$REPLY"
      from_inspected_unit "${flag%=*}" "$REPLY"; printf "%s " "$REPLY"
    done
    is_updatable --cpus=1 && ! is_updatable --env=cpus && ! is_updatable cpus'
  assert_status 0
  assert_equal \
    "1610612736=1536m 2199023255552=2048g 1000=1000b 0=none 250000000=0.25 10000000000=10 0=none no=no always=always " \
    "$output"
}

# write_bundle CONTENTS ID [SUFFIX]: the bundle contains the image CONTENTS, and claims to contain ID.
write_bundle() {
  local file=$GENERATED/images/bundle/web${3-}-a.tar
  write_file "$file" "r.example/web:1 id=$1"
  write_file "$file.sha256" "# $2 r.example/web:1" "$(sha256sum <"$file")"
}

damage_bundle() { echo >>"$GENERATED/images/bundle/web-a.tar"; }

# publish FIELD=VALUE...
publish() { docker fake registry r.example/web@sha256:d "$@"; }

pull_published() { docker pull r.example/web@sha256:d; }

check_fetch() { # PREPARATION fetch|plan ARCHITECTURE STATUS OUTPUT
  : >"$FAKE/docker.state"
  rm -rf "$GENERATED/images" "$FAKE/reachable"
  eval "$1"
  run_bash docker/fetch '"$1_image" r.example/web:1 sha256:a sha256:d "$2"; echo "found [$REPLY]"' "$2" "$3"
  assert_status "$4"
  assert_output "${5//\\n/$'\n'}"
}

@test "an image is found by its ID: locally, in the registry, or in a bundle" {
  each_row check_fetch <<'END'
    docker fake image other id=sha256:a           | fetch | amd64 | 0 | found [sha256:a]
    docker fake image r.example/web:1 id=sha256:b | fetch | amd64 | 1 | web-a.tar or its .sha256 file not found
    publish id=sha256:a                           | fetch | amd64 | 0 | pull r.example/web@sha256:d\nfound [sha256:a]
    publish id=sha256:c                           | fetch | amd64 | 1 | web@sha256:d is not image sha256:a
    publish id=sha256:c; pull_published           | fetch | amd64 | 1 | web@sha256:d is not image sha256:a
    write_file "$FAKE/reachable" r.example:443    | plan  | amd64 | 0 | pull r.example/web@sha256:d\nfound []
    write_bundle sha256:a sha256:a @arm64         | fetch | arm64 | 0 | /web@arm64-a.tar\nfound [sha256:a]
    write_bundle sha256:b sha256:b                | plan  | amd64 | 1 | a different image, sha256:b
    write_bundle sha256:b sha256:a                | fetch | amd64 | 1 | did not produce image sha256:a
    write_bundle sha256:a sha256:a; damage_bundle | plan  | amd64 | 1 | is corrupt
END
}

@test "the containerd store finds an image by the digest of its configuration" {
  local digest
  printf -v digest %064d 7
  docker fake info DriverStatus '[[driver-type io.containerd.snapshotter.v1]]'
  docker fake image built id=sha256:manifest label.org.herdc.built-for=shop
  write_file "$FAKE/manifest.json" "[{\"Config\":\"blobs/sha256/$digest\"}]"
  on_docker 'save *' 'exec tar -cC "$FAKE" manifest.json'
  XDG_CACHE_HOME=$HERD_ROOT/cache run_bash docker/images '
    find_local_image web:1 sha256:other || find_local_image web:1 "sha256:$1"
    echo "$REPLY"; tag_image "$REPLY" web:1; forget_image web:1; image_id_of web:1; echo "$REPLY"' "$digest"
  assert_equal $'sha256:manifest\nsha256:manifest' "$output"
  assert_equal 'docker save sha256:manifest' "$(calls 'docker save *')"
}

@test "the containerd store verifies a pulled image by the digest of its configuration" {
  local digest
  printf -v digest %064d 7
  export XDG_CACHE_HOME=$HERD_ROOT/cache
  docker fake info DriverStatus '[[driver-type io.containerd.snapshotter.v1]]'
  publish id=sha256:d
  write_file "$FAKE/manifest.json" "[{\"Config\":\"blobs/sha256/$digest\"}]"
  on_docker 'save *' 'exec tar -cC "$FAKE" manifest.json'
  run_bash docker/fetch 'pull_image r.example/web:1 sha256:other sha256:d'
  assert_status 1
  run_bash docker/fetch 'pull_image r.example/web:1 "sha256:$1" sha256:d; echo "found [$REPLY]"' "$digest"
  assert_output 'found [sha256:d]'
}

@test "a password exists only while the command runs" {
  write_file "$FAKE/secrets/pw" secret
  HERD_SECRETS=$FAKE/secrets run_bash docker/fetch 'logins=(r.example me pw)
    show() { cat "$DOCKER_CONFIG/config.json" >&2; echo "$DOCKER_CONFIG"; return 5; }
    with_login r.example show'
  assert_status 5
  assert_equal '{"auths":{"r.example":{"auth":"bWU6c2VjcmV0"}}}' "$stderr"
  refute_file "$stdout"
}

check_exec_check() { # RESPONSE EXPECTED
  clear_docker_rules
  on_docker 'system dial-stdio' "IFS= read -r -d '{' head; printf %s \"\$head\" >\$FAKE/head; printf '$1'; exit"
  run_bash docker/exec_check 'copy_with_exec_check template web "[\"CMD\",\"/check\"]"'
  assert_equal "$2" "$status ${output:0:12}"
  [[ $(<"$FAKE/head") == 'POST /containers/create?name=web HTTP/1.0'* ]]
}

@test "a health check without a shell is created through the engine's API" {
  stub jq 'read -r; echo "{}"' # the default tier need not have jq
  docker fake image web:1
  docker create --name=template web:1
  each_row check_exec_check <<'END'
    HTTP/1.0 201 Created\r\n\r\n{"Id":"%064d"} | 0 000000000000
    HTTP/1.0 409 Conflict\r\n\r\nname in use   | 1 name in use
END
}
