# shellcheck shell=bash
# Finding the unchanged apps with one request; see launcher/survey.sh.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import launcher/http launcher/json launcher/options launcher/process launcher/tables marathon/state

# `apps.failures` embeds what /v2/apps/ID does: the tasks, the deployments and the last failure. It is deprecated, but
# Marathon 0.8 knows nothing else that does. Source: mesosphere/marathon 4dd9529 and 9ee9f3c, api/v2/AppsResource.scala.
engine_survey() {
  find_leader
  request GET '/v2/apps?embed=apps.failures'
  query response -c --slurpfile declared "$work/declared" --arg records "$records" '(.apps | indexed(.id)) as $apps
    | $declared[] | . + {app: $apps[.id], record: ($apps[$records + .id] | stored_record)}
    | select(.app and .record.fingerprint)' >"$work/recorded"
  [[ -s $work/recorded ]] || return 0

  digests_of recorded '(.desired | digested), (.app | fingerprinted)' >"$work/digests"
  define_filter health marathon/health.jq
  define_filter instances marathon/instances.jq
  define_filter 'mounts($name)' marathon/mounts.jq
  query recorded --slurp --rawfile digests "$work/digests" --arg cluster "$own_marker" \
    --arg mode "$mode" --arg dry_run "$dry_run" marathon/unchanged.jq
}
