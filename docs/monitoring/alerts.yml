# Alerts for Prometheus. The job that scrapes the nodes is called haactors.
groups:
  - name: haactors-now
    rules:
      - alert: HaActorsVipWithoutOwner
        expr: max by (vip) (haactors_vip_owned) == 0
        for: 10s
        labels: { severity: critical }
        annotations: { summary: "Nobody owns {{ $labels.vip }}" }
      - alert: HaActorsVipWithTwoOwners
        expr: sum by (vip) (haactors_vip_master) > 1
        for: 10s
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} nodes own {{ $labels.vip }}: they do not hear each other's adverts" }
      - alert: HaActorsStatusBad
        # Each port of a host is one alert. Group by cause for one notification per host.
        # A site with a monitor has its own alert, so that a neighbour that stays broken hides no outage or recovery.
        # The alert without the label site fires unless those alerts cover all that the cause makes unavailable.
        expr: max by (cause, port, site) (label_replace(label_replace((haactors_finding{level="bad",kind!="no-owner"} unless ignoring (kind, level) haactors_outage_other_entries == 0) or haactors_site_outage, "port", "$1", "cause", "server .+:([0-9]+)"), "cause", "$1", "cause", "(server .+):[0-9]+")) == 1
        for: 10s
        labels: { severity: critical }
        annotations:
          # The other sites are not a label, so an outage that spreads stays the same alert.
          summary: >-
            {{ $cause := $labels.cause }}{{ with $labels.port }}{{ $cause = printf "%s:%s" $cause . }}{{ end -}}
            Clients{{ with $labels.site }} of {{ . }}{{ else }}{{ with printf "haactors_outage_info{cause=%q}" $cause | query }} of {{ first . | label "entries" }}{{ end }}{{ end }}
            are affected by {{ $cause }}{{ if match "^servers " $cause }} and others{{ end }}; see haactors status
      - alert: HaActorsNodeDoesNotAnswer
        # Silent while another node reports a drained or cleanly stopped member.
        expr: up{job="haactors"} == 0 unless on () (max(haactors_node_drained) == 1 or max(haactors_problem{kind="stopped-member",level="wanted"}) == 1)
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} does not answer" }
      - alert: HaActorsNodeDown
        expr: min by (node) (haactors_node_up) == 0 unless on (node) haactors_node_drained == 1
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.node }} is down, silent or cannot be reached" }
  - name: haactors-morning
    rules:
      - alert: HaActorsStatusWarning
        expr: max by (cause) (haactors_finding{level="warning",kind!~"member|server-down"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Status warns of {{ $labels.cause }}; see haactors status" }
      - alert: HaActorsServerDown
        expr: max by (cause) (haactors_finding{level="warning",kind="server-down"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.cause }} is down, but clients are served" }
      - alert: HaActorsFrontendClosed
        expr: min by (frontend, node) (haactors_frontend_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.frontend }} does not listen on {{ $labels.node }}" }
      - alert: HaActorsServerErrors
        expr: sum by (backend) (max by (backend, node) (rate(haactors_backend_answers_total{code="5xx"}[5m]))) > 0.05 * sum by (backend) (max by (backend, node) (rate(haactors_backend_latency_seconds_count[5m]))) unless on (backend) haactors_backend_usable_servers{site!=""}
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "More than 5 % of the answers of {{ $labels.backend }} are errors" }
      - alert: HaActorsSiteErrors
        expr: sum by (site) (max by (site, node) (rate(haactors_site_errors_total[5m]))) > 0.05 * sum by (site) (max by (site, node) (rate(haactors_site_requests_total[5m]))) unless on (site) min_over_time(haactors_site_served[5m]) == 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "More than 5 % of the requests to {{ $labels.site }} fail" }
      - alert: HaActorsQueueTimeouts
        expr: sum by (backend) (rate(haactors_backend_queue_timeouts_total[2m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations: { summary: "Requests to {{ $labels.backend }} time out in the queue, because its servers stay at their maxconn" }
      - alert: HaActorsNodesApart
        expr: haactors_node_unreachable > 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.node }} cannot reach {{ $value }} members" }
      - alert: HaActorsTrackFailed
        expr: haactors_track_failed == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.track }} has failed on {{ $labels.instance }}" }
      - alert: HaActorsNodeStarved
        expr: max by (node) (increase(haactors_node_late_wakeups_total[10m])) > 10
        labels: { severity: warning }
        annotations: { summary: "The machine of {{ $labels.node }} is starved, so that its node may lose addresses" }
      - alert: HaActorsAdvertsRefused
        expr: increase(haactors_occurrences_total{area="adverts",kind="dropped",reason!="UnknownVrid"}[10m]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} refuses adverts: {{ $labels.reason }}" }
      - alert: HaActorsDrainForgotten
        expr: haactors_node_drained == 1
        for: 1d
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.node }} has been drained for a day" }
      - alert: HaActorsCertificateEnds
        expr: haactors_certificate_end_timestamp_seconds - time() < 14 * 86400 unless haactors_certificate_warning_timestamp_seconds > time()
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.file }} ends within 14 days" }
