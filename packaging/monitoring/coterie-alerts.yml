# Rules for Prometheus: what somebody should look at, and where it says what to do.
# The nodes of one cluster must share a job. An alert about a whole cluster keeps the labels cluster, namespace and job, where they
# exist, because alerts are routed by them. Every other alert keeps all labels of its target.
groups:
  - name: coterie
    rules:
      # The first part finds a job whose nodes answered within the last day, even if its targets are gone.
      # The second finds a job by its name, even if its nodes never answered.
      - alert: CoterieClusterDown
        expr: >-
          (
            group by (cluster, namespace, job) (last_over_time(coterie_metadata_epoch[1d]))
            unless group by (cluster, namespace, job) (coterie_metadata_epoch)
          )
          or max by (cluster, namespace, job) (up{job=~"(.*/)?[^/]*coterie[^/]*"}) == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "No node of {{ $labels.job }} answers Prometheus"
          description: "All nodes are down, or none can be scraped. Until one answers, no other alert can fire for them."
          runbook: docs/guide/troubleshooting.md#no-node-answers
      # Every node sees itself as up. A cut between two equal regions therefore gives exactly a half.
      - alert: CoterieNodeDown
        expr: avg by (cluster, namespace, job, node) (coterie_node_up) <= 0.5
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "At least half of the nodes see {{ $labels.node }} as down"
          description: "Start or reconnect it. The writes that it misses are kept as hints. coterie status says what still works."
          runbook: docs/guide/troubleshooting.md#node-down
      - alert: CoterieHintsDropped
        expr: increase(coterie_hints_dropped_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is dropping hints for another node ({{ $labels.reason }})"
          description: "When that node is back, it gets the rest through repair, which takes longer. Nothing is lost."
          runbook: docs/guide/troubleshooting.md#hints-dropped
      - alert: CoterieStale
        expr: max by (instance, keyspace) (coterie_staleness_seconds) > 3600
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} may lack writes to {{ $labels.keyspace }} from over an hour ago"
          description: "A replica is down, or comparisons do not end. coterie status says which."
          runbook: docs/guide/troubleshooting.md#stale-replica
      - alert: CoterieStalenessUnknown
        expr: coterie_staleness_unknown > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has not known for an hour how stale it can be"
          description: "A replica has been down since this node started, or comparisons do not end. coterie status says which."
          runbook: docs/guide/troubleshooting.md#stale-replica
      - alert: CoterieIncomplete
        expr: coterie_replica_incomplete_groups > 0
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has not yet recovered all the data that it lost"
          description: "Until then it answers no reads of that data. See docs/guide/repair/lost-disk.md."
          runbook: docs/guide/troubleshooting.md#node-incomplete
      - alert: CoterieFeedBehind
        expr: coterie_feed_backlog_oldest_seconds > 60
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The change feed of {{ $labels.keyspace }}.{{ $labels.table }} is {{ $value | humanizeDuration }} behind on {{ $labels.instance }}"
          description: "Its readers get the writes late. Start the nodes that are down, or reduce the load. See docs/guide/feed/guarantees.md."
          runbook: docs/guide/troubleshooting.md#feed-behind
      - alert: CoterieRequestsFail
        expr: sum without (reason) (rate(coterie_cql_failures_total{reason!="Overloaded"}[2m])) > 0.01 * rate(coterie_cql_requests_total[2m])
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "More than 1 % of the requests to {{ $labels.instance }} fail, because replicas are down or slow"
          description: "coterie status says why."
          runbook: docs/guide/troubleshooting.md#requests-fail
      # A role that is over its limits has an alert of its own.
      - alert: CoterieOverloaded
        expr: >-
          sum without (reason) (rate(coterie_cql_failures_total{reason="Overloaded"}[5m]))
          - sum without (role) (rate(coterie_cql_role_refused_total[5m]))
          > 0.01 * rate(coterie_cql_requests_total[5m])
          or rate(coterie_cql_overloaded_total[5m]) > 0.01 * rate(coterie_cql_requests_total[5m])
        for: 10m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} refuses more than 1 % of its requests because it is overloaded"
          runbook: docs/guide/troubleshooting.md#requests-fail
      - alert: CoterieSlow
        expr: histogram_quantile(0.99, rate(coterie_cql_request_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "One in a hundred requests ({{ $labels.kind }}) on {{ $labels.instance }} takes over half a second"
          runbook: docs/guide/troubleshooting.md#slow-requests
      - alert: CoterieRoleRefused
        expr: rate(coterie_cql_role_refused_total[5m]) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refuses requests from {{ $labels.role }}, which is over its limits"
          description: "The application asks for too much, or LIST ROLES shows limits that are too low for it."
          runbook: docs/guide/troubleshooting.md#requests-fail
      - alert: CoterieHotPartition
        expr: increase(coterie_partitions_hot_seen_total[10m]) > 30
        labels: { severity: ticket }
        annotations:
          summary: "One partition gets a large share of the requests to {{ $labels.instance }}"
          description: "Its log and /api/partitions name the key. Only the replicas of that key can share the load: spread its data over several partitions."
          runbook: docs/guide/troubleshooting.md#slow-requests
      - alert: CoterieHugePartition
        expr: coterie_partitions_huge > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has partitions larger than Partitions:HugeBytes"
          description: "Its log and /api/partitions name the keys. Add a day or a bucket number to the partition key."
          runbook: docs/guide/troubleshooting.md#slow-requests
      - alert: CoterieReadsOfDeleted
        expr: rate(coterie_replica_reads_of_deleted_total[10m]) > 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Reads skip many deleted rows on {{ $labels.instance }}"
          description: "Its log and /api/partitions name the tables. Such tables are often used as queues: start reading after the deleted rows."
          runbook: docs/guide/troubleshooting.md#slow-requests
      - alert: CoterieDiskNearlyFull
        expr: coterie_storage_nearly_full == 1 and coterie_storage_full == 0
        labels: { severity: ticket }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full"
          description: "Less than a tenth of it is free, or less than 512 MiB. Free space, clear snapshots, drop a table or add a node."
          runbook: docs/guide/troubleshooting.md#disk-full
      - alert: CoterieDiskFull
        expr: coterie_storage_full == 1
        labels: { severity: page }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          description: "The node refuses writes. Free space, clear snapshots, drop a table or add a node."
          runbook: docs/guide/troubleshooting.md#disk-full
      - alert: CoterieWritesFail
        expr: increase(coterie_writer_failed_writes_total[5m]) + increase(coterie_writer_full_writes_total[5m]) > 0
        labels: { severity: page }
        annotations:
          summary: "The disk of {{ $labels.instance }} is not accepting writes"
          description: "It is full or failing. The other replicas keep working."
          runbook: docs/guide/troubleshooting.md#disk-full
      - alert: CoterieWritesStall
        expr: rate(coterie_storage_write_stall_seconds_total[5m]) > 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Writes on {{ $labels.instance }} wait for compactions for more than a tenth of the time"
          description: "Its disk or its processors cannot keep up with the writes."
          runbook: docs/guide/troubleshooting.md#writes-stall
      - alert: CoterieDataDamaged
        expr: increase(coterie_replica_corrupt_total[10m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has read damaged data"
          description: "It gets the data back from the others by itself. Check the disk."
          runbook: docs/guide/troubleshooting.md#damaged-data
      - alert: CoterieReplicasDiffer
        expr: coterie_group_tables_differing > 0 or increase(coterie_repair_groups_different_total[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has found different rows on the members of a Raft group"
          description: "Its log says which member was refilled, or that no majority agrees."
          runbook: docs/guide/troubleshooting.md#replicas-differ
      - alert: CoterieNodeSick
        expr: coterie_sick == 1
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is sick: {{ $labels.cause }}"
          description: "The other nodes keep working. Mend it before a second node fails; its log has the figures."
          runbook: docs/guide/troubleshooting.md#sick-nodes
      - alert: CoterieRowsLost
        expr: coterie_tables_with_lost_rows > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} tables have rows of which all copies were lost"
          description: "Their reads and writes fail. Put the lost disk back, or run: coterie accept-loss"
          runbook: docs/guide/troubleshooting.md#rows-lost
      - alert: CoterieWritesMayBeLost
        expr: coterie_tables_missing_writes > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} tables may lack acknowledged writes"
          description: "A quorum of their copies was lost at once. Check them, then run: coterie accept-loss --only-warnings"
          runbook: docs/guide/troubleshooting.md#writes-may-be-lost
      - alert: CoterieFloorsAhead
        expr: coterie_floors_ahead > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} refuses writes to {{ $value }} tables after a wrong clock"
          description: "Correct all clocks, then run: coterie reset-floors"
          runbook: docs/guide/troubleshooting.md#floors-ahead
      - alert: CoterieClockOff
        expr: abs(coterie_clock_offset_seconds) > 0.5
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value }} s off"
          description: "The node works by the time of the majority, which protects it only while most clocks are right."
          runbook: docs/guide/troubleshooting.md#wrong-clock
      - alert: CoterieLoginsRefused
        expr: rate(coterie_cql_logins_refused_total[10m]) > 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refuses more than one login a second"
          description: "An application has a wrong password, or someone is guessing passwords. Audit:File says who."
          runbook: docs/guide/troubleshooting.md#logins-refused
      - alert: CoterieSignaturesRefused
        expr: rate(coterie_dynamodb_signatures_refused_total[10m]) > 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refuses more than one request of DynamoDB's API a second for its signature"
          description: "An application has a wrong or revoked access key, or its clock is off. The node's log says who and why."
          runbook: docs/guide/troubleshooting.md#logins-refused
      - alert: CoterieCertificateEnds
        expr: coterie_certificate_seconds_left < 30 * 86400
        labels: { severity: ticket }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Replace the old files with new ones: no restart is needed. See docs/security/certificates.md."
          runbook: docs/guide/troubleshooting.md#certificate-expires
      - alert: CoterieBackupOld
        expr: coterie_backup_age_seconds > 2 * (coterie_backup_interval_seconds > 0) + 1800
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has seen no complete backup for {{ $value | humanizeDuration }}"
          description: "coterie status says why. See docs/guide/backups.md."
          runbook: docs/guide/troubleshooting.md#backups-fail
