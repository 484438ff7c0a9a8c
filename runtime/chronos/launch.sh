# shellcheck shell=bash
# The engine of chronos/launch.sh. The sources of Chronos's behaviours are cited in herdc's tests/fakes/chronos.py.
# shellcheck disable=SC2016 # a quoted `$` is literal
import chronos/jobs chronos/runs chronos/survey common/messages common/paths launcher/commands launcher/current
import launcher/engine launcher/http launcher/json launcher/main launcher/options launcher/process launcher/tables

launch_main() {
  describe_engine chronos Chronos curl
  add_definitions chronos/jobs.jq

  set_default_wait 60
  remove_options rollback logs follow tail destroy restart instances monitor no-rollback force exec tty drain undrain \
    arguments since timestamps previous
  add_options \
    'chronos=URL Use this Chronos address (default: $HERD_CHRONOS, or the tasks that Marathon lists)' \
    'marathon=URL Use this Marathon address (default: $HERD_MARATHON, or the declared addresses)' \
    'credentials=FILE Read user:password for Chronos from FILE, which must be accessible only to its owner' \
    'marathon-credentials=FILE Read user:password for Marathon from FILE'

  provide_hooks engine_prepare engine_connect engine_ping engine_select engine_fetch engine_read engine_compare \
    engine_health engine_apply engine_wait engine_list engine_has_data engine_remove engine_run engine_survey
  run_launcher "$@"
}

# A launch selects the ancestors of the selected jobs too. With their old parents, the new ones could form a cycle.
engine_prepare() {
  local i child parent
  local -A parents=()
  set_given_address "${given[chronos]-${HERD_CHRONOS-}}"
  [[ $mode == launch && ${#selected[@]} != 0 ]] || return 0
  while read -r child parent; do
    parents[$child]+=" $parent"
  done < <(cd -- "$directory" && jq -r '"\(.name) \(.parents[]?)"' ./*.json)
  for ((i = ${#workloads[@]} - 1; i >= 0; i--)); do
    select_workload "${workloads[i]}"
    is_selected || continue
    for parent in ${parents[$name]-}; do
      select_also "$parent"
    done
  done
}

engine_ping() { find_leader; }

engine_connect() {
  local app port_index password marathon marathon_password masters_login marathons tasks=''
  read -r app port_index password marathon marathon_password masters_login marathons <<<"$1"
  set_mesos_login "$masters_login" "$marathon"
  if [[ -z $given_address ]]; then
    use_server Marathon /v2/deployments
    use_credentials marathon-credentials "${marathon_password:--}" "$marathon"
    use_addresses "${given[marathon]-${HERD_MARATHON-}}" "$marathons"
    fetch app "/v2/apps$app" '.app.id | type == "string"'
    tasks=$(query app --argjson i "$port_index" '[.app.tasks[]?
      | select((.state // "TASK_RUNNING") == "TASK_RUNNING" and .ports[$i])
      | "http://\(.host):\(.ports[$i])"] | join(" ")')
    set_masters "$(query app '.app.env.CHRONOS_MASTERS | strings')"
    [[ -n $tasks ]] ||
      abort "$could_not_run" "Marathon runs no task of $app; run $(advice marathon/launch.sh "\`herdc deploy\`") first"
  fi

  use_server Chronos "$api/jobs"
  use_credentials credentials "$password"
  keep_password "$password"
  use_addresses "$given_address" "$tasks"
  : >"$work/jobs"
  fetch_jobs
}

# keep_password SECRET: stores the password that a deployment has delivered, or removes it if SECRET is `-`.
# `herdc status` and `herdc run` send no secrets, and no container on this host has this one.
keep_password() {
  local secret=$1 copies=${path_of['env-secrets']/<service>/${scheduler:?}}
  [[ $mode == launch && -n ${HERD_RELEASE-} ]] || return 0
  if [[ -n ${HERD_SECRETS-} && -f $HERD_SECRETS/$secret ]]; then
    (umask 077 && mkdir -p "$copies" && cp -- "$HERD_SECRETS/$secret" "$copies/")
  elif [[ $secret == - && -z $dry_run ]]; then
    rm -rf -- "$copies"
  fi
}

engine_select() { set_id "$name"; }
