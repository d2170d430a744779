using System.Diagnostics.Metrics;
using System.Text;
using Coterie.Cluster.Health;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Hints;
using Coterie.Host.Admin.Partitions;
using Coterie.Host.Network.Tls;
using Coterie.Node;
using Coterie.Server;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Admin;

/// <summary>
/// Exposes the node's counters as observable <c>System.Diagnostics.Metrics</c> instruments and as Prometheus text. The counters themselves
/// are plain fields, so there is no listener on the hot path.
/// </summary>
internal sealed class NodeMeter : IDisposable
{
    public const string MeterName = "Coterie";
    public const string RuntimeMeter = "System.Runtime";

    /// <summary>The latency histogram's name. The node counts it in <see cref="RequestLatencies"/>, not in this meter.</summary>
    public const string LatencyName = "coterie.cql_request_seconds";
    public const string LatencyDescription = "How long clients' requests took, from the complete frame to its answer";

    private readonly Meter _meter = new(MeterName);
    private readonly CoterieNode _node;
    private readonly TimeProvider _time;
    private readonly MetricsExporter _exporter;

    public NodeMeter(CoterieNode node, IStorageEngine engine, NodeCertificates? certificates, TimeProvider time)
    {
        _time = time;
        _node = node;
        AddServer(node.Counters.Server);
        AddCoordinator(node.Counters.Coordinator);
        AddHints(node.Counters.Hints);
        AddReplica();
        AddWriter();
        AddCompactions(engine as RocksEngine);
        AddTransport();
        RepairMeter.Add(_meter, node);
        GroupMeter.Add(_meter, node);
        FeedMeter.Add(_meter, node);
        PartitionMeter.Add(_meter, node);
        TableMeter.Add(_meter, node, engine);
        if (certificates is not null)
        {
            Gauge("certificate_seconds_left", "Time until this node's certificate, or an issuer's, expires", () => (long)(certificates.EndsAt - time.GetUtcNow()).TotalSeconds);
        }

        Gauge("backup_age_seconds", "Time since the last complete backup began, or since the node started if it knows of none",
            () => (long)node.KnownBackups.Age.TotalSeconds);
        Gauge("backup_interval_seconds", "Interval of scheduled backups; 0 without a schedule",
            () => (long)(BackupReport.Of(node.KnownBackups)?.EverySeconds ?? 0));
        Gauge("storage_nearly_full", "1 while little of the disk is free for its size", () => DiskState.Of(engine) is null ? 0 : 1);
        Gauge("storage_full", "1 while writes are refused for lack of space", () => engine.IsFull ? 1 : 0);
        Gauge("storage_bytes", "Approximate bytes held on disk", engine.ApproximateBytes);
        Gauge("row_cache_bytes", "Memory used by recently read rows", () => node.Rows.Bytes);
        Counter("row_cache_hits", "Rows, and known absent rows, read from memory in one step", () => node.Rows.Lookups.Hits);
        Counter("row_cache_misses", "Rows that had to be read from the store", () => node.Rows.Lookups.Misses);
        _meter.CreateObservableGauge(
            "coterie.clock_offset_seconds", () => node.Time.WallClockError.TotalSeconds, null,
            "How far this node's clock is ahead of the other nodes' clocks; negative if it is behind");
        Gauge("tables_with_lost_rows", "Tables with a range of which all copies were lost", () => LossReport.CountTables(node.Metadata, true));
        Gauge("tables_missing_writes", "Tables that have lost a quorum of copies at once", () => LossReport.CountTables(node.Metadata, false));
        Gauge("floors_ahead", "Tables that refuse writes until coterie reset-floors is run", () => node.Deletes?.Index.FloorsAhead ?? 0);
        Gauge("time_confirmed", "1 while a majority confirms this node's time; otherwise most sweeps stop", () => node.Time.IsConfirmed ? 1 : 0);
        _meter.CreateObservableGauge("coterie.sick", SickByCause, null, "1 while this node is sick for that cause");
        Gauge("metadata_epoch", "Epoch of the cluster metadata that this node has", () => node.Metadata.Epoch.Value);
        _meter.CreateObservableGauge("coterie.node.up", NodesUp, null, "Whether this node sees the other node as alive");
        _exporter = new MetricsExporter(_meter, Shows);
    }

    /// <summary>Whether the instrument belongs to this node or to the runtime, and not to another node in the process.</summary>
    public bool Shows(Instrument instrument) => instrument.Meter == _meter || instrument.Meter.Name == RuntimeMeter;

    public AdminAnswer Export() => new(200, AdminAnswer.Prometheus, _exporter.Export() + Latencies());

    public void Dispose()
    {
        _exporter.Dispose();
        _meter.Dispose();
    }

    private void AddServer(ServerCounters counters)
    {
        Gauge("cql_connections", "Clients connected now", () => counters.ConnectionsOpen.Value);
        Gauge("cql_prepared_statements", "Prepared statements held", () => _node.PreparedStatements);
        Counter("cql_connections_refused", "Clients refused because there were too many", () => counters.ConnectionsRefused.Value);
        Counter("cql_connections_dropped", "Clients disconnected because they did not read or did not start a session", () => counters.ConnectionsDropped.Value);
        Counter("cql_logins", "Successful logins", () => counters.Logins.Value);
        Counter("cql_logins_refused", "Wrong names or passwords, and roles that may not log in", () => counters.LoginsRefused.Value);
        Counter("dynamodb_signatures_refused", "Requests of DynamoDB's API without a valid signature", () => counters.SignaturesRefused.Value);
        Counter("cql_requests", "Requests", () => counters.Requests.Value);
        Counter("cql_errors", "Requests answered with an error", () => counters.Errors.Value);
        _meter.CreateObservableCounter(
            "coterie.cql_failures",
            () => Enum.GetValues<FailureReason>().Select(reason => new Measurement<long>(
                counters.Failures(reason).Value, new KeyValuePair<string, object?>("reason", reason.ToString()))),
            null,
            "Errors that are the cluster's fault, and not the request's");
        Counter("cql_slow", "Reads and writes that took longer than Cql:SlowAfter", () => counters.Slow.Value);
        Counter("cql_overloaded", "Requests refused for lack of room", () => counters.Overloaded.Value);
        _meter.CreateObservableCounter("coterie.cql_role_delayed", () => ByRole(static one => one.Delayed), null, "Requests delayed because they exceeded their role's limits");
        _meter.CreateObservableCounter("coterie.cql_role_refused", () => ByRole(static one => one.Refused), null, "Requests refused because they exceeded their role's limits");
        Counter("cql_responses", "Responses", () => counters.Responses.Value);
        Counter("cql_flushes", "Times that output was handed to the network", () => counters.Flushes.Value);
    }

    private void AddCoordinator(CoordinatorCounters counters)
    {
        _meter.CreateObservableCounter("coterie.coordinator.writes", () => ByResult(counters.Writes), null, "Coordinated writes by outcome");
        _meter.CreateObservableCounter("coterie.coordinator.reads", () => ByResult(counters.Reads), null, "Coordinated reads by outcome");
        Counter("coordinator_mutations_missed", "Mutations that a replica has missed or may have missed", () => counters.MutationsMissed.Value);
        Counter("coordinator_digest_mismatches", "Reads whose replicas did not agree", () => counters.DigestMismatches.Value);
        Counter("coordinator_entries_repaired", "Rows and deletions sent to a replica that lacked them", () => counters.EntriesRepaired.Value);
        Counter("coordinator_repairs_sent", "Repair mutations", () => counters.RepairsSent.Value);
        Counter("coordinator_repairs_failed", "Repair mutations that were not acknowledged", () => counters.RepairsFailed.Value);
        Counter("coordinator_repairs_dropped", "Background read repairs left out because too many were under way", () => counters.RepairsDropped.Value);
        Counter("coordinator_reads_within_bound", "Reads with an age that one copy answered", () => counters.ReadsWithinBound.Value);
        Counter("coordinator_speculative_reads", "Replicas asked because another was slow", () => counters.SpeculativeReads.Value);
        Counter("coordinator_short_reads", "Follow-up reads because too few rows were left after merging", () => counters.ShortReads.Value);
        Counter("coordinator_malformed_replies", "Replies that could not be decoded", () => counters.MalformedReplies.Value);
    }

    private void AddHints(HintCounters counters)
    {
        PerTarget("hints_waiting", "Mutations kept for a replica that missed them", static (hints, _) => hints.Count);
        PerTarget("hints_waiting_bytes", "Bytes of hints kept for a replica", static (hints, _) => hints.Bytes);
        PerTarget("hints_oldest_seconds", "Age of the oldest hint", static (hints, now) => (long)hints.AgeAt(now).TotalSeconds);
        Counter("hints_stored", "Hints made durable", () => counters.Stored.Value);
        Counter("hints_replayed", "Hints acknowledged by the replica that missed them", () => counters.Replayed.Value);
        Counter("hints_replayed_bytes", "Bytes of replayed hints", () => counters.ReplayedBytes.Value);
        Counter("hints_unanswered", "Replays of hints that were not acknowledged and are tried again", () => counters.Unanswered.Value);
        _meter.CreateObservableCounter(
            "coterie.hints_dropped",
            () => Enum.GetValues<HintDrop>().Select(reason => new Measurement<long>(counters.Dropped(reason), new KeyValuePair<string, object?>("reason", reason.ToString()))),
            null,
            "Missed mutations that were not kept as hints, or no longer are, by reason");
        Gauge("hints_storing", "Hints on their way to the disk", () => _node.HintsStoring);
        Gauge("batches_held", "Logged batches under way that are kept here", () => _node.BatchesHeld);
        Counter("batches_stored", "Logged batches over several partitions made durable before they were sent", () => counters.BatchesStored.Value);
        Counter("batches_refused", "Logged batches of which nothing was sent because they could not be made durable", () => counters.BatchesRefused.Value);
        Counter("batches_replayed", "Logged batches that were left unfinished and were finished here", () => counters.BatchesReplayed.Value);
        Counter("batches_too_late", "Logged batches left unfinished for so long that no replica takes all of them any more", () => counters.BatchesTooLate.Value);
        Counter("batches_dropped", "Logged batches given up: damaged, or refused by everyone for being too old", () => counters.BatchesDropped.Value);
    }

    private void AddReplica()
    {
        var counters = _node.Counters.Replica;
        Counter("replica_mutations", "Mutations applied", () => counters.MutationsApplied.Value);
        Counter("replica_mutations_failed", "Mutations not acknowledged: disk full or store failed", () => counters.MutationsFailed.Value);
        Counter("replica_reads", "Reads answered", () => counters.Reads.Value);
        Counter("replica_reads_scheduled", "Reads that went to the I/O pool", () => counters.ReadsScheduled.Value);
        Counter("replica_expired", "Requests dropped because the sender had stopped waiting", () => counters.Expired.Value);
        Counter("replica_overloaded", "Requests refused because a queue was full", () => counters.Overloaded.Value);
        Counter("replica_stale", "Requests for a table that is gone", () => counters.Stale.Value);
        Counter("replica_malformed", "Requests that could not be decoded", () => counters.Malformed.Value);
        Counter("replica_corrupt", "Reads that hit damaged data", () => counters.Corrupt.Value);
        Counter("replica_mutations_too_old", "Mutations refused because later tombstones may already have been swept", () => counters.MutationsTooOld.Value);
        Counter("replica_repairs_refused", "Read repairs refused because of a later sweep or lost writes here", () => counters.RepairsRefused.Value);
        Counter("replica_reads_incomplete", "Reads refused because writes of the range are lost here and not back yet", () => counters.ReadsIncomplete.Value);
        _meter.CreateObservableGauge("coterie.replica_incomplete_groups", Incomplete, null, "Tables and groups of replicas for which this node answers no read; not there before that is known");
        _meter.CreateObservableGauge(
            "coterie.deletes.horizon_milliseconds",
            Horizons,
            null,
            "Tombstones formed before it (since the Unix epoch) can go; the pair is the one whose exchange holds it back");
        _meter.CreateObservableGauge(
            "coterie.deletes.tombstones_waiting",
            TombstonesWaiting,
            null,
            "Entries with a tombstone or an expired cell, as of when the tree last read each part of the table: an estimate");
        Counter("replica_tombstones_refused", "Reads refused for too many range tombstones", () => counters.TombstonesRefused.Value);
    }

    private void AddWriter()
    {
        Gauge("writer_queued_writes", "Writes waiting for the disk", () => _node.WriterCounts.QueuedWrites);
        Gauge("writer_queued_bytes", "Bytes waiting for the disk", () => _node.WriterCounts.QueuedBytes);
        Counter("writer_durable_writes", "Writes made durable", () => _node.WriterCounts.DurableWrites);
        Counter("writer_syncs", "Batches made durable, one fsync each", () => _node.WriterCounts.Syncs);
        Counter("writer_synced_bytes", "Bytes of those batches", () => _node.WriterCounts.SyncedBytes);
        Counter("writer_refused_writes", "Writes refused because the queue was full", () => _node.WriterCounts.RefusedWrites);
        Counter("writer_full_writes", "Writes refused because the disk was full", () => _node.WriterCounts.FullWrites);
        Counter("writer_failed_writes", "Writes that failed in the store", () => _node.WriterCounts.FailedWrites);
    }

    /// <param name="files">Null for a store in memory.</param>
    private void AddCompactions(RocksEngine? files)
    {
        Gauge("storage_compaction_debt_bytes", "Bytes that compactions have yet to rewrite", () => files?.CompactionDebtBytes() ?? 0);
        Counter("storage_write_stalls", "Batches of writes that waited for a flush or a compaction", () => files?.WriteStalls.Count ?? 0);
        _meter.CreateObservableCounter(
            "coterie.storage_write_stall_seconds", () => files?.WriteStalls.Time.TotalSeconds ?? 0, null, "How long those batches waited");
    }

    private void AddTransport()
    {
        Transport("transport_frames_sent", "Frames sent to peers", counters => counters.FramesSent.Value);
        Transport("transport_frames_received", "Frames received from peers", counters => counters.FramesReceived.Value);
        Transport("transport_bytes_sent", "Bytes sent to peers", counters => counters.BytesSent.Value);
        Transport("transport_bytes_received", "Bytes received from peers", counters => counters.BytesReceived.Value);
        Transport("transport_flushes", "Times that frames were handed to the network", counters => counters.Flushes.Value);
        Transport("transport_overloaded", "Requests refused because a peer's queue was full", counters => counters.Overloaded.Value);
        Transport("transport_timeouts", "Requests to peers not answered in time", counters => counters.Timeouts.Value);
        Transport("transport_unreachable", "Requests to peers that could not be reached", counters => counters.Unreachable.Value);
        Transport("transport_late_replies", "Answers to requests that had been abandoned", counters => counters.LateReplies.Value);
        Transport("transport_expired", "Requests dropped unread", counters => counters.Expired.Value);
        Transport("transport_failed_requests", "Requests that could not be answered here", counters => counters.FailedRequests.Value);
        Transport("transport_held_requests", "Requests that waited for their epoch", counters => counters.HeldRequests.Value);
        Transport("transport_malformed_frames", "Malformed frames", counters => counters.MalformedFrames.Value);
        Transport("transport_connections_opened", "Connections with peers", counters => counters.ConnectionsOpened.Value);
        Transport("transport_connections_lost", "Connections with peers that broke", counters => counters.ConnectionsLost.Value);
        Transport("transport_connect_failures", "Failed attempts to connect", counters => counters.ConnectFailures.Value);
        Transport("transport_refusals", "Handshakes refused", counters => counters.Refusals.Value);
        _meter.CreateObservableCounter(
            "coterie.transport_rack_bytes_sent", BytesByRack, description: "Bytes sent to the members in each data centre and rack");
    }

    private void Transport(string name, string description, Func<TransportCounters, long> read) =>
        Counter(name, description, () => _node.Messenger is { } messenger ? read(messenger.Counters) : 0);

    private void Counter(string name, string description, Func<long> read) =>
        _meter.CreateObservableCounter($"coterie.{name}", read, null, description);

    private void PerTarget(string name, string description, Func<HintsWaiting, DateTimeOffset, long> read) => _meter.CreateObservableGauge(
        $"coterie.{name}",
        () => _node.HintsWaiting.Select(hints => new Measurement<long>(read(hints, _time.GetUtcNow()), new KeyValuePair<string, object?>("node", hints.Target.ToString()))),
        null,
        description);

    private void Gauge(string name, string description, Func<long> read) =>
        _meter.CreateObservableGauge($"coterie.{name}", read, null, description);

    private IEnumerable<Measurement<long>> BytesByRack() => (_node.Messenger?.Counters.BytesSentByRack ?? []).Select(static one =>
        new Measurement<long>(one.Bytes, new("datacenter", one.Datacenter), new("rack", one.Rack)));

    private IEnumerable<Measurement<long>> SickByCause() => Sicknesses.Causes.Select(one =>
        new Measurement<long>(_node.Sickness.HasFlag(one.Cause) ? 1 : 0, new KeyValuePair<string, object?>("cause", one.Name)));

    private IEnumerable<Measurement<long>> Incomplete() => _node.Incomplete is { } count ? [new Measurement<long>(count)] : [];

    private string Latencies()
    {
        var text = new StringBuilder();
        PrometheusText.WriteHistogram(
            text,
            LatencyName.Replace('.', '_'),
            LatencyDescription,
            "kind",
            [("read", _node.Counters.Server.Latencies(RequestKind.Read)), ("write", _node.Counters.Server.Latencies(RequestKind.Write))]);
        return text.ToString();
    }

    /// <summary>Returns one measurement per role, or a single zero if no role has limits, so that the metric still appears.</summary>
    private IEnumerable<Measurement<long>> ByRole(Func<(string Role, long Delayed, long Refused), long> count) =>
        _node.RoleRequests.DefaultIfEmpty(("", 0, 0)).Select(one => new Measurement<long>(count(one), new KeyValuePair<string, object?>("role", one.Role)));

    private static IEnumerable<Measurement<long>> ByResult(Func<RequestResult, long> count) =>
        Enum.GetValues<RequestResult>().Select(result => new Measurement<long>(count(result), new KeyValuePair<string, object?>("result", result.ToString())));

    private IEnumerable<Measurement<long>> Horizons() =>
        from lag in _node.Deletes?.Index.Lagging() ?? []
        join table in _node.Metadata.TablesInUse on lag.Table equals table.StorageId
        select new Measurement<long>(
            lag.Horizon.Milliseconds, [.. TableMeter.Names(table.Keyspace, table.Name), new("pair", $"{lag.Left} {lag.Right}")]);

    private IEnumerable<Measurement<long>> TombstonesWaiting() =>
        from lag in _node.Deletes?.Index.Lagging() ?? []
        join table in _node.Metadata.TablesInUse on lag.Table equals table.StorageId
        select new Measurement<long>(
            _node.Leaves.Survey.Describe(lag.Table.Value).Tombstones, TableMeter.Names(table.Keyspace, table.Name));

    private IEnumerable<Measurement<long>> NodesUp()
    {
        if (_node.Liveness is not { } liveness)
        {
            return [];
        }

        return [.. _node.Metadata.Nodes.Values.Select(node => new Measurement<long>(
            liveness.IsAlive(node.Id) ? 1 : 0,
            new KeyValuePair<string, object?>("node", node.Id.ToString()),
            new KeyValuePair<string, object?>("address", node.CqlAddress.ToString())))];
    }
}
