using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Scenarios;

/// <summary>One-line views of a node's state, for a scenario's <c>show</c> and <c>expect</c> commands.</summary>
internal static class ScenarioViews
{
    public static string Show(SimulatedCluster cluster, string view, SimulatedNode node) => view switch
    {
        "rows" => Rows(node),
        "alive" => Alive(cluster, node),
        "members" => Members(node),
        "obstacle" => node.Node?.Status.Obstacle ?? "none",
        "whole" => node.IsWhole ? "yes" : "no",
        "stopped" => node.HasStopped ? "yes" : "no",
        "serving" => node.IsServing ? "yes" : "no",
        "epoch" => node.Node is { } running ? running.Metadata.Epoch.Value.ToString(CultureInfo.InvariantCulture) : "down",
        "hints" => Hints(cluster, node),
        "batches" => (node.Node?.BatchesHeld ?? 0).ToString(CultureInfo.InvariantCulture),
        "sent" => (node.Node?.Counters.Repair.Total().RowsSent ?? 0).ToString(CultureInfo.InvariantCulture),
        "repairs" => (node.Node?.Counters.Coordinator.RepairsSent.Value ?? 0).ToString(CultureInfo.InvariantCulture),
        _ => throw new ScenarioException($"there is no view {view}"),
    };

    /// <summary>Lists the rows in the node's own store, without asking other replicas: <c>1=a 2=deleted</c>.</summary>
    public static string Rows(SimulatedNode node)
    {
        if (node.Engine is not { } engine)
        {
            return "down";
        }

        var damaged = node.Disk.IsDamaged;
        node.Disk.IsDamaged = null;
        var rows = new SortedDictionary<int, Newest>();
        using (var cursor = engine.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false))
        {
            while (cursor.MoveNext())
            {
                var partitionKey = new ArrayBufferWriter<byte>();
                _ = DataKey.Read(cursor.Key, out _, out _, partitionKey);
                var key = BinaryPrimitives.ReadInt32BigEndian(partitionKey.WrittenSpan);
                rows[key] = Newer(rows.GetValueOrDefault(key, new Newest(long.MinValue, "deleted")), cursor.Value);
            }
        }

        node.Disk.IsDamaged = damaged;
        return rows.Count == 0 ? "none" : string.Join(' ', rows.Select(static row => $"{row.Key}={row.Value.Value}"));
    }

    /// <summary>Merges an entry into a one-row partition's newest state. On equal timestamps, a row deletion wins.</summary>
    private static Newest Newer(Newest newest, ReadOnlySpan<byte> entry)
    {
        var reader = new RowReader(entry);
        if (!reader.RowDeletion.IsNone && reader.RowDeletion.Timestamp.Microseconds >= newest.Timestamp)
        {
            newest = new Newest(reader.RowDeletion.Timestamp.Microseconds, "deleted");
        }

        while (reader.MoveNext())
        {
            if (reader.Cell.Timestamp.Microseconds > newest.Timestamp)
            {
                newest = new Newest(
                    reader.Cell.Timestamp.Microseconds, reader.Cell.Kind == CellKind.Tombstone ? "deleted" : Encoding.UTF8.GetString(reader.Cell.Value));
            }
        }

        return newest;
    }

    private readonly record struct Newest(long Timestamp, string Value);

    /// <summary>Counts the node's hints per target: <c>n2=1 n3=4</c>, or <c>gone=2</c> for a former member.</summary>
    private static string Hints(SimulatedCluster cluster, SimulatedNode node)
    {
        if (node.Node is not { } running)
        {
            return "down";
        }

        var waiting = running.HintsWaiting.Where(static hints => hints.Count > 0)
            .Select(hints => (Node: cluster.Nodes.FirstOrDefault(other => running.Metadata.MemberAt(other.Peer) == hints.Target), hints.Count))
            .OrderBy(static hints => hints.Node?.Number)
            .Select(static hints => string.Create(CultureInfo.InvariantCulture, $"{hints.Node?.Machine.Name ?? "gone"}={hints.Count}"));
        return string.Join(' ', waiting) is { Length: > 0 } text ? text : "none";
    }

    /// <summary>Lists the members in the node's metadata, numbered by address: <c>n1 n2 n3-leaving n4-joining</c>.</summary>
    private static string Members(SimulatedNode node) => node.Node is not { Metadata: { } metadata } ? "down" : string.Join(' ', metadata.Nodes.Values
        .Select(member => (Number: member.PeerAddress.Address.GetAddressBytes()[3], State: metadata.Ring.Leaving.Contains(member.Id) ? "-leaving" : member.Tokens.IsEmpty ? "-joining" : ""))
        .Order().Select(static member => string.Create(CultureInfo.InvariantCulture, $"n{member.Number}{member.State}")));

    /// <summary>Lists the nodes that this node considers alive, including itself.</summary>
    private static string Alive(SimulatedCluster cluster, SimulatedNode node)
    {
        if (node.Node is not { Liveness: { } liveness } running)
        {
            return "down";
        }

        var alive = running.Metadata.Nodes.Values.Where(info => liveness.IsAlive(info.Id)).Select(static info => info.PeerAddress).ToHashSet();
        return string.Join(' ', cluster.Nodes.Where(other => other == node || alive.Contains(other.Peer)).Select(static other => other.Machine.Name));
    }
}
