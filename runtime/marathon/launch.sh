# shellcheck shell=bash
# The engine of marathon/launch.sh.
# shellcheck disable=SC2016 # a quoted `$` is literal
import launcher/current launcher/engine launcher/http launcher/json launcher/main launcher/options marathon/agents
import marathon/commands marathon/state marathon/survey marathon/tasks

launch_main() {
  local credentials='Read user:password from FILE, which must be accessible only to its owner'
  describe_engine marathon Marathon curl
  use_server Marathon /v2/deployments
  add_definitions marathon/normal.jq marathon/tasks.jq marathon/records.jq

  remove_options run logs follow tail since timestamps previous exec tty arguments
  add_options \
    'marathon=URL Use this Marathon address (default: $HERD_MARATHON, or the declared addresses)' \
    "credentials=FILE $credentials (default: the secret of Marathon)"

  provide_hooks engine_prepare engine_connect engine_ping engine_select engine_fetch engine_read engine_compare \
    engine_health engine_instances engine_destroy engine_apply engine_wait engine_explain engine_abandon \
    engine_was_healthy engine_list engine_has_data engine_remove engine_previous engine_restore engine_drain \
    engine_undrain engine_mounts engine_silent_hosts engine_survey
  run_launcher "$@"
}

engine_prepare() { set_given_address "${given[marathon]-${HERD_MARATHON-}}"; }

engine_ping() { find_leader; }

engine_connect() {
  local password masters_login urls
  read -r password masters_login urls <<<"$1"
  set_mesos_login "$masters_login" "$scheduler"
  use_credentials credentials "$password"
  use_addresses "$given_address" "$urls"
}

engine_select() { set_id "/${name//_//}"; }
