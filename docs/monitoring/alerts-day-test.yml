# promtool test rules alerts-day-test.yml
# Rules that wait for a day. promtool evaluates every rule at every interval, so these tests use a long one.
rule_files: [alerts.yml]
evaluation_interval: 10m
tests:
  - interval: 1m
    input_series:
      - { series: 'haactors_node_drained{instance="a",node="h1"}', values: '1x1600' }
    alert_rule_test:
      - { eval_time: 20h, alertname: HaActorsDrainForgotten }
      - eval_time: 25h
        alertname: HaActorsDrainForgotten
        exp_alerts: [{ exp_labels: { instance: "a", node: "h1", severity: "warning" }, exp_annotations: { summary: "h1 has been drained for a day" } }]
