#!/bin/bash
# The `command` of std.prometheus.alerts; docs/reference/alerts.md describes the protocol.
#
#   alertmanager-notify CLUSTER silence SECONDS COMMENT SUBJECT...
#   alertmanager-notify CLUSTER end-silences
#   alertmanager-notify CLUSTER post ID TEXT
#   alertmanager-notify CLUSTER await-test SECONDS
#   alertmanager-notify CLUSTER hold SECONDS
#
# SERVERS has the ADDRESS:PORT of each Alertmanager, separated by spaces.
# Source: https://github.com/prometheus/alertmanager/blob/v0.28.1/api/v2/openapi.yaml
set -euo pipefail

readonly api=http://127.0.0.1:9093/api/v2

request() { curl --silent --show-error --fail --max-time 10 --header @/tmp/login "$@"; }

# Ends the silences of all commands.
end_silences() {
  local ids id
  ids=$(own_silences)
  for id in $ids; do
    # Another server may have ended it in the meantime.
    request --request DELETE "$api/silence/$id" || [[ $(own_silences) != *"$id"* ]]
  done
}

own_silences() {
  request "$api/silences" | jq --raw-output '.[] | select(.createdBy == "herdc" and .status.state != "expired").id'
}

# Alertmanager does not send the resolution of a silenced alert, so the silence leaves out those that are being sent.
# An earlier silence with the same comment is replaced. No silence may hide why a route has long been without a server.
silence() { # SECONDS COMMENT SUBJECT...
  local dead_routes reported silences
  dead_routes=$(request "$api/alerts?filter=alertname%3DOutage&filter=scope%3Droute" | jq length)
  if ((dead_routes > 0)); then
    end_silences
    return
  fi
  reported=$(request "$api/alerts?silenced=false&inhibited=false&filter=alertname%3DFailure")
  silences=$(request "$api/silences")
  jq --slurp --argjson seconds "$1" --arg comment "$2" '
    def quoted: gsub("(?<c>[][\\\\.+*?()|{}^$])"; "\\\(.c)");
    . as [$reported, $silences]
    | ($ARGS.positional | map(quoted | sub("^/"; "[^/]*/")) | join("|")) as $subjects
    | {
      id: ($silences | map(select(.comment == $comment and .status.state == "active")) | .[0].id),
      matchers: [
        { name: "id", isRegex: true, value: "(\($subjects))/.*" },
        { name: "id", isRegex: true, isEqual: false, value: ($reported | map(.labels.id | quoted) | sort | join("|")) }
      ],
      startsAt: (now | todate),
      endsAt: (now + $seconds | todate),
      createdBy: "herdc",
      comment: $comment
    }' --args "${@:3}" <<<"$reported $silences" | request --json @- --output /dev/null "$api/silences"
}

post() { # ID TEXT
  jq --null-input --arg cluster "$cluster" --arg id "$1" --arg text "$2" \
    '[{ labels: { alertname: "Deployment", cluster: $cluster, deployment: $id }, annotations: { summary: $text } }]' |
    request --json @- "$api/alerts"
}

# Alertmanager resolves an alert that Prometheus has not renewed for four intervals, although nothing has recovered. So
# this renews those alerts until a Prometheus has worked for long enough to fire them again. It never returns.
hold() { # INTERVAL
  local interval=$1 has_heartbeat overdue interrupted_at=$SECONDS
  while sleep "$((interval / 2))"; do
    read -r has_heartbeat overdue < <(find_overdue "$interval") || continue
    if [[ $has_heartbeat != true ]]; then
      interrupted_at=$SECONDS
    fi
    if [[ $overdue != '[]' ]] && ((SECONDS - interrupted_at < 12 * interval)); then
      request --json @- "$api/alerts" <<<"$overdue" || true
    fi
  done
}

# Prints whether the heartbeat is current, and the renewals of the alerts that are not and whose end would be a message.
find_overdue() { # INTERVAL
  request "$api/alerts" | jq --raw-output --argjson interval "$1" '
    def is_current: .endsAt | sub("[.][0-9]+"; "") | fromdate > now + 2.5 * $interval;
    def is_silent: .labels.alertname | IN("Heartbeat", "Outage", "Test", "Deployment");
    def renewal: { labels, annotations, startsAt, generatorURL, endsAt: (now + 4 * $interval | todate) };
    any(.labels.alertname == "Heartbeat" and is_current) as $has_heartbeat
    | "\($has_heartbeat) \(map(select(is_current or is_silent | not) | renewal))"'
}

# Prints "SERVER/CHANNEL SENT FAILED" with the counts of test messages. Any one of the servers may send a message.
count_tests() {
  local server
  for server in $SERVERS; do
    { request --max-time 3 "http://$server/metrics" 2>/dev/null || true; } | awk -v server="$server" -F '[{"} ]+' '
      $5 == "test" && $1 == "alertmanager_notification_requests_total" { requests[$3] = $6 }
      $5 == "test" && $1 == "alertmanager_notification_requests_failed_total" { failed[$3] = $6 }
      END { for (name in requests) print server "/" name, requests[name] - failed[name], failed[name] + 0 }'
  done
}

# Prints "CHANNEL sent|failed|waiting" for each channel, from the counts at two times.
compare_counts() { # BEFORE AFTER
  awk '
    FNR == NR { sent[$1] = $2; failed[$1] = $3; next }
    $1 in sent { split($1, key, "/"); passes[key[2]] += $2 - sent[$1]; errors[key[2]] += $3 - failed[$1] }
    END { for (name in passes) print name, (passes[name] > 0 ? "sent" : errors[name] > 0 ? "failed" : "waiting") }
  ' <(echo "$1") <(echo "$2") | sort
}

await_test() { # SECONDS
  local before states=''
  before=$(count_tests)
  while ((SECONDS < $1)); do
    sleep 1
    states=$(compare_counts "$before" "$(count_tests)")
    [[ -z $states || $states == *waiting* ]] || break
  done

  sed -e 's/ sent$/: the receiver has accepted the message/' \
    -e 's/ failed$/: the receiver cannot be reached, or has rejected the message/' \
    -e 's/ waiting$/: the alert has not arrived from Prometheus/' <<<"${states:-Alertmanager does not respond}"
  [[ -n $states && ! $states =~ failed|waiting ]]
}

readonly cluster=${1-}
case ${2-} in
  silence) silence "${@:3}" ;;
  end-silences) end_silences ;;
  post) post "${@:3}" ;;
  await-test) await_test "${@:3}" ;;
  hold) hold "${@:3}" ;;
  *) echo "expected a cluster, and silence, end-silences, post, await-test or hold" >&2 && exit 2 ;;
esac
