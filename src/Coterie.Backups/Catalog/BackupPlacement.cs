using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Backups.Catalog;

/// <summary>The replica placement at one moment of a backup. Ranges may move during a backup, so each node's part can have a different placement.</summary>
/// <param name="datacenter">The only data centre whose replicas count; null for all.</param>
internal sealed class BackupPlacement(ClusterMetadata metadata, string? datacenter = null)
{
    private readonly Dictionary<string, PlacedRange[]> _ranges = new(StringComparer.Ordinal);

    public Epoch Epoch => metadata.Epoch;

    /// <summary>Whether a backup of this data centre has the keyspace. Null stands for all data centres.</summary>
    public static bool HasCopies(KeyspaceSchema keyspace, string? datacenter) =>
        datacenter is null || keyspace.Replication.FactorsSeenFrom(datacenter).GetValueOrDefault(datacenter) > 0;

    /// <summary>Whether the node is a current replica of the token, not just a pending one.</summary>
    public bool Has(NodeId node, string keyspace, Token token) => Of(keyspace) is { Length: > 0 } ranges && At(ranges, token).Present.Any(replica => replica.Id == node);

    /// <summary>
    /// Whether the node is a replica of the token, and has been without a break since an earlier moment. For a keyspace that was created
    /// since, only the present counts.
    /// </summary>
    public bool HasSince(BackupPlacement earlier, NodeId node, string keyspace, Token token)
    {
        var has = Has(node, keyspace, token);
        if (!has || earlier.Of(keyspace).Length == 0)
        {
            return has;
        }

        var (then, now) = (At(earlier.Of(keyspace), token), At(Of(keyspace), token));
        return earlier.Has(node, keyspace, token) && (then.Group, now.Group) switch
        {
            // A node that returns to a Raft group gets another member id. A split-off group is founded by the members of its parent.
            ({ } first, { } last) when first.Id == last.Id => first.Roster.MemberIdOf(node) == last.Roster.MemberIdOf(node),
            (_, { Roster: var roster }) => roster.IsFounder(roster.MemberIdOf(node)),
            _ => now.Tenure.Joined.GetValueOrDefault(node).Epoch <= earlier.Epoch,
        };
    }

    /// <summary>
    /// Returns the node's ranges whose rows may not have been in its store all the time between two moments. These are the ranges that it
    /// has gained, and those that were split off: a member that lags behind a split skips their entries in the parent group's log.
    /// </summary>
    public static IEnumerable<LackingRange> ChangedFor(NodeId node, ClusterMetadata before, ClusterMetadata after)
    {
        if (before.Ring.Epoch == after.Ring.Epoch && ReferenceEquals(before.Ring.Leaders, after.Ring.Leaders))
        {
            yield break;
        }

        foreach (var keyspace in before.Keyspaces.Values.Where(static one => !one.Tables.IsEmpty).Select(static one => one.Name))
        {
            var (then, now, start) = (new BackupPlacement(before), new BackupPlacement(after), Token.Minimum);
            foreach (var end in During([then, now], keyspace).Select(static range => range.End))
            {
                if (now.Has(node, keyspace, end)
                    && (!now.HasSince(then, node, keyspace, end) || now.GroupAt(keyspace, end) != then.GroupAt(keyspace, end)))
                {
                    yield return new LackingRange(keyspace, null, start.Value, end.Value);
                }

                start = end;
            }
        }
    }

    /// <summary>
    /// Returns a keyspace's ranges during a backup, split at every boundary that existed at any moment. A replica of a range's last token
    /// is therefore a replica of the whole range.
    /// </summary>
    /// <param name="moments">The placements, in time order.</param>
    public static IEnumerable<BackupRange> During(IReadOnlyList<BackupPlacement> moments, string keyspace)
    {
        var placed = moments.Select(moment => moment.Of(keyspace)).Where(static ranges => ranges.Length > 0).ToList();
        return placed.SelectMany(static ranges => ranges.Select(static range => range.End)).Distinct().Order().Select(end =>
        {
            var replicas = placed.ConvertAll(ranges => moments[0].Counted(keyspace, At(ranges, end).Present));
            return new BackupRange(end, replicas[0], [.. replicas.SelectMany(static nodes => nodes).DistinctBy(static node => node.Id)]);
        });
    }

    /// <remarks>With SimpleStrategy, LOCAL_QUORUM is a majority of all replicas, so all of them count.</remarks>
    private IReadOnlyList<NodeInfo> Counted(string keyspace, IReadOnlyList<NodeInfo> replicas) =>
        datacenter is null || metadata.Keyspaces.GetValueOrDefault(keyspace)?.Replication is SimpleStrategy
            ? replicas
            : [.. replicas.Where(replica => replica.Datacenter == datacenter)];

    private GroupId? GroupAt(string keyspace, Token token) => At(Of(keyspace), token).Group?.Id;

    private PlacedRange[] Of(string keyspace)
    {
        if (!_ranges.TryGetValue(keyspace, out var ranges))
        {
            _ranges[keyspace] = ranges = metadata.Keyspaces.TryGetValue(keyspace, out var schema) ? [.. PlacedRange.AllOf(metadata, schema)] : [];
        }

        return ranges;
    }

    /// <summary>Returns the range that contains the token. Such a range always exists, because the last range ends at the maximum token.</summary>
    private static PlacedRange At(PlacedRange[] ranges, Token token) => ranges[token.FindRange<PlacedRange>(ranges, static range => range.End)];
}

/// <param name="End">The range's last token, inclusive.</param>
/// <param name="First">The replicas when the backup began. Any majority of them has every earlier QUORUM write.</param>
/// <param name="All">All nodes that were replicas at any moment of the backup.</param>
internal readonly record struct BackupRange(Token End, IReadOnlyList<NodeInfo> First, IReadOnlyList<NodeInfo> All);
