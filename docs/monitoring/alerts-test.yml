# promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 10s
tests:
  - interval: 10s
    input_series:
      - { series: 'haactors_finding{instance="a",cause="server app:80",kind="server-down",level="bad"}', values: '1x60' }
      - { series: 'haactors_finding{instance="a",cause="server app:25",kind="server-down",level="bad"}', values: '_x12 1x48' }
      - { series: 'haactors_finding{instance="a",cause="server [2001:db8::1]:80",kind="server-down",level="bad"}', values: '_x12 1x48' }
      - { series: 'haactors_finding{instance="a",cause="servers web1:80",kind="failed-requests",level="bad"}', values: '_x12 1x48' }
      - { series: 'haactors_outage_info{instance="a",cause="server app:80",entries="a.test"}', values: '1x17 stale' }
      - { series: 'haactors_outage_info{instance="a",cause="server app:80",entries="a.test, b.test"}', values: '_x18 1x42' }
      - { series: 'haactors_outage_info{instance="a",cause="server app:25",entries="mail"}', values: '_x12 1x48' }
      - { series: 'haactors_outage_info{instance="a",cause="servers web1:80",entries="c.test"}', values: '_x12 1x48' }
      - { series: 'haactors_finding{instance="b",cause="server app:80",kind="failed-requests",level="bad"}', values: '1x60' }
      - { series: 'haactors_finding{instance="a",cause="disk h2",kind="disk",level="warning"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 30s
        alertname: HaActorsStatusBad
        exp_alerts: [{ exp_labels: { cause: "server app", port: "80", severity: "critical" }, exp_annotations: { summary: "Clients of a.test are affected by server app:80; see haactors status" } }]
      - eval_time: 3m
        alertname: HaActorsStatusBad
        exp_alerts:
          - { exp_labels: { cause: "server app", port: "80", severity: "critical" }, exp_annotations: { summary: "Clients of a.test, b.test are affected by server app:80; see haactors status" } }
          - { exp_labels: { cause: "server app", port: "25", severity: "critical" }, exp_annotations: { summary: "Clients of mail are affected by server app:25; see haactors status" } }
          - { exp_labels: { cause: "server [2001:db8::1]", port: "80", severity: "critical" }, exp_annotations: { summary: "Clients are affected by server [2001:db8::1]:80; see haactors status" } }
          - { exp_labels: { cause: "servers web1:80", severity: "critical" }, exp_annotations: { summary: "Clients of c.test are affected by servers web1:80 and others; see haactors status" } }
      - { eval_time: 4m, alertname: HaActorsStatusWarning }
      - eval_time: 9m
        alertname: HaActorsStatusWarning
        exp_alerts: [{ exp_labels: { cause: "disk h2", severity: "warning" }, exp_annotations: { summary: "Status warns of disk h2; see haactors status" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_finding{instance="a",cause="server app:80",kind="failed-requests",level="bad"}', values: '1x60' }
      - { series: 'haactors_site_outage{instance="a",cause="server app:80",site="shop.test"}', values: '_x12 1x12 stale' }
      - { series: 'haactors_site_outage{instance="b",cause="server app:80",site="shop.test"}', values: '_x12 1x12 stale' }
    alert_rule_test:
      - eval_time: 3m
        alertname: HaActorsStatusBad
        exp_alerts:
          - { exp_labels: { cause: "server app", port: "80", severity: "critical" }, exp_annotations: { summary: "Clients are affected by server app:80; see haactors status" } }
          - { exp_labels: { cause: "server app", port: "80", site: "shop.test", severity: "critical" }, exp_annotations: { summary: "Clients of shop.test are affected by server app:80; see haactors status" } }
      - eval_time: 5m
        alertname: HaActorsStatusBad
        exp_alerts: [{ exp_labels: { cause: "server app", port: "80", severity: "critical" }, exp_annotations: { summary: "Clients are affected by server app:80; see haactors status" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_finding{instance="a",cause="server app:80",kind="server-down",level="bad"}', values: '1x60' }
      - { series: 'haactors_site_outage{instance="a",cause="server app:80",site="shop.test"}', values: '1x60' }
      - { series: 'haactors_outage_other_entries{instance="a",cause="server app:80"}', values: '0x12 1x48' }
    alert_rule_test:
      - eval_time: 1m
        alertname: HaActorsStatusBad
        exp_alerts: [{ exp_labels: { cause: "server app", port: "80", site: "shop.test", severity: "critical" }, exp_annotations: { summary: "Clients of shop.test are affected by server app:80; see haactors status" } }]
      - eval_time: 3m
        alertname: HaActorsStatusBad
        exp_alerts:
          - { exp_labels: { cause: "server app", port: "80", severity: "critical" }, exp_annotations: { summary: "Clients are affected by server app:80; see haactors status" } }
          - { exp_labels: { cause: "server app", port: "80", site: "shop.test", severity: "critical" }, exp_annotations: { summary: "Clients of shop.test are affected by server app:80; see haactors status" } }
  - interval: 10s
    input_series:
      - { series: 'haactors_backend_queue_timeouts_total{instance="a",backend="crawled"}', values: '0+5x60' }
      - { series: 'haactors_backend_queue_timeouts_total{instance="a",backend="burst"}', values: '0x12 40x48' }
    alert_rule_test:
      - eval_time: 5m
        alertname: HaActorsQueueTimeouts
        exp_alerts: [{ exp_labels: { backend: "crawled", severity: "warning" }, exp_annotations: { summary: "Requests to crawled time out in the queue, because its servers stay at their maxconn" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_vip_owned{instance="a",vip="web"}', values: '0x60' }
    alert_rule_test:
      - eval_time: 30s
        alertname: HaActorsVipWithoutOwner
        exp_alerts: [{ exp_labels: { vip: "web", severity: "critical" }, exp_annotations: { summary: "Nobody owns web" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_vip_master{instance="a",vip="web"}', values: '1x60' }
      - { series: 'haactors_vip_master{instance="b",vip="web"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 30s
        alertname: HaActorsVipWithTwoOwners
        exp_alerts: [{ exp_labels: { vip: "web", severity: "critical" }, exp_annotations: { summary: "2 nodes own web: they do not hear each other's adverts" } }]
  - interval: 10s
    input_series:
      - { series: 'up{job="haactors",instance="a"}', values: '0x60' }
    alert_rule_test:
      - { eval_time: 30s, alertname: HaActorsNodeDoesNotAnswer }
      - eval_time: 2m
        alertname: HaActorsNodeDoesNotAnswer
        exp_alerts: [{ exp_labels: { job: "haactors", instance: "a", severity: "critical" }, exp_annotations: { summary: "a does not answer" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_node_up{instance="a",node="h3"}', values: '0x60' }
    alert_rule_test:
      - { eval_time: 30s, alertname: HaActorsNodeDown }
      - eval_time: 2m
        alertname: HaActorsNodeDown
        exp_alerts: [{ exp_labels: { node: "h3", severity: "critical" }, exp_annotations: { summary: "h3 is down, silent or cannot be reached" } }]
  - interval: 10s
    input_series:
      - { series: 'up{job="haactors",instance="b"}', values: '0x60' }
      - { series: 'haactors_node_up{instance="a",node="h2"}', values: '0x60' }
      - { series: 'haactors_node_drained{instance="a",node="h2"}', values: '1x60' }
    alert_rule_test:
      - { eval_time: 5m, alertname: HaActorsNodeDoesNotAnswer }
      - { eval_time: 5m, alertname: HaActorsNodeDown }
  - interval: 10s
    input_series:
      - { series: 'haactors_finding{instance="a",cause="server app:80",kind="server-down",level="warning"}', values: '1x60' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HaActorsServerDown }
      - eval_time: 9m
        alertname: HaActorsServerDown
        exp_alerts: [{ exp_labels: { cause: "server app:80", severity: "warning" }, exp_annotations: { summary: "server app:80 is down, but clients are served" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_frontend_up{instance="a",frontend="www",node="h1"}', values: '0x60' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HaActorsFrontendClosed }
      - eval_time: 9m
        alertname: HaActorsFrontendClosed
        exp_alerts: [{ exp_labels: { frontend: "www", node: "h1", severity: "warning" }, exp_annotations: { summary: "www does not listen on h1" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_backend_answers_total{instance="a",backend="app",node="h1",code="5xx"}', values: '0+6x60' }
      - { series: 'haactors_backend_latency_seconds_count{instance="a",backend="app",node="h1"}', values: '0+100x60' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HaActorsServerErrors }
      - eval_time: 9m
        alertname: HaActorsServerErrors
        exp_alerts: [{ exp_labels: { backend: "app", severity: "warning" }, exp_annotations: { summary: "More than 5 % of the answers of app are errors" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_site_errors_total{instance="a",site="a.test",node="h1"}', values: '0+6x60' }
      - { series: 'haactors_site_requests_total{instance="a",site="a.test",node="h1"}', values: '0+100x60' }
      - { series: 'haactors_site_errors_total{instance="a",site="down.test",node="h1"}', values: '0+100x60' }
      - { series: 'haactors_site_requests_total{instance="a",site="down.test",node="h1"}', values: '0+100x60' }
      - { series: 'haactors_site_served{instance="a",site="down.test"}', values: '0x60' }
    alert_rule_test:
      - eval_time: 9m
        alertname: HaActorsSiteErrors
        exp_alerts: [{ exp_labels: { site: "a.test", severity: "warning" }, exp_annotations: { summary: "More than 5 % of the requests to a.test fail" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_node_unreachable{instance="a",node="h1"}', values: '2x60' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HaActorsNodesApart }
      - eval_time: 9m
        alertname: HaActorsNodesApart
        exp_alerts: [{ exp_labels: { instance: "a", node: "h1", severity: "warning" }, exp_annotations: { summary: "h1 cannot reach 2 members" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_track_failed{instance="a",track="uplink"}', values: '1x60' }
    alert_rule_test:
      - { eval_time: 4m, alertname: HaActorsTrackFailed }
      - eval_time: 9m
        alertname: HaActorsTrackFailed
        exp_alerts: [{ exp_labels: { instance: "a", track: "uplink", severity: "warning" }, exp_annotations: { summary: "uplink has failed on a" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_node_late_wakeups_total{instance="a",node="h1"}', values: '0+5x60' }
      - { series: 'haactors_node_late_wakeups_total{instance="b",node="h1"}', values: '0+5x60' }
    alert_rule_test:
      - eval_time: 9m
        alertname: HaActorsNodeStarved
        exp_alerts: [{ exp_labels: { node: "h1", severity: "warning" }, exp_annotations: { summary: "The machine of h1 is starved, so that its node may lose addresses" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_occurrences_total{instance="a",area="adverts",kind="dropped",reason="BadPassword"}', values: '0+1x60' }
    alert_rule_test:
      - eval_time: 9m
        alertname: HaActorsAdvertsRefused
        exp_alerts: [{ exp_labels: { instance: "a", area: "adverts", kind: "dropped", reason: "BadPassword", severity: "warning" }, exp_annotations: { summary: "a refuses adverts: BadPassword" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_certificate_end_timestamp_seconds{instance="a",key="www",file="/etc/www.pem"}', values: '86400x60' }
    alert_rule_test:
      - eval_time: 9m
        alertname: HaActorsCertificateEnds
        exp_alerts: [{ exp_labels: { instance: "a", key: "www", file: "/etc/www.pem", severity: "warning" }, exp_annotations: { summary: "/etc/www.pem ends within 14 days" } }]
  - interval: 10s
    input_series:
      - { series: 'haactors_vip_owned{instance="a",vip="web"}', values: '1x360' }
      - { series: 'haactors_vip_master{instance="a",vip="web"}', values: '1x360' }
      - { series: 'haactors_vip_master{instance="b",vip="web"}', values: '0x360' }
      - { series: 'up{job="haactors",instance="a"}', values: '1x360' }
      - { series: 'haactors_node_up{instance="a",node="h1"}', values: '1x360' }
      - { series: 'haactors_entry_served{instance="a",kind="site",name="a.test"}', values: '1x360' }
      - { series: 'haactors_frontend_up{instance="a",frontend="www",node="h1"}', values: '1x360' }
      - { series: 'haactors_backend_answers_total{instance="a",backend="app",node="h1",code="5xx"}', values: '0+1x360' }
      - { series: 'haactors_backend_latency_seconds_count{instance="a",backend="app",node="h1"}', values: '0+100x360' }
      - { series: 'haactors_node_unreachable{instance="a",node="h1"}', values: '0x360' }
      - { series: 'haactors_track_failed{instance="a",track="uplink"}', values: '0x360' }
      - { series: 'haactors_node_late_wakeups_total{instance="a",node="h1"}', values: '3x360' }
      - { series: 'haactors_occurrences_total{instance="a",area="adverts",kind="dropped",reason="UnknownVrid"}', values: '0+1x360' }
      - { series: 'haactors_node_drained{instance="a",node="h1"}', values: '0x360' }
      - { series: 'haactors_certificate_end_timestamp_seconds{instance="a",key="www",file="/etc/www.pem"}', values: '9000000x360' }
      - { series: 'haactors_certificate_end_timestamp_seconds{instance="a",key="short",file="acme:a.test"}', values: '518400x360' }
      - { series: 'haactors_certificate_warning_timestamp_seconds{instance="a",key="short",file="acme:a.test"}', values: '432000x360' }
    alert_rule_test:
      - { eval_time: 50m, alertname: HaActorsVipWithoutOwner }
      - { eval_time: 50m, alertname: HaActorsVipWithTwoOwners }
      - { eval_time: 50m, alertname: HaActorsStatusBad }
      - { eval_time: 50m, alertname: HaActorsStatusWarning }
      - { eval_time: 50m, alertname: HaActorsNodeDoesNotAnswer }
      - { eval_time: 50m, alertname: HaActorsNodeDown }
      - { eval_time: 50m, alertname: HaActorsServerDown }
      - { eval_time: 50m, alertname: HaActorsFrontendClosed }
      - { eval_time: 50m, alertname: HaActorsServerErrors }
      - { eval_time: 50m, alertname: HaActorsNodesApart }
      - { eval_time: 50m, alertname: HaActorsTrackFailed }
      - { eval_time: 50m, alertname: HaActorsNodeStarved }
      - { eval_time: 50m, alertname: HaActorsAdvertsRefused }
      - { eval_time: 50m, alertname: HaActorsDrainForgotten }
      - { eval_time: 50m, alertname: HaActorsCertificateEnds }
