using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin.Trees;

/// <summary>A Merkle tree query, parsed from a query string and validated against the metadata. Pure.</summary>
/// <param name="Table">A leaderless table, which therefore has Merkle trees.</param>
/// <param name="Groups">The table's replica groups.</param>
internal sealed record TreeQuery(TableSchema Table, ImmutableArray<ReplicaGroup> Groups)
{
    /// <summary>The maximum hex digits of a key in a query string, chosen so that two keys fit in a request line.</summary>
    public const int HexMax = 3_000;

    /// <returns>The parsed query, or null and the error response.</returns>
    public static (TreeQuery? Question, AdminAnswer Refusal) Of(IQueryCollection query, ClusterMetadata metadata, string datacenter)
    {
        var (keyspace, table) = (query["keyspace"].ToString(), query["table"].ToString());
        var request = new RepairRequest(keyspace, table);
        if (keyspace.Length == 0 || table.Length == 0)
        {
            return (null, AdminAnswer.Text(400, "the query string must have keyspace and table"));
        }

        if (RepairJobs.Unknown(request, metadata) is { } unknown)
        {
            return (null, AdminAnswer.Text(404, unknown));
        }

        if (metadata.Keyspaces[keyspace].IsLeaderBased)
        {
            return (null, AdminAnswer.Text(409, $"the keyspace {keyspace} is leader-based (consistency = 'global'): its replicas are kept in sync by their log, and have no trees"));
        }

        var map = ReplicaMap.Create(metadata, metadata.Keyspaces[keyspace], datacenter);
        return (new TreeQuery(metadata.Table(keyspace, table)!, map.Groups), default);
    }

    /// <summary>Returns every pair of nodes that share ranges, with the lower id first.</summary>
    public IReadOnlyList<TreePairReport> Pairs() =>
    [
        .. from @group in Groups
           from left in @group.Nodes
           from right in @group.Nodes
           where left.CompareTo(right) < 0
           group @group by (left, right) into pair
           orderby pair.Key.left, pair.Key.right
           select new TreePairReport(pair.Key.left.ToString(), pair.Key.right.ToString(), pair.Sum(static one => one.Ranges.Length)),
    ];

    /// <summary>Returns the two nodes that the query names, and their shared ranges. Null unless the query names two nodes that share a range.</summary>
    public (NodeId Left, NodeId Right, IReadOnlyList<TokenSpan> Shared)? Pair(IQueryCollection query)
    {
        if (!Guid.TryParse(query["left"], out var one) || !Guid.TryParse(query["right"], out var other) || one == other)
        {
            return null;
        }

        var (left, right) = (new NodeId(one), new NodeId(other));
        var shared = Groups.Where(group => group.Contains(left) && group.Contains(right)).SelectMany(static group => group.Ranges)
            .OrderBy(static span => span.Start.Value).ToList();
        return shared.Count == 0 ? null : (left, right, shared);
    }

    /// <summary>Returns the key range from <c>lower</c> to <c>upper</c> (by default the whole table), or null if it is invalid.</summary>
    public static KeyRange? Range(IQueryCollection query, KeyRange whole)
    {
        if (query["lower"].Count == 0 && query["upper"].Count == 0)
        {
            return whole;
        }

        return Bytes(query["lower"]) is { } lower && Bytes(query["upper"]) is { } upper
            && lower.AsSpan().SequenceCompareTo(upper) < 0 && lower.AsSpan().SequenceCompareTo(whole.Lower) >= 0 && upper.AsSpan().SequenceCompareTo(whole.Upper) <= 0
            ? new KeyRange(lower, upper)
            : null;
    }

    /// <summary>
    /// Returns a row's storage key, from the parameter <c>key</c> or, for single-row partitions, from <c>partition</c> (the driver's
    /// routing key). Returns null if it is not a key of the table.
    /// </summary>
    public byte[]? Key(IQueryCollection query) =>
        Bytes(query["partition"]) is { Length: <= Limits.PartitionKeyBytesMax } partition && Table.Clustering.IsEmpty ? KeyOf(partition)
        : Bytes(query["key"]) is { Length: > DataKey.TokenStartBytes } key && BinaryPrimitives.ReadUInt32BigEndian(key) == Table.StorageId.Value ? key
        : null;

    private byte[] KeyOf(byte[] partition)
    {
        var destination = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(Table.StorageId, Partitioner.TokenOf(partition), partition, destination);
        EntryKey.BeginRow(destination);
        return destination.WrittenSpan.ToArray();
    }

    private static byte[]? Bytes(string? hex)
    {
        try
        {
            return hex is { Length: > 0 and <= HexMax } ? Convert.FromHexString(hex) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
