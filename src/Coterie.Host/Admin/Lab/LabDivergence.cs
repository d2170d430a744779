using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>
/// Writes one cell to this replica only, through the normal write path but without replication or hints. The replicas then really differ,
/// and only a read or a Merkle tree comparison can detect it. Disabled unless the node was started in lab mode.
/// </summary>
internal sealed class LabDivergence(CoterieNode node, bool enabled, TimeProvider time)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    public async ValueTask<AdminAnswer> DivergeAsync(ReadOnlyMemory<byte> body)
    {
        if (!enabled)
        {
            return AdminAnswer.Text(403, "this node is not part of a lab (Lab:Enabled): a write reaches all of its replicas here, or leaves a hint");
        }

        var request = AdminBody.Parse(body, RepairJson.Default.DivergeRequest);

        if (request is not { Keyspace: { } keyspace, Table: { } name, Key.Length: > 0, Column: { } cell, Value: not null })
        {
            return AdminAnswer.Text(400, "not a request to diverge: expected a JSON object with keyspace, table, key, column and value");
        }

        var metadata = node.Metadata;
        if (RepairJobs.Unknown(new RepairRequest(keyspace, name), metadata) is { } unknown)
        {
            return AdminAnswer.Text(404, unknown);
        }

        return UnsupportedReason(metadata, metadata.Table(keyspace, name)!, cell) is { } unfit ? AdminAnswer.Text(409, unfit)
            : node.Messenger is not { } messenger ? AdminAnswer.NotReady
            : await WriteAsync(messenger, metadata.Table(keyspace, name)!, request);
    }

    /// <summary>Returns why this column cannot be used for a divergent write, or null if it can.</summary>
    internal static string? UnsupportedReason(ClusterMetadata metadata, TableSchema table, string column) =>
        metadata.Keyspaces[table.Keyspace].IsLeaderBased ? $"the keyspace {table.Keyspace} is leader-based: its replicas are kept in sync by their log"
        : table.PartitionKey is not [{ Type.CqlName: "text" }] || table.Clustering.Length > 0 ? $"the key of {table.Keyspace}.{table.Name} is not a single text column"
        : table.Regulars.Any(one => one.Name == column && one.Type.CqlName == "text") ? null
        : $"{table.Keyspace}.{table.Name} has no column {column} of type text";

    private async Task<AdminAnswer> WriteAsync(IMessenger messenger, TableSchema table, DivergeRequest request)
    {
        var now = time.GetUtcNow();
        var timestamp = new WriteTimestamp(now.Microseconds());
        var mutation = Mutation(table, request, timestamp, new CreationTime(now.ToUnixTimeMilliseconds()));
        var reply = await messenger.AskAsync(node.Id, Verb.Mutate, mutation, MaxWait, CancellationToken.None);
        return reply.Status == ReplyStatus.Ok
            ? new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(new DivergeAnswer(timestamp.Microseconds.ToString(CultureInfo.InvariantCulture)), RepairJson.Default.DivergeAnswer))
            : AdminAnswer.Text(503, $"it was not written: {reply.Status}");
    }

    private static byte[] Mutation(TableSchema table, DivergeRequest request, WriteTimestamp timestamp, CreationTime created)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.SimpleColumn(table.Column(request.Column!)!.Id, new Cell { Kind = CellKind.Plain, Timestamp = timestamp, Value = Encoding.UTF8.GetBytes(request.Value!) });
        writer.Finish();
        var key = Encoding.UTF8.GetBytes(request.Key!);
        var entry = new ArrayBufferWriter<byte>();
        EntryKey.BeginRow(entry);
        var destination = new ArrayBufferWriter<byte>();
        var mutation = new MutationWriter(destination, table.StorageId, Partitioner.TokenOf(key), created, key);
        mutation.Entry(entry.WrittenSpan, row.WrittenSpan);
        mutation.Finish();
        return destination.WrittenSpan.ToArray();
    }
}
