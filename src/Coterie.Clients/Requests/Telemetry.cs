using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Coterie.Clients.Connections;
using Microsoft.Extensions.Logging;

namespace Coterie.Clients.Requests;

/// <summary>The client's traces, metrics and log messages. Names follow OpenTelemetry's semantic conventions for database clients.</summary>
internal static partial class Telemetry
{
    public static readonly Meter Meter = new(CoterieClient.TelemetryName);

    private static readonly ActivitySource Source = new(CoterieClient.TelemetryName);
    private static readonly string[] LevelNames = [.. Enum.GetNames<Consistency>().Select(JsonNamingPolicy.SnakeCaseLower.ConvertName)];

    private static readonly Histogram<double> Duration = Meter.CreateHistogram(
        "db.client.operation.duration", "s", "The duration of requests, with all their attempts", tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10] });

    private static readonly UpDownCounter<long> Connections = Meter.CreateUpDownCounter<long>("db.client.connection.count", "{connection}", "Open connections");

    public static Counter<long> Retries { get; } = Meter.CreateCounter<long>("coterie.client.retries", "{attempt}", "Attempts after a request's first");

    public static Activity? Begin(Execution run)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        var (operation, keyspace, table) = Subject(run);
        var parts = run.Request.Parts;
        var text = parts is [var only]
            ? only.Shape.Sanitized
            : string.Join("; ", parts.Select(static part => part.Shape.Sanitized).Distinct());

        // Samplers see only the attributes that a span starts with.
        List<KeyValuePair<string, object?>> tags =
        [
            new("db.system.name", SystemOf(run)),
            new("db.operation.name", operation),
            new("db.namespace", keyspace),
            new("db.collection.name", table),
            new("db.query.text", text),
            new("db.operation.batch.size", parts.Length > 1 ? parts.Length : null),
            new("cassandra.consistency.level", LevelNames.ElementAtOrDefault((int)run.Level)),
        ];
        tags.RemoveAll(static tag => tag.Value is null);
        var name = table is null ? operation : $"{operation} {keyspace}.{table}";
        return Source.StartActivity(name, ActivityKind.Client, default(ActivityContext), tags);
    }

    public static void End(Activity? activity, Execution run, Exception? error)
    {
        if (activity is null && !Duration.Enabled)
        {
            return;
        }

        var (operation, keyspace, table) = Subject(run);
        var tags = new TagList();
        Add("db.system.name", SystemOf(run));
        Add("db.operation.name", operation);
        Add("db.namespace", keyspace);
        Add("db.collection.name", table);
        Add("server.address", run.Node?.Address.Address.ToString());
        Add("server.port", run.Node?.Address.Port);
        Add("db.response.status_code", (error as CoterieException)?.ServerError?.Code.ToString(CultureInfo.InvariantCulture));
        Add("error.type", error?.GetType().FullName);
        Duration.Record(run.Topology.Environment.Time.GetElapsedTime(run.Began).TotalSeconds, tags);

        // The message is left out, because a server's error may quote values.
        activity?.SetStatus(error is null ? ActivityStatusCode.Unset : ActivityStatusCode.Error).Dispose();

        void Add(string name, object? value)
        {
            if (value is not null)
            {
                tags.Add(name, value);
                activity?.SetTag(name, value);
            }
        }
    }

    /// <summary>Begins the span of an event's handler, in the trace of its append. Null if that had none, or nothing listens.</summary>
    public static Activity? BeginHandling(string subscription, string? traceParent, string? traceState) =>
        ActivityContext.TryParse(traceParent, traceState, isRemote: true, out var parent)
            ? Source.StartActivity($"process {subscription}", ActivityKind.Consumer, parent)
            : null;

    /// <summary>A connection serves many requests at once, so it always counts as used.</summary>
    public static void CountConnection(IPEndPoint node, int change) =>
        Connections.Add(change, new("db.client.connection.pool.name", node.ToString()), new("db.client.connection.state", "used"));

    public static void LogWarnings(this ILogger log, Response response)
    {
        if (response.HasWarnings)
        {
            response.Open(out var prelude);
            log.ServerWarned(string.Join(" ", prelude.Warnings));
        }
    }

    [LoggerMessage(1, LogLevel.Debug, "Connected to {Node}")]
    public static partial void Connected(this ILogger log, IPEndPoint node);

    [LoggerMessage(2, LogLevel.Warning, "Lost the connection to {Node}: {Reason}")]
    public static partial void ConnectionLost(this ILogger log, IPEndPoint node, string? reason);

    [LoggerMessage(3, LogLevel.Warning, "Cannot connect to {Node}, and will keep trying: {Reason}")]
    public static partial void CannotConnect(this ILogger log, IPEndPoint node, string reason);

    [LoggerMessage(4, LogLevel.Debug, "Retrying a request that failed at {Node}: {Reason}")]
    public static partial void Retrying(this ILogger log, IPEndPoint? node, string reason);

    [LoggerMessage(6, LogLevel.Warning, "A feed is delayed by a failed request, which will be repeated: {Reason}")]
    public static partial void FeedDelayed(this ILogger log, string reason);

    [LoggerMessage(7, LogLevel.Warning, "Cannot release the leases of a feed, so they will expire: {Reason}")]
    public static partial void LeasesNotReleased(this ILogger log, string reason);

    [LoggerMessage(8, LogLevel.Warning, "The handler of {Processor} failed at record {Shard}:{Number}")]
    public static partial void HandlerFailed(this ILogger log, Exception error, string processor, int shard, long number);

    [LoggerMessage(9, LogLevel.Error, "The processor {Processor} has stored record {Shard}:{Number} as a dead letter")]
    public static partial void SetAside(this ILogger log, string processor, int shard, long number);

    [LoggerMessage(10, LogLevel.Warning, "A feed cannot be followed, so its table will be read again: {Reason}")]
    public static partial void Rebuilding(this ILogger log, string reason);

    [LoggerMessage(11, LogLevel.Warning, "The rebuild of {Processor} failed, and will be repeated")]
    public static partial void RebuildFailed(this ILogger log, Exception error, string processor);

    [LoggerMessage(12, LogLevel.Warning, "A cache entry was read, but its expiry was not extended: {Reason}")]
    public static partial void NotRefreshed(this ILogger log, string reason);

    [LoggerMessage(13, LogLevel.Warning, "The schema script {Script} is being applied, but {Surprise}")]
    public static partial void SurprisingScript(this ILogger log, string script, string surprise);

    [LoggerMessage(15, LogLevel.Information, "The schema script {Script} is being applied without its undoing part, from line {Line}")]
    public static partial void UndoPartLeftOut(this ILogger log, string script, int line);

    [LoggerMessage(16, LogLevel.Information, "These schema scripts are not run, because their names say that they undo others: {Scripts}")]
    public static partial void UndoScriptsLeftOut(this ILogger log, string scripts);

    [LoggerMessage(14, LogLevel.Error, "The subscription {Subscription} has parked the stream {Stream} after version {Version}")]
    public static partial void StreamParked(this ILogger log, Exception error, string subscription, string stream, long version);

    [LoggerMessage(18, LogLevel.Warning, "The subscription {Subscription} skips version {Version} of the stream {Stream}, as requested")]
    public static partial void EventSkipped(this ILogger log, Exception error, string subscription, long version, string stream);

    [LoggerMessage(19, LogLevel.Information, "The subscription {Subscription} has rebuilt {Percent}% of its streams")]
    public static partial void RebuildProgressed(this ILogger log, string subscription, int percent);

    [LoggerMessage(20, LogLevel.Information, "The rebuild of {Subscription} has ended")]
    public static partial void RebuildEnded(this ILogger log, string subscription);

    [LoggerMessage(21, LogLevel.Warning, "The subscription {Subscription} catches up from the table: records of shard {Shard} have expired")]
    public static partial void CatchingUp(this ILogger log, string subscription, int shard);

    [LoggerMessage(22, LogLevel.Error, "The subscription {Subscription} cannot get past some streams of the table, and will try them again")]
    public static partial void ScanHeldUp(this ILogger log, Exception error, string subscription);

    [LoggerMessage(23, LogLevel.Warning, "The snapshot {Snapshot} of the stream {Stream} is not used: {Reason}")]
    public static partial void SnapshotNotUsed(this ILogger log, string snapshot, string stream, string reason);

    [LoggerMessage(5, LogLevel.Warning, "The server warns: {Warning}")]
    private static partial void ServerWarned(this ILogger log, string warning);

    private static string SystemOf(Execution run) => run.Topology.IsKnown && !run.Topology.IsCoterie ? "cassandra" : "coterie";

    private static (string Operation, string? Keyspace, string? Table) Subject(Execution run)
    {
        var tables = run.Request.Parts is [{ Shape.Tables: { Count: <= 1 } few }]
            ? few
            : run.Request.Parts.SelectMany(static part => part.Shape.Tables).Distinct().Take(2).ToList();
        var (keyspace, table) = tables is [var only] ? only : default;
        return (run.Request.IsBatch ? "BATCH" : run.Request.Shape.Operation, keyspace ?? run.Topology.Keyspace, table);
    }
}
