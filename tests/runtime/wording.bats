#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Messages use the names of the source, and their advice suits the command that the reader has run.
load harness
load deploy

# check_output MODULES CODE EXPECTED
check_output() {
  run_bash "$1" "$2"
  assert_equal "$3" "$output"
}

# check_advice MODULES CODE FOR_SCRIPT FOR_HERDC
check_advice() {
  check_output "$1" "$2" "$3"
  HERD_CALLER=herdc check_output "$1" "$2" "$4"
}

# check_gate_advice MESSAGE FOR_HERDC
check_gate_advice() { check_advice service/gate "adapt_gate_advice zk <<<'$1'" "$1" "$2"; }

# refute_in_runtime REGEX [EXCEPTIONS]: no string in a module may match.
refute_in_runtime() {
  local runtime=$BATS_TEST_DIRNAME/../../runtime found
  found=$(grep -rnE --include='*.sh' --exclude-dir={playbook,installer} "^[^#]*[\"'].*($1)" "$runtime" |
    grep -vE "${2:-^$}") || true
  assert_equal '' "$found"
}

@test "advice depends on the caller" {
  each_row check_advice <<'END'
    common/messages | set_script_name web.sh; log_error x | web.sh: x             | web: x
    common/messages | echo "$run_again"                   | run this script again | repeat the command
    common/messages | service_option db --skip-test       | --skip-test           | --service-option db=--skip-test
    launcher/engine | describe_engine x X c; launch_option --force | --force      | --launch-option x=--force
    service/container/containers | service=db; adopt_option                      | --adopt | --adopt=db
    service/container/containers | adopts=('p/db db' 'p/www web'); adopt_option | --adopt | --adopt=db,web
END
  each_row check_gate_advice <<'END'
    busy; run core/zk-members.sh again | busy
    busy; use --break-lock             | busy; if that host is permanently lost, pass --skip-gate=zk
    busy; try again later              | busy; try again later
END
}

@test "no message recommends a script or one of its options to every caller" {
  local of_herdc='use --(allow-data-change|discard-changes)|--skip-(gate|route-check)='
  local never_with_herdc='use --project|pass --addresses='
  refute_in_runtime 'script again|\b(use|pass) --[a-z]|\brun [^ ]*\.sh\b' \
    "advice |run_again=|$of_herdc|$never_with_herdc"
}

@test "routes and servers have the names of the source" {
  mkdir -p "${TABLE%/*}"
  cp "$COMPILED_TABLE" "$TABLE"
  each_row check_output <<'END'
    proxy/routes | describe_route lb/path:_:_::7emedia/ops1             | route */~media of proxy lb
    proxy/routes | describe_route lb/unknown                            | route unknown of proxy lb
    proxy/routes | describe_server lb/plain.test/ops2.surge             | ops2
    proxy/routes | describe_server lb/shared.test/wiki.http:ops2        | wiki on ops2
    proxy/routes | describe_server lb/literal.test/10.0.9.1:80          | 10.0.9.1:80
    proxy/routes | set_host ops1; describe_server lb/private.test/local | ops1
END
  local message='no new server has passed the health check of' backend=path:_:_::7emedia
  check_output proxy/health "name_pending_routes lb <<<'$message $backend/a., $backend; stop'" \
    "$message route */~media of proxy lb"
  refute_in_runtime 'route \$\{?(server|backend)|\$\{server##\*/\} [a-z]'
}

@test "the labels in which a launcher keeps its records are not named" {
  local changes=$'labels.org.herdc.cluster: a -> b\nMeta[org.herdc.cluster]: a -> b\nlabels.tier: a -> b\n'
  changes+='deployment/web spec.template.metadata.annotations.herdc/secrets: a -> b'
  write_file "$FAKE/changes" "$changes"
  run_bash launcher/report 'work=$FAKE json=yes; report 3>&1'
  assert_equal 'cluster: a -> b, cluster: a -> b, labels.tier: a -> b, deployment/web secrets: a -> b' \
    "$(jq -r '.changes | join(", ")' <<<"$stdout")"
}

@test "the output of apt is not part of the progress of a launch" {
  local code='start_reports; begin_capture "$FAKE"; path_of[launched]=$FAKE/launched
    has_launch_tools() { false; }; launch R marathon'
  stub apt-get 'echo Unpacking; echo debconf >&2'
  check_output deploy/scripts "$code" 'installing curl and jq'
  stub apt-get 'echo "E: no network" >&2; return 100'
  run_bash deploy/scripts "$code"
  assert_status 1
  assert_output 'failed to install curl and jq: E: no network'
}
