#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The `changed_secrets` of the engines whose schedulers store secrets. A secret that an app has only gained is not one.
load harness

setup() {
  new_host
  export HERD_SECRETS=$FAKE/secrets
  write_file "$HERD_SECRETS/same" one
  write_file "$HERD_SECRETS/changed" new
  write_file "$HERD_SECRETS/gained" three
}

@test "Nomad" {
  write_file "$FAKE/live" '{"Meta": {"org.herdc.secrets": "r1"}}'
  write_file "$FAKE/variable" '{"Items": {"r1/same": "b25lCg==", "r1/changed": "b2xkCg==", "r0/gained": "b2xkCg=="}}'
  run_bash nomad/data 'work=$FAKE job=web secrets=(file:same env:changed file:gained)
    fetch() { :; }; set_meta() { :; }; compare_secrets; echo "$changed_secrets"'
  assert_equal changed "$output"
}

# compare_in_kubernetes CODE
compare_in_kubernetes() {
  write_file "$FAKE/declared" '[{"metadata": {"labels": {}}}]'
  run_bash kubernetes/objects 'work=$FAKE instance=web; '"$1"'; echo "$changed_secrets"'
}

@test "Kubernetes" {
  export LIVE='{"data": {"same": "b25lCg==", "changed.env": "b2xk"}}'
  compare_in_kubernetes 'keys="same changed.env gained" live_secret=$LIVE; compare_secrets'
  assert_equal changed "$output"

  LIVE="{\"auths\": {\"a\": {\"auth\": \"$(printf ci:one | base64)\"}, \"b\": {\"auth\": \"b2xk\"}}}"
  LIVE="{\"data\": {\".dockerconfigjson\": \"$(base64 -w 0 <<<"$LIVE")\"}}"
  compare_in_kubernetes 'logins=(a ci same b ci changed c ci gained) registries=(a b c)
    kube() { echo "$LIVE"; }; compare_pull_secret'
  assert_equal changed "$output"
}
