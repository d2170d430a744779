# Run by: promtool test rules tests/Packages/alerts.yml
rule_files: [../../packaging/monitoring/coterie-alerts.yml]
tests:
  - interval: 1m
    input_series:
      - { series: 'coterie_sick{instance="a", cause="slow disk"}', values: 0 1 1 }
      - { series: 'coterie_sick{instance="a", cause="wrong clock"}', values: 0 0 0 }
      # Too short for an alert.
      - { series: 'coterie_sick{instance="b", cause="bad network"}', values: 0 0 1 }
      - { series: 'coterie_tables_with_lost_rows{instance="a"}', values: 0 2 2 }
      - { series: 'coterie_tables_missing_writes{instance="a"}', values: 0 1 1 }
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
      - alertname: CoterieRowsLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: "2 tables have rows of which all copies were lost"
              description: "Their reads and writes fail. Put the lost disk back, or run: coterie accept-loss"
              runbook: docs/guide/troubleshooting.md#rows-lost
      - alertname: CoterieWritesMayBeLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: "1 tables may lack acknowledged writes"
              description: "A quorum of their copies was lost at once. Check them, then run: coterie accept-loss --only-warnings"
              runbook: docs/guide/troubleshooting.md#writes-may-be-lost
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
  - name: a cluster that is down pages, with the labels by which alerts are routed
    interval: 1m
    input_series:
      # Pods that vanish, and their targets with them.
      - { series: 'coterie_metadata_epoch{namespace="gone", job="gone/db", instance="a"}', values: 7x4 stale }
      - { series: 'up{namespace="gone", job="gone/db", instance="a"}', values: 1x4 stale }
      # Servers without Kubernetes, in a job with any name.
      - { series: 'coterie_metadata_epoch{job="db", instance="a"}', values: 7x4 stale }
      - { series: 'up{job="db", instance="a"}', values: 1x4 0x15 }
      # Pods that never answered.
      - { series: 'up{namespace="new", job="new/coterie", instance="a"}', values: 0x20 }
      # One node of two is left.
      - { series: 'coterie_metadata_epoch{job="coterie", instance="a"}', values: 7x20 }
      - { series: 'coterie_metadata_epoch{job="coterie", instance="b"}', values: 7x4 stale }
      - { series: 'up{job="coterie", instance="a"}', values: 1x20 }
      - { series: 'up{job="coterie", instance="b"}', values: 1x4 0x15 }
      # Another program.
      - { series: 'up{job="web", instance="a"}', values: 0x20 }
      - { series: 'up{namespace="coterie", job="coterie/web", instance="a"}', values: 0x20 }
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="CoterieClusterDown", alertstate="firing", severity="page"})
        eval_time: 15m
        exp_samples:
          - { labels: '{namespace="gone", job="gone/db"}', value: 1 }
          - { labels: '{job="db"}', value: 1 }
          - { labels: '{namespace="new", job="new/coterie"}', value: 1 }
  - name: a node that is cut off pages, although it is scraped and sees itself alive
    interval: 1m
    input_series:
      - { series: 'coterie_node_up{instance="a", node="c"}', values: 0x20 }
      - { series: 'coterie_node_up{instance="b", node="c"}', values: 0x20 }
      - { series: 'coterie_node_up{instance="c", node="c"}', values: 1x20 }
      - { series: 'coterie_node_up{instance="a", node="a"}', values: 1x20 }
      - { series: 'coterie_node_up{instance="b", node="a"}', values: 1x20 }
      - { series: 'coterie_node_up{instance="c", node="a"}', values: 0x20 }
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="CoterieNodeDown", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{node="c"}', value: 1 }
  - name: a cut into two equal halves pages
    interval: 1m
    input_series:
      - { series: 'coterie_node_up{instance="a", node="c"}', values: 0x20 }
      - { series: 'coterie_node_up{instance="b", node="c"}', values: 0x20 }
      - { series: 'coterie_node_up{instance="c", node="c"}', values: 1x20 }
      - { series: 'coterie_node_up{instance="d", node="c"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="CoterieNodeDown", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{node="c"}', value: 1 }
  - name: the rules that combine series keep the namespace
    interval: 1m
    input_series:
      - { series: 'coterie_node_up{namespace="shop", job="db", instance="a", node="c"}', values: 0x20 }
      - { series: 'coterie_node_up{namespace="shop", job="db", instance="b", node="c"}', values: 0x20 }
      # Only one of three nodes sees this one as down.
      - { series: 'coterie_node_up{namespace="shop", job="db", instance="d", node="d"}', values: 1x20 }
      - { series: 'coterie_node_up{namespace="shop", job="db", instance="a", node="d"}', values: 0x20 }
      - { series: 'coterie_node_up{namespace="shop", job="db", instance="b", node="d"}', values: 1x20 }
      - { series: 'coterie_cql_requests_total{namespace="shop", instance="a"}', values: 0+1000x20 }
      - { series: 'coterie_cql_failures_total{namespace="shop", instance="a", reason="Failed"}', values: 0+50x20 }
      - { series: 'coterie_cql_request_seconds_bucket{namespace="shop", instance="a", kind="read", le="0.5"}', values: 0+900x20 }
      - { series: 'coterie_cql_request_seconds_bucket{namespace="shop", instance="a", kind="read", le="1"}', values: 0+1000x20 }
      - { series: 'coterie_cql_request_seconds_bucket{namespace="shop", instance="a", kind="read", le="+Inf"}', values: 0+1000x20 }
    promql_expr_test:
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="CoterieNodeDown", namespace="shop"}', value: 1 }
          - { labels: '{alertname="CoterieRequestsFail", namespace="shop"}', value: 1 }
          - { labels: '{alertname="CoterieSlow", namespace="shop"}', value: 1 }
  - name: each reason for failing requests pages, but a role that is over its limits does not
    interval: 1m
    input_series:
      - { series: 'coterie_cql_requests_total{instance="Unavailable"}', values: 0+1000x20 }
      - { series: 'coterie_cql_failures_total{instance="Unavailable", reason="Unavailable"}', values: 0+50x20 }
      - { series: 'coterie_cql_role_refused_total{instance="Unavailable", role=""}', values: 0x20 }
      - { series: 'coterie_cql_requests_total{instance="Overloaded"}', values: 0+1000x20 }
      - { series: 'coterie_cql_failures_total{instance="Overloaded", reason="Overloaded"}', values: 0+50x20 }
      - { series: 'coterie_cql_role_refused_total{instance="Overloaded", role=""}', values: 0x20 }
      - { series: 'coterie_cql_requests_total{instance="Failed"}', values: 0+1000x20 }
      - { series: 'coterie_cql_failures_total{instance="Failed", reason="Failed"}', values: 0+50x20 }
      - { series: 'coterie_cql_role_refused_total{instance="Failed", role=""}', values: 0x20 }
      - { series: 'coterie_cql_requests_total{instance="role"}', values: 0+1000x20 }
      - { series: 'coterie_cql_failures_total{instance="role", reason="Overloaded"}', values: 0+50x20 }
      - { series: 'coterie_cql_role_refused_total{instance="role", role="app"}', values: 0+50x20 }
    promql_expr_test:
      - expr: count by (instance, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{instance="Unavailable", severity="page"}', value: 1 }
          - { labels: '{instance="Overloaded", severity="page"}', value: 1 }
          - { labels: '{instance="Failed", severity="page"}', value: 1 }
          - { labels: '{instance="role", severity="ticket"}', value: 1 }
  - name: each state of a disk of which status warns has an alert, and so have writes that stall
    interval: 1m
    input_series:
      - { series: 'coterie_storage_nearly_full{instance="low"}', values: 1x20 }
      - { series: 'coterie_storage_full{instance="low"}', values: 0x20 }
      - { series: 'coterie_storage_nearly_full{instance="full"}', values: 1x20 }
      - { series: 'coterie_storage_full{instance="full"}', values: 1x20 }
      - { series: 'coterie_storage_write_stall_seconds_total{instance="stalled"}', values: 0+12x20 }
      - { series: 'coterie_storage_write_stall_seconds_total{instance="busy"}', values: 0+3x20 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="CoterieDiskNearlyFull", instance="low"}', value: 1 }
          - { labels: '{alertname="CoterieDiskFull", instance="full"}', value: 1 }
          - { labels: '{alertname="CoterieWritesStall", instance="stalled"}', value: 1 }
  - interval: 1m
    input_series:
      - { series: 'coterie_staleness_seconds{instance="a", keyspace="shop", table="cart", peer="c"}', values: 3500+60x10 }
      - { series: 'coterie_staleness_seconds{instance="b", keyspace="shop", table="cart", peer="a"}', values: 60x10 }
    alert_rule_test:
      - alertname: CoterieStale
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, keyspace: shop }
            exp_annotations:
              summary: "a may lack writes to shop from over an hour ago"
              description: "A replica is down, or comparisons do not end. coterie status says which."
              runbook: docs/guide/troubleshooting.md#stale-replica
  - interval: 1m
    input_series:
      - { series: 'coterie_staleness_unknown{instance="a"}', values: 2x70 }
      - { series: 'coterie_staleness_unknown{instance="b"}', values: 2x5 0x30 2x35 }
    alert_rule_test:
      - alertname: CoterieStalenessUnknown
        eval_time: 65m
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: "a has not known for an hour how stale it can be"
              description: "A replica has been down since this node started, or comparisons do not end. coterie status says which."
              runbook: docs/guide/troubleshooting.md#stale-replica
