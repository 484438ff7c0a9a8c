# The rules that are the same for all clusters. docs/reference/alerts.md describes them, and the series that herdc
# generates from the source: herd:member, herd:quorum, herd:lost, herd:cut_off, herd:optional_route and herd:source.
#
# A host controls its own metrics, except for the labels `job` and `instance`. So each rule that reads one keeps only
# the labels that it needs, and counts it only for a service that the source declares there.
groups:
  - name: herd
    rules:
      # --- Hosts ---

      # Any other target on a host shows that only its exporter has failed.
      - record: herd:down
        expr: max by (instance) (up) == 0 and on (instance) up{job="node"}
      # A host stays drained while it is powered off.
      - record: herd:drained
        expr: |
          max by (instance) (herd_host_drained{job="node"})
            or last_over_time(herd:drained[1h]) and on (instance) up{job="node"}

      # --- Services ---

      - record: herd:stopped
        expr: herd:member and on (instance, service) herd_stopped{job="node"}
      # 1 for a member whose host is up and that was not stopped on request, and otherwise 0.
      - record: herd:present
        expr: |
          herd:member{role=~"service|monitor"} unless on (instance) herd:down unless herd:stopped
            or 0 * herd:member{role=~"service|monitor"}
      - record: herd:healthy
        expr: herd:present and on (instance, service) herd_healthy{job="node"} == 1 or 0 * herd:present

      # Each service has only the first of these effects that applies. They are listed in this order.
      - record: herd:effect
        expr: group by (service) (sum by (service) (herd:present) == 0 or herd:lost{effect="stopped"})
        labels: { rank: "1", effect: has stopped }
      - record: herd:effect
        expr: group by (service) (0 < sum by (service) (herd:present) < on (service) herd:quorum)
        labels: { rank: "2", effect: has no quorum }
      - record: herd:effect
        expr: |
          group by (service) (label_replace(group by (client) (herd:cut_off), "service", "$1", "client", "(.*)") or herd:lost)
            unless on (service) herd:effect{rank=~"[1-2]"}
        labels: { rank: "3", effect: is cut off }
      - record: herd:unavailable
        expr: |
          group by (service) (
            herd:lost or sum by (service) (herd:healthy) == 0 or sum by (service) (herd:healthy) < on (service) herd:quorum
          )
      - record: herd:effect
        expr: herd:unavailable unless on (service) herd:effect{rank=~"[1-3]"}
        labels: { rank: "4", effect: is unavailable }
      - record: herd:effect
        expr: |
          group by (service) (sum by (service) (herd:healthy) == on (service) herd:quorum and on (service) herd:healthy == 0)
            unless on (service) herd:effect{rank=~"[1-4]"}
        labels: { rank: "5", effect: tolerates no further failure }
      - record: herd:effect
        expr: group by (service) (herd:healthy{role="service"} == 0) unless on (service) herd:effect{rank=~"[1-5]"}
        labels: { rank: "6", effect: is degraded }

      # --- Outages, which cause no message ---

      # An outage hides its effects. It starts before they can cause a message, and lasts until they have recovered.
      - alert: Outage
        expr: herd:down
        labels: { scope: host }
        for: \(outage_delay)
        keep_firing_for: \(recovery)
      - alert: Outage
        expr: group by (instance, service) (herd:healthy == 0)
        labels: { scope: member }
        for: \(outage_delay)
        keep_firing_for: \(recovery)
      - alert: Outage
        expr: herd:unavailable
        labels: { scope: service }
        for: \(outage_delay)
        keep_firing_for: \(recovery)
      # The member that has just been lost may have been the leader.
      - alert: Outage
        expr: group by (service) (herd:healthy == 0 and max_over_time(herd:healthy[\(failover)]) == 1)
        labels: { scope: failover }
        for: \(outage_delay)
        keep_firing_for: \(recovery)
      # The members that remain are unhealthy, but are not the cause.
      - alert: Outage
        expr: group by (service) (herd:effect{rank="2"} or herd:lost{effect="cut off"})
        labels: { scope: remainder }
        for: \(outage_delay)
        keep_firing_for: \(recovery)

      # --- Symptoms. Those with the same `cause` share a message. ---

      # Those of a host have the name of the exporter, so that they are silenced while that is deployed.
      - record: herd:symptom
        expr: herd:down
        labels: { kind: host, cause: hosts, service: "\(node.name)", message: is down }
      - record: herd:symptom
        expr: |
          group by (instance, message) (herd_report_failed{job="node"}) or on (instance) label_replace(
            group by (instance) (up{job="node"}) unless herd:down unless (
              max by (instance) (node_time_seconds{job="node"}) - max by (instance) (herd_report_time_seconds{job="node"})
                < \(max_report_seconds)
            ),
            "message", "has stopped reporting", "", ""
          )
        labels: { kind: report, cause: reports, service: "\(node.name)" }
      - record: herd:symptom
        expr: |
          group by (instance, service, message) (herd_healthy{job="node"} == 0)
            * on (instance, service) group_left (cause) herd:member
        labels: { kind: service }
      # A missing member hides the failures of its clients, so it must have a message of its own.
      - record: herd:symptom
        expr: |
          label_replace(
            group by (instance, service, cause) (
              herd:member{role=~"service|monitor"} and on (instance) herd_report_time_seconds{job="node"}
                unless on (instance, service) (herd_healthy{job="node"} or herd_stopped{job="node"})
            ),
            "message", "$1 is not monitored, because a deployment is incomplete", "service", "(.*)"
          )
        labels: { kind: service }

      - record: herd:check
        expr: |
          group by (instance, service, check, subject, message) (
            herd_check_failed{job="node"} and on (instance, service) herd:member or herd_check_failed{job="node", service=""}
          )
      - record: herd:symptom
        expr: label_replace(herd:check{check=~"space|mount|raid", subject!=""}, "cause", "disks of $1", "instance", "(.*)")
        labels: { kind: disk }
      - record: herd:symptom
        expr: |
          label_replace(herd:check{check=~"route|server", subject!=""}, "route", "$1", "subject", "([^/]*).*")
            unless on (service, route) herd:optional_route
        labels: { kind: route, cause: routes }
      - record: herd:symptom
        expr: |
          label_replace(
            herd:check{subject=""} * on (instance, service) group_left (cause) herd:member,
            "cause", "checks of $1", "cause", "(.*)"
          )
        labels: { kind: check }
      # Its subject is a service, whose deployment repairs and therefore silences it.
      - record: herd:symptom
        expr: label_replace(herd:check{check="isolation", service=""}, "service", "$1", "subject", "(.*)")
        labels: { kind: check, cause: isolation }
      # Its subject is a peer. One that is down has a message of its own.
      - record: herd:symptom
        expr: |
          herd:check{check="encryption", service=""}
            unless on (subject) label_replace(herd:down or ALERTS{alertname="Outage", scope="host"}, "subject", "$1", "instance", "(.*)")
        labels: { kind: check, cause: encryption }

      # --- Failures ---

      # The value is the time of the last symptom. Silences select failures by the start of `id`.
      - record: herd:observed
        expr: |
          label_join(time() * group without () (herd:symptom), "id", "/", "instance", "service", "route", "kind", "check", "subject")
      - record: herd:firing
        expr: herd:failure and on (id) ALERTS{alertname="Failure", alertstate="firing"}
      - record: herd:known
        expr: herd:observed or on (id) herd:firing
      # These neither start nor end, because their host or their container is not in a state to tell.
      - record: herd:undecided
        expr: |
          group by (id) (
            herd:observed and on (instance) herd:drained == 1 unless on (service) herd:unavailable
              or herd:known and on (instance, service) herd:stopped
              or herd:known{kind!="host"} and on (instance) ALERTS{alertname="Outage", scope="host"}
              or herd:known{kind!~"host|report"} and on (instance) herd:symptom{kind="report"}
              or herd:known{kind=~"check|route"} and on (instance, service) ALERTS{alertname="Outage", scope="member"}
          )
      # A failure outlasts a short gap.
      - record: herd:ongoing
        expr: (herd:observed or on (id) herd:failure > time() - \(gap_seconds)) unless on (id) herd:undecided
      # It also waits for the others with its cause, because Alertmanager would repeat those if it were resolved alone.
      # What was drained or stopped on request is given up after an hour.
      - record: herd:failure
        expr: |
          herd:ongoing or on (id) (
            herd:firing > time() - \(recovery_seconds) and on (cause) herd:ongoing
              or herd:firing > time() - 3600 and on (id) herd:undecided
              or herd:firing and on (id) herd:undecided unless on (instance) herd:drained == 1
                unless on (instance, service) herd:stopped
          )
      # The services whose effects belong to a cause, apart from their clients.
      - record: herd:affected
        expr: |
          group by (service, cause) (
            herd:failure{kind="service"}
              or label_replace(herd:lost or herd:member and on (instance) herd:down, "cause", "hosts", "", "")
          )

      # The value is the time at which the failure began.
      - record: herd:since
        expr: (herd:since and on (id) herd:failure) or on (id) time() * group by (id, cause) (herd:failure)

      # The first failure with a cause waits for an outage that explains it, and then fires together with the later ones.
      # Alertmanager's `group_wait` cannot do that, because it does not apply for 15 minutes after a resolution.
      - alert: Failure
        expr: |
          group without (message) (herd:failure) and on (id) (
            herd:firing or herd:since <= time() - \(outage_seconds)
              and on (cause) (herd:since <= time() - \(failure_seconds) unless on (id) herd:firing)
          )
        # All alerts with one cause have the same annotations.
        annotations:
          summary: |-
            {{- define "separator" }}{{ if eq (len .) 1 }}, and {{ else }}, {{ end }}{{ end }}
            {{- define "untrusted" }}{{ printf "%.500s" . | reReplaceAll `\pC` "?" | reReplaceAll "<" "‹" }}{{ end }}
            {{- $failures := printf "herd:failure{cause=%q}" $labels.cause }}
            {{- if match "host|report" $labels.kind }}
              {{- $hosts := printf "group by (instance, message) (%s)" $failures | query | sortByLabel "instance" }}
              {{- range $i, $host := $hosts }}
                {{- if lt $i 10 }}
                  {{- if $i }}{{ template "separator" slice $hosts $i }}{{ end }}
                  {{- label "instance" $host }} {{ template "untrusted" label "message" $host }}
                {{- else if eq $i 10 }}, and more{{ end }}
              {{- end }}
            {{- else }}
              {{- $messages := printf "group by (message) (%s)" $failures | query | sortByLabel "message" }}
              {{- range $i, $message := $messages }}
                {{- if lt $i 3 }}
                  {{- if $i }}; {{ end }}{{ template "untrusted" label "message" $message }} (on
                  {{- $hosts := printf "group by (instance) (herd:failure{cause=%q, message=%q})" $labels.cause (label "message" $message) }}
                  {{- range $j, $host := query $hosts | sortByLabel "instance" }}{{ if $j }},{{ end }} {{ label "instance" $host }}{{ end }})
                {{- else if eq $i 3 }}; and more{{ end }}
              {{- end }}
            {{- end }}
            {{- $affected := printf "herd:affected{cause=%q}" $labels.cause }}
            {{- $clients := printf `group by (client) (herd:cut_off and on (service) %s)` $affected }}
            {{- $clients = printf `label_replace(%s, "service", "$1", "client", "(.*)")` $clients }}
            {{- $effects := printf "herd:effect and on (service) (%s or %s)" $affected $clients | query | sortByLabel "service" | sortByLabel "rank" }}
            {{- range $i, $effect := $effects }}
              {{- if $i }}{{ template "separator" slice $effects $i }}{{ else }}: {{ end }}
              {{- label "service" $effect }} {{ label "effect" $effect }}
            {{- end }}
          source: |-
            {{- with printf "herd:failure{cause=%q}" $labels.cause | query | sortByLabel "id" | first }}
              {{- $keys := "service, route" }}
              {{- if match "host|report|disk" (label "kind" .) }}{{ $keys = "instance" }}{{ end }}
              {{- with printf "herd:source and on (%s) herd:failure{id=%q}" $keys (label "id" .) | query }}
                {{- first . | label "source" }}
              {{- end }}
            {{- end }}
          next: |-
            {{- with printf "herd:failure{cause=%q}" $labels.cause | query | sortByLabel "id" | first }}
              {{- if printf `herd:member{role!="agent"} and on (instance, service) herd:failure{kind="service", id=%q}` (label "id" .) | query -}}
                herdc logs {{ label "service" . }} --host {{ label "instance" . }}
              {{- else -}}
                herdc status --limit {{ label "instance" . }}
              {{- end }}\(options)
            {{- end }}

      # --- The monitoring itself ---

      - alert: Heartbeat
        expr: vector(1)
      - alert: Test
        expr: topk by (instance) (1, group by (instance, request) (herd_test{job="node"}))
        annotations:
          summary: This is a test of the alerts, from the report of {{ $labels.instance }}
