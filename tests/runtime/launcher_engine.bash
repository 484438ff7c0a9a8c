# shellcheck shell=bash
# shellcheck disable=SC2016,SC2034,SC2154 # jq has its own variables, and the launcher shares the others
# A launch.sh for launcher.bats, with an engine whose scheduler is the directory $FAKE/scheduler. It has these files for
# each app or job:
#
#   NAME            The live state, as an object for `load`
#   NAME.health     Its health, `crashing` or `crashing late`. A launch does not change it, but a rollback makes it
#                   healthy.
#   NAME.instances  The output of engine_instances
#   NAME.live       The output of engine_mounts, with commas between the fields; likewise NAME.desired
#   NAME.record     The launch record that was last submitted
#
# With $OTHER_SCHEDULER, there is a second scheduler, `other`, in that directory. With $MAIN_SCHEDULER, this is
# the launcher of another engine, which has no apps.
#
# The engine logs each change as a call of `scheduler`.
set -euo pipefail
# shellcheck source=/dev/null # the runtime is checked separately
source "$GENERATED/runtime/import.sh"
import launcher/health launcher/main

live=${MAIN_SCHEDULER:-$FAKE/scheduler}
changed() { echo "scheduler $*" >>"$FAKE/calls"; }

engine_prepare() { :; }
engine_connect() {
  if [[ $scheduler == other ]]; then
    live=$OTHER_SCHEDULER
  fi
  [[ -d $live ]] || abort "$could_not_run" "$scheduler is unreachable"
}

engine_ping() { :; }
engine_select() { set_id "/$name"; }
engine_read() { set_declared new 2; }
engine_instances() { cat "$live/$name.instances" 2>/dev/null || true; }
engine_mounts() { sed 's/,/\t/g' "$live/$name.$1" 2>/dev/null || true; }
engine_silent_hosts() { echo "${SILENT_HOST-}"; }
engine_destroy() { changed destroy "$1"; }
engine_explain() { set_causes 'no room'; }
engine_abandon() { :; }
engine_was_healthy() { false; }
engine_list() { cat "$live/list"; }
engine_has_data() { [[ -e $live/$name.instances ]]; }
engine_remove() { changed remove "$name"; }
engine_run() { changed run "$name"; }
engine_exec() { changed exec "$@"; }
engine_drain() { changed drain "$id"; }

engine_fetch() {
  cp "$live/$name" "$work/live" 2>/dev/null || echo '{"marker": "shop"}' >"$work/live"
  load live .
}

engine_compare() {
  if has_source_changed; then set_method replace; else set_method keep; fi
}

engine_health() {
  set_health "$(<"$live/$name.health")"
  set_summary "$health"
  if [[ $health == crashing ]]; then
    printf -v crashes %s "exit$SECONDS" # `load` would cost a process for each poll
  elif [[ $health == 'crashing late' ]]; then
    load live '{health: "healthy", summary: "2 of 2 running", keeps_crashing: true}'
  fi
}

engine_apply() {
  if [[ $method != keep ]]; then
    require_answering_hosts
    changed "$method" "$name" "$count"
    echo "$record" >"$live/$name.record"
  fi
}

engine_wait() {
  if [[ $kind == app ]]; then
    await_healthy true
  fi
}

engine_previous() {
  if [[ -z $recorded_digest ]]; then
    set_blocker 'there is no other version'
  fi
}

engine_restore() {
  changed restore "$name" "$count"
  echo healthy >"$live/$name.health"
  engine_wait
}

own_marker=shop deployment_name=shop-production own_identity=shop/production/ID
schedulers=('main -' ${OTHER_SCHEDULER:+'other -'})
workloads=('db main app' 'web main app' 'report main job')
if [[ -n ${MAIN_SCHEDULER-} ]]; then
  workloads=()
fi
dependencies=([web]=db)
missing_digests=([db]=${IMAGE_WITHOUT_DIGEST-})
if [[ -e $FAKE/scheduler/db.desired ]]; then
  data_mounts=(['db:/data']='rows local /srv/new' ['web:/data']='files - /srv/web')
  data_mounts+=(['db:/cache']='cache transient /srv/cache')
fi
left_locations=(main:/srv/left other:/srv/given-up)

describe_engine fake Fake bash
remove_options logs
add_options 'address=URL Use this address'
# shellcheck disable=SC2046 # one word for each function
provide_hooks $(compgen -A function engine_)
run_launcher "$@"
