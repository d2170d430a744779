using System.Buffers.Binary;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Scans a table whose odd rows were deleted long ago. Every node must sweep their tombstones after the load has begun.</summary>
internal sealed class TombstoneActivity(RecordingClient client, string keyspace) : IActivity
{
    /// <summary>The age at which the tombstones may be swept, with the clock skew that production assumes.</summary>
    public static readonly TimeSpan Age = TimeSpan.FromHours(1);

    private const string Table = "swept";

    /// <summary>
    /// How long the check waits for the sweep. A leaderless sweep needs exchanges between all replicas, which the
    /// fault may have prevented.
    /// </summary>
    private static readonly TimeSpan SweepWait = TimeSpan.FromMinutes(1);

    private static readonly int[] Kept = [0, 2, 4, 6, 8, 10];

    private bool? _hadTombstones;
    private string? _misread;

    public string Name => $"{keyspace}.{Table}";

    public TimeSpan Interval => TimeSpan.FromSeconds(2);

    public async Task PrepareAsync()
    {
        await client.PrepareAsync($"CREATE TABLE {Name} (p int, c int, PRIMARY KEY (p, c)) WITH gc_grace_seconds = 60");
        foreach (var row in Kept)
        {
            await client.PrepareAsync($"INSERT INTO {Name} (p, c) VALUES ({row}, {row})");
            await client.PrepareAsync($"INSERT INTO {Name} (p, c) VALUES ({row}, {row + 1})");
            await client.PrepareAsync($"DELETE FROM {Name} WHERE p = {row} AND c = {row + 1}");
        }
    }

    public Task ActAsync()
    {
        _hadTombstones ??= client.Cluster.Nodes.Any(HasTombstones);
        return ScanAsync(client.AnyNode());
    }

    public async Task<IEnumerable<string>> CheckAsync()
    {
        var (nodes, end) = (client.Cluster.Nodes, client.Now + SweepWait);
        while (nodes.Any(HasTombstones) && client.Now < end)
        {
            await client.PauseAsync(TimeSpan.FromSeconds(1));
        }

        await Task.WhenAll(nodes.Select(ScanAsync));
        return _misread is not null ? [_misread]
            : _hadTombstones != true ? ["no tombstone was left to sweep when the load began"]
            : [.. nodes.Where(HasTombstones).Select(static node => $"not swept by {node.Machine.Name}")];
    }

    private async Task ScanAsync(SimulatedNode node)
    {
        var kind = new RequestClass($"read of {Name}", IsPlain: keyspace == MixedWorkload.Leaderless);
        var answer = await client.QueryAsync(kind, $"SELECT c FROM {Name}", node);
        var rows = answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0])).Order().ToList();
        if (answer.Outcome == CqlOutcome.Ok && !rows.SequenceEqual(Kept))
        {
            _misread ??= $"misread: rows {string.Join(' ', rows)} via {node.Machine.Name} at {client.Now}";
        }
    }

    private bool HasTombstones(SimulatedNode node)
    {
        var range = KeyRange.Of(client.Cluster.Newest.Table(keyspace, Table)!.StorageId);
        using var cursor = node.Engine?.Scan(StorageArea.Data, range.Lower, range.Upper, reverse: false);
        while (cursor?.MoveNext() == true)
        {
            if (RowPurge.OldestPurgeable(cursor.Value) != long.MaxValue)
            {
                return true;
            }
        }

        return false;
    }
}
