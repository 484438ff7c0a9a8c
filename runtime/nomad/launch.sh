# shellcheck shell=bash
# The engine of nomad/launch.sh.
import launcher/engine launcher/http launcher/json launcher/main launcher/options launcher/retries launcher/tables
import nomad/apps nomad/changes nomad/commands nomad/data nomad/batch nomad/job nomad/nodes

launch_main() {
  describe_engine nomad Nomad curl
  use_server Nomad '/v1/jobs?per_page=1'
  reset_login 'set NOMAD_TOKEN to a management token'
  add_definitions nomad/jobs.jq

  remove_options arguments since timestamps previous
  set_environment_help '
Environment:
  HERD_SECRETS  Directory with one file for each secret
  NOMAD_ADDR, NOMAD_TOKEN, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TLS_SERVER_NAME
                As for the nomad command (default: the addresses and secrets of the Nomad service)
'

  provide_hooks engine_prepare engine_connect engine_ping engine_select engine_fetch engine_read engine_compare \
    engine_health engine_instances engine_destroy engine_apply engine_wait engine_explain engine_abandon \
    engine_was_healthy engine_list engine_has_data engine_remove engine_previous engine_restore engine_run engine_logs \
    engine_exec engine_drain engine_undrain engine_mounts engine_silent_hosts
  run_launcher "$@"
}

# NOMAD_ADDR is often set for other purposes, so its scheduler is not inferred.
engine_prepare() {
  [[ -z ${NOMAD_ADDR-} || -n ${given[scheduler]-} || ${#schedulers[@]} == 1 ]] ||
    usage_error "NOMAD_ADDR applies to one Nomad service; select it with --scheduler"
}

engine_ping() { find_leader; }

engine_connect() {
  local ca_secret certificate_secret token_secret endpoints
  local scheme=http tls_name=${NOMAD_TLS_SERVER_NAME-} ca certificate path token=${NOMAD_TOKEN-}
  local -a servers
  read -r ca_secret certificate_secret token_secret endpoints <<<"$1"
  read -ra servers <<<"$endpoints"

  if [[ $ca_secret != - ]]; then
    scheme=https tls_name=${tls_name:-server.global.nomad}
  fi
  if [[ -n ${NOMAD_ADDR-} ]]; then
    set_addresses "${NOMAD_ADDR%/}"
  else
    set_addresses "${servers[@]/#/$scheme://}"
  fi

  ca=${NOMAD_CACERT:-$(credential "$ca_secret")}
  certificate=${NOMAD_CLIENT_CERT:-$(credential "$certificate_secret")}
  use_tls "$tls_name" --noproxy '*' ${ca:+--cacert "$ca"} ${certificate:+--cert "$certificate"} \
    ${NOMAD_CLIENT_KEY:+--key "$NOMAD_CLIENT_KEY"}

  if [[ -z $token ]]; then
    path=$(credential "$token_secret")
    if [[ -n $path ]]; then
      token=$(<"$path")
    fi
  fi
  set_login header "X-Nomad-Token: $token"
}
