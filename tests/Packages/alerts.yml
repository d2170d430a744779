# Run by: promtool test rules tests/Packages/alerts.yml
rule_files: [../../packaging/monitoring/coterie-alerts.yml]
tests:
  - interval: 1m
    input_series:
      - { series: 'coterie_sick{instance="a", cause="slow disk"}', values: 0 1 1 }
      - { series: 'coterie_sick{instance="a", cause="wrong clock"}', values: 0 0 0 }
      # Too short for an alert.
      - { series: 'coterie_sick{instance="b", cause="bad network"}', values: 0 0 1 }
      - { series: 'coterie_floors_ahead{instance="a"}', values: 0 0 0 }
      - { series: 'coterie_floors_ahead{instance="b"}', values: 0 3 3 }
    alert_rule_test:
      - alertname: CoterieNodeSick
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, cause: slow disk }
            exp_annotations:
              summary: "a is sick: slow disk"
              description: "The other nodes keep working. Mend it before a second node fails; its log has the figures."
              runbook: docs/guide/troubleshooting.md#sick-nodes
      - alertname: CoterieFloorsAhead
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: page, instance: b }
            exp_annotations:
              summary: "b refuses writes to 3 tables after a wrong clock"
              description: "Correct all clocks, then run: coterie reset-floors"
              runbook: docs/guide/troubleshooting.md#floors-ahead
  - interval: 1m
    input_series:
      - { series: 'coterie_backup_age_seconds{instance="a"}', values: 3600 }
      - { series: 'coterie_backup_interval_seconds{instance="a"}', values: 300 }
      - { series: 'coterie_backup_age_seconds{instance="daily"}', values: 3600 }
      - { series: 'coterie_backup_interval_seconds{instance="daily"}', values: 86400 }
      - { series: 'coterie_backup_age_seconds{instance="no schedule"}', values: 3600 }
      - { series: 'coterie_backup_interval_seconds{instance="no schedule"}', values: 0 }
    alert_rule_test:
      - alertname: CoterieBackupOld
        eval_time: 0m
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: "a has seen no complete backup for 1h 0m 0s"
              description: "coterie status says why. See docs/guide/backups.md."
              runbook: docs/guide/troubleshooting.md#backups-fail
  - interval: 1m
    input_series:
      - { series: 'coterie_cql_requests_total{instance="a"}', values: 0+1000x5 }
      - { series: 'coterie_cql_failures_total{instance="a", reason="Unavailable"}', values: 0+50x5 }
      - { series: 'coterie_cql_requests_total{instance="rare"}', values: 0+1000x5 }
      - { series: 'coterie_cql_failures_total{instance="rare", reason="Failed"}', values: 0+5x5 }
    alert_rule_test:
      - alertname: CoterieRequestsFail
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: "More than 1 % of the requests to a fail, because replicas are down or slow"
              description: "coterie status says why."
              runbook: docs/guide/troubleshooting.md#requests-fail
