# The rules that are the same for all clusters. docs/reference/alerts.md describes them, and the series that herdc
# generates from the source: herd:member, herd:quorum, herd:lost, herd:cut_off, herd:optional_route, herd:source and
# herd:hidden.
#
# A host controls its own metrics, except for the labels `job` and `instance`. So each rule that reads one keeps only
# the labels that it needs, and only a service that the source declares there has effects on others.
groups:
  - name: herd
    rules:
      # The values are the present time. After a restart or a full disk, the other series need some intervals to return.
      - record: herd:clock
        expr: vector(time())
      - record: herd:steady
        expr: herd:clock and count_over_time(herd:clock[\(5 * period - 1)s]) >= 4

      # --- Hosts ---

      # Prometheus discards the whole answer of such a target.
      - record: herd:oversized
        expr: |
          group by (instance, job) (
            scrape_body_size_bytes == -1 or 0 < scrape_sample_limit < scrape_samples_post_metric_relabeling
          )
      # Any other target on a host shows that only its exporter has failed.
      - record: herd:down
        expr: max by (instance) (up) == 0 and on (instance) up{job="node"} unless on (instance) herd:oversized
      # The value is the time at which a report that is not old was scraped.
      - record: herd:reported
        expr: |
          max by (instance) (timestamp(herd_report_time_seconds{job="node"})) and (
            max by (instance) (node_time_seconds{job="node"}) - max by (instance) (herd_report_time_seconds{job="node"})
              < \(max_report_seconds)
          )
      # The annotations of each failure read all others, so a host with thousands would keep the rules from finishing.
      - record: herd:flooded
        expr: |
          count by (instance) (
            herd_check_failed{job="node"} or herd_healthy{job="node"} == 0 or herd_report_failed{job="node"}
          ) > \(max_failures)
      # A host stays drained while it is powered off.
      - record: herd:drained
        expr: |
          max by (instance) (herd_host_drained{job="node"})
            or last_over_time(herd:drained[1h]) and on (instance) up{job="node"}

      # --- Services ---

      # After `herdc deploy --only`, a host can run a service that these rules do not know yet.
      - record: herd:monitored
        expr: |
          group by (instance, service, cause) (herd:member) or on (instance, service) label_replace(
            group by (instance, service) (herd_healthy{job="node"} and on (instance, service) herd_version{job="node"})
              unless on (instance) herd:flooded,
            "cause", "new services of $1", "instance", "(.*)"
          )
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

      - record: herd:version
        expr: |
          max by (instance, service) (herd_version{job="node"}) and on (instance, service) herd:member
            unless on (instance, service) herd:stopped unless on (instance) herd:drained == 1
      # The value is the time since which the instances of a service have differed.
      - record: herd:mixed
        expr: |
          (herd:mixed or time() * group by (service) (herd:version))
            and max by (service) (herd:version) != min by (service) (herd:version)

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
      # A route without a server, or a proxy without a healthy member
      - record: herd:dead_route
        expr: |
          group by (service, subject) (
            herd_check_failed{job="node", check="route"} and on (instance, service) herd:member
              unless on (instance) herd:flooded
              unless on (service, subject) label_replace(herd:optional_route, "subject", "$1", "route", "(.*)")
              or herd:unavailable and on (service) herd:source{route!=""}
          )
      # While this fires, commands set no silence; see notify.sh. So its cause has been reported when it ends,
      # unless that was stopped on request.
      - alert: Outage
        expr: |
          herd:dead_route and count_over_time(herd:dead_route[\(24 * period)s]) >= 12
            unless count_over_time(herd:dead_route[\(48 * period)s]) > 36
        labels: { scope: route }

      # --- Symptoms. Those with the same `cause` share a message. ---

      # Those of a host have the name of the exporter, so that they are silenced while that is deployed.
      - record: herd:symptom
        expr: herd:down
        labels: { kind: host, cause: hosts, service: "\(node.name)", message: is down }
      - record: herd:symptom
        expr: |
          topk by (instance) (1, group by (instance, message) (herd_report_failed{job="node"}))
          or on (instance) label_replace(
            group by (instance) (herd:oversized{job="node"}), "message", "has more metrics than `sample_limit` allows", "", ""
          ) or on (instance) label_replace(
            group by (instance) (up{job="node"}) unless herd:down unless herd:reported,
            "message", "has stopped reporting", "", ""
          )
        labels: { kind: report, cause: reports, service: "\(node.name)" }
      - record: herd:symptom
        expr: |
          label_replace(
            group by (instance, service) (label_replace(herd:oversized{job!="node"}, "service", "$1", "job", "(.*)")),
            "message", "$1 has more metrics than `sample_limit` allows, so none of them is stored", "service", "(.*)"
          )
        labels: { kind: scrape, cause: scrapes }
      # Prometheus keeps each series in memory for up to three hours. After a restart, all series count as added again.
      - record: herd:symptom
        expr: |
          label_replace(
            group by (instance, service) (label_replace(
              sum_over_time(scrape_series_added[3h])
                - (1 + scalar(max(changes(process_start_time_seconds{job="prometheus"}[3h])) or vector(0)))
                * max_over_time(scrape_samples_post_metric_relabeling[3h]) > \(max_replaced_series),
              "service", "$1", "job", "(.*)"
            )),
            "message", "the series of $1 keep changing, which can exhaust the memory of Prometheus", "service", "(.*)"
          )
        labels: { kind: churn, cause: churn }
      # Go lets the heap grow to this size before it collects the garbage.
      - record: herd:symptom
        expr: group by (instance) (go_memstats_next_gc_bytes{job="prometheus"} > 0.75 * \(mib(group_memory)) * 2 ^ 20)
        labels:
          kind: capacity
          cause: capacity
          service: \(group_name)-prometheus
          message: Prometheus needs over 75% of its memory limit of \(mib(group_memory))MiB; raise `memory`
      - record: herd:symptom
        expr: group by (instance) (herd:flooded)
        labels: { kind: flood, cause: floods, service: "\(node.name)", message: over \(max_failures) checks or services fail }
      - record: herd:symptom
        expr: |
          topk by (instance, service) (1, group by (instance, service, message) (herd_healthy{job="node"} == 0))
            * on (instance, service) group_left (cause) herd:monitored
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
      - record: herd:symptom
        expr: |
          label_replace(
            group by (instance, service) (herd:version) and on (service) (
              herd:mixed <= time() - \(120 * period) or herd:mixed and on (service) herd:firing{kind="version"}
            ),
            "message", "$1 has run different versions for over \(2 * period) minutes; complete or roll back its deployment",
            "service", "(.*)"
          )
        labels: { kind: version, cause: versions }

      - record: herd:check
        expr: |
          group by (instance, service, check, subject, message) (
            herd_check_failed{job="node"} and on (instance, service) herd:monitored or herd_check_failed{job="node", service=""}
          ) unless on (instance) herd:flooded
      - record: herd:symptom
        expr: label_replace(herd:check{check=~"space|mount|raid", subject!=""}, "cause", "disks of $1", "instance", "(.*)")
        labels: { kind: disk }
      - record: herd:symptom
        expr: |
          label_replace(herd:check{check=~"route|server", subject!=""}, "route", "$1", "subject", "([^/]*).*")
            unless on (service, route) herd:optional_route
        labels: { kind: route, cause: routes }
      # All other checks of a service or a job, whatever their subject.
      - record: herd:symptom
        expr: |
          label_replace(
            (herd:check{subject=""} or herd:check{check!~"space|mount|route|server"})
              * on (instance, service) group_left (cause) herd:monitored,
            "cause", "checks of $1", "cause", "(.*)"
          )
        labels: { kind: check }
      # Its subject is a service, whose deployment repairs and therefore silences it.
      - record: herd:symptom
        expr: label_replace(herd:check{check="isolation", service=""}, "service", "$1", "subject", "(.*)")
        labels: { kind: check, cause: isolation }
      - record: herd:symptom
        expr: herd:check{check="firewall", service=""}
        labels: { kind: check, cause: firewall }
      # Its subject is a peer. One that is down has a message of its own.
      - record: herd:symptom
        expr: |
          herd:check{check=~"encryption|mtu", service=""}
            unless on (subject) label_replace(herd:down or ALERTS{alertname="Outage", scope="host"}, "subject", "$1", "instance", "(.*)")
        labels: { kind: check, cause: encryption }

      # --- Failures ---

      # The value is the time of the last symptom. Silences select failures by the start of `id`.
      - record: herd:observed
        expr: |
          label_join(time() * group without () (herd:symptom), "id", "/", "instance", "service", "route", "kind", "check", "subject")
      # A failure that has been too short for a message four times. It has an ID of its own, so it hides no longer one.
      - record: herd:observed
        expr: |
          label_replace(label_replace(
            time() * group without () (topk by (id) (1, last_over_time(herd:missed[\(960 * period)s]))) and on (id) (
              sum by (id) (count_over_time(herd:missed[\(2880 * period)s])) >= 4
                or label_replace(herd:firing{id=~".*/again"}, "id", "$1", "id", "(.*)/again")
            ),
            "id", "$1/again", "id", "(.*)"), "cause", "recurrences of $1", "cause", "(.*)"
          )
      # After an interruption of any length, these are the failures that were firing before it.
      - record: herd:firing
        expr: |
          herd:failure and on (id) ALERTS{alertname="Failure", alertstate="firing"}
            or on (id) last_over_time(herd:sent[1y]) >= scalar(last_over_time(herd:decided[1y]))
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
              or herd:firing{kind=~"service|check|disk|route"} and on (instance) herd:flooded unless on (id) herd:observed
              or herd:known{kind=~"check|route"} and on (instance, service) ALERTS{alertname="Outage", scope="member"}
          )
      # A symptom has just ended, and neither an outage nor a command explains it.
      - record: herd:pause
        expr: |
          group by (id) (
            herd:observed offset \(period)s unless on (id) (herd:observed or herd:undecided or herd:hidden)
              unless on (instance) max_over_time(herd_deploying{job="node"}[\(4 * period)s])
              unless on (instance) (herd:drained == 1 or herd:down)
              unless on (instance, service) herd:stopped
          )
      - record: herd:recurring
        expr: count_over_time(herd:pause[\(60 * period)s]) >= 3
      # Such a pause of a failure that has not fired. Those in quick succession count once. The value is the time.
      - record: herd:missed
        expr: |
          herd:observed{id!~".*/again"} offset \(period)s and on (id) herd:pause
            unless on (id) (herd:firing or last_over_time(herd:missed[\(20 * period)s]))
      # The resolution repeats the last message, which must be about the failure and not about its repair.
      - record: herd:described
        expr: |
          time() * group without () (
            herd:firing{kind="service"} and on (id) (
              herd:observed{message=~".* is starting"}
                or herd:observed and on (instance) max_over_time(herd_deploying{job="node"}[\(4 * period)s])
            )
          ) or on (id) herd:observed
      # A failure outlasts a short gap, and a long one if it keeps recurring.
      - record: herd:ongoing
        expr: |
          (
            herd:described or on (id) (
              herd:failure > time() - \(gap_seconds) or herd:failure > time() - \(20 * period) and on (id) herd:recurring
            )
          ) unless on (id) herd:undecided
      # It also waits for the others with its cause, because Alertmanager would repeat those if it were resolved alone.
      # What was drained or stopped on request is given up after an hour. The value is the present time.
      - record: herd:unresolved
        expr: |
          time() * group by (id) (
            herd:ongoing
              or herd:firing > time() - \(recovery_seconds) and on (cause) herd:ongoing
              or herd:firing and on () herd:rule_errors
              or herd:firing > time() - 3600 and on (id) herd:undecided
              or herd:firing and on (id) herd:undecided unless on (instance) herd:drained == 1
                unless on (instance, service) herd:stopped
          )
      # Several servers scrape that series from all of them, and so resolve a failure in the same evaluation. Otherwise
      # one would fire it again after the other's resolution.
      - record: herd:failure
        expr: |
          herd:ongoing or on (id) herd:firing and on (id) (
            herd:unresolved or max_over_time(herd:peer_unresolved[\(5 * period)s]) > time() - \(3 * period)
          )
      - record: herd:hidden
        expr: |
          group by (id) (herd:failure{kind=~"service|check"} and on (service) ALERTS{alertname="Outage", scope="remainder"})
        labels: { rule: remainder }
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
      # Only these can start to fire. One that has fired is never hidden, so its resolution is always sent.
      - record: herd:candidate
        expr: herd:since and on (id) herd:failure > time() - \(gap_seconds) unless on (id) (herd:hidden or herd:firing)

      # The first failure with a cause waits for an outage that explains it, and then fires together with the later ones.
      # Alertmanager's `group_wait` cannot do that, because it does not apply for 15 minutes after a resolution.
      # Churn does not wait, because Prometheus may not last that long.
      #
      # Without current samples, each result would resolve the failures that are firing. So the last term is an error
      # then, and Prometheus sends nothing. Another server decides, or notify.sh keeps the failures firing.
      - alert: Failure
        expr: |
          group without (message) (herd:failure) and on (id) (
            herd:firing or herd:candidate{cause="churn"} or herd:candidate <= time() - \(outage_seconds)
              and on (cause) herd:candidate <= time() - \(failure_seconds)
          ) or (
            absent(herd:steady == time()) and on () last_over_time(herd:sent[1y]) >= scalar(last_over_time(herd:decided[1y]))
          ) * on () (vector(1) or label_replace(vector(1), "postponed", "until the samples are current", "", ""))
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
            {{- if or (match "/again$" $labels.id) (printf "herd:recurring and on (id) %s" $failures | query) }}, repeatedly{{ end }}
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

      # Each keeps its first message, so that these are few series. The values are the present time.
      - record: herd:sent
        expr: |
          time() * group without () (
            (herd:sent or on (id) herd:failure) and on (id) ALERTS{alertname="Failure", alertstate="firing"}
          )
      - record: herd:decided
        expr: herd:steady == time()

      # --- The monitoring itself ---

      # An error in the rules occurs on all servers. Those of `Failure` after an interruption do not count.
      - record: herd:rule_errors
        expr: |
          min(
            max by (instance) (
              increase(prometheus_rule_evaluation_failures_total{job="prometheus", rule_group=~".*;herd(-cluster)?"}[\(4 * period)s])
            )
          ) > 0 and count_over_time(herd:steady[\(7 * period - 1)s]) >= 6
      # Prometheus keeps the state of an alert in memory, so this one also fires if it can store nothing.
      - alert: MonitoringFailure
        expr: group(absent(herd:steady > time() - \(2 * period)) or herd:rule_errors)
        for: \(6 * period)s
        annotations:
          summary: Prometheus cannot store its samples or evaluate its rules, so the alerts are unreliable; its disk may be full
          next: herdc logs \(group_name)-prometheus\(options)
      # A query also returns earlier samples, so only their times show that they are still being stored.
      - alert: Heartbeat
        expr: group(herd:reported > time() - \(3 * period)) and herd:steady == time() unless herd:rule_errors
      - alert: Test
        expr: topk by (instance) (1, group by (instance, request) (herd_test{job="node"}))
        annotations:
          summary: This is a test of the alerts, from the report of {{ $labels.instance }}
