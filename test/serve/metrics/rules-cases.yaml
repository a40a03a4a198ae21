# For `promtool test rules`.
rule_files: [../../../config/prometheus-rules.yaml]
evaluation_interval: 5s
tests:
  - name: a switchover is no alert, and a failover is one until writes are back
    interval: 5s
    input_series:
      - { series: 'pgaf_writable{cluster="orders"}', values: 1 0 1 1 0 0 0 0 1 }
    alert_rule_test:
      - { eval_time: 5s, alertname: PgafWritesDown }
      - { eval_time: 15s, alertname: PgafWritesDown }
      - eval_time: 30s
        alertname: PgafWritesDown
        exp_alerts:
          - exp_labels: { cluster: orders, severity: critical }
            exp_annotations: { summary: The application cannot write to orders, runbook: pgaf triage --cluster orders }
      - { eval_time: 40s, alertname: PgafWritesDown }

  - name: every finding but advice is an alert with its own severity and runbook
    interval: 5s
    input_series:
      - { series: 'pgaf_finding{cluster="orders",code="R03",severity="critical"}', values: 1x14 stale }
      - { series: 'pgaf_finding{cluster="orders",code="R24",severity="warning",node="pg_node2"}', values: 1x14 stale }
      - { series: 'pgaf_finding{cluster="orders",code="sql-ascii",severity="info"}', values: 1x20 }
    alert_rule_test:
      - { eval_time: 55s, alertname: PgafFinding }
      - eval_time: 65s
        alertname: PgafFinding
        exp_alerts:
          - exp_labels: { cluster: orders, code: R03, severity: critical }
            exp_annotations: { summary: "orders: R03", runbook: pgaf explain R03 }
          - exp_labels: { cluster: orders, code: R24, severity: warning, node: pg_node2 }
            exp_annotations: { summary: "orders: R24 on pg_node2", runbook: pgaf explain R24 }
      - { eval_time: 80s, alertname: PgafFinding }

  - name: a cluster of which pgaf cannot tell is an alert
    interval: 1m
    input_series:
      - { series: 'pgaf_assessed{cluster="orders"}', values: 1x5 }
      - { series: 'pgaf_assessed{cluster="billing"}', values: 1x5 }
      - { series: 'pgaf_writable{cluster="billing"}', values: 1x5 }
    alert_rule_test:
      - eval_time: 3m
        alertname: PgafCannotTell
        exp_alerts:
          - exp_labels: { cluster: orders, severity: warning }
            exp_annotations:
              summary: pgaf cannot tell whether the application can write to orders
              runbook: pgaf config check --cluster orders

  - name: a pgaf that is gone is an alert
    interval: 1m
    input_series:
      - { series: 'up{job="pgaf"}', values: 1 1 1 1 0 0 0 0 }
    alert_rule_test:
      - { eval_time: 3m, alertname: PgafNotScraped }
      - eval_time: 7m
        alertname: PgafNotScraped
        exp_alerts:
          - exp_labels: { job: pgaf, severity: critical }
            exp_annotations:
              summary: Prometheus gets no metrics from pgaf serve, so no other alert of pgaf can fire
              runbook: Check that pgaf serve runs, and where it listens
