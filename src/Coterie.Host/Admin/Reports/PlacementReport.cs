using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Host.Admin;

/// <summary>The response of <c>/api/placement</c>: which nodes each quorum needs. It changes only with the epoch.</summary>
/// <param name="Voters">The quorum that changes the schema and the members.</param>
/// <param name="Layouts">One entry for each consistency level and each distinct placement of replicas.</param>
internal sealed record PlacementReport(string ClusterId, long Epoch, QuorumReport Voters, IReadOnlyList<LayoutReport> Layouts)
{
    public const string Path = "/api/placement";

    private static readonly ReplicaRequirement Majority = new(RequirementScope.Anywhere, 1) { Share = ReplicaShare.Majority };

    private static readonly ReplicaRequirement One = new(RequirementScope.Anywhere, 1);

    /// <summary>The keyspaces whose writes need a quorum at every consistency level.</summary>
    public IReadOnlyList<string> LeaderBased { get; init; } = [];

    /// <summary>The keyspaces with a factor that rises to three by itself. Null from a node of an earlier version.</summary>
    public IReadOnlyList<string>? Provisional { get; init; }

    public static PlacementReport Of(ClusterMetadata metadata, Func<KeyspaceSchema, ReplicaMap> mapOf)
    {
        var layouts =
            from keyspace in metadata.Keyspaces.Values
            where !keyspace.Tables.IsEmpty && !keyspace.IsStartCheck
            from level in QuorumsOf(keyspace, mapOf(keyspace))
            group (keyspace.Name, level) by $"{level.Key} {string.Join(' ', level.Quorums.Select(SignatureOf))}" into same
            let first = same.First().level
            select new LayoutReport([.. same.Select(static one => one.Name)], first.Key, first.Quorums);
        var voters = metadata.Voters.Select(metadata.MemberAt).OfType<NodeId>().Select(static node => node.ToString());
        return new PlacementReport(
            metadata.ClusterId.ToString(),
            metadata.Epoch.Value,
            new QuorumReport([.. voters], ReplicaCounts.Majority(metadata.Voters.Length), Share: 1),
            [.. layouts])
        {
            LeaderBased = [.. from keyspace in metadata.Keyspaces.Values where keyspace.IsLeaderBased select keyspace.Name],
            Provisional = [.. from keyspace in metadata.Keyspaces.Values where !keyspace.Provisional.IsEmpty select keyspace.Name],
        };
    }

    public static string LocalLevelOf(string datacenter) => $"LOCAL_QUORUM in {datacenter}";

    /// <summary>For each keyspace with tables, the fraction of its keys that the node stores.</summary>
    public SortedDictionary<string, double> SharesOf(string node) => new(
        (from layout in Layouts
         where layout.Level == "QUORUM"
         let share = layout.ShareOf(node)
         from keyspace in layout.Keyspaces
         select (keyspace, share)).ToDictionary(StringComparer.Ordinal),
        StringComparer.Ordinal);

    private static IEnumerable<(string Key, List<QuorumReport> Quorums)> QuorumsOf(KeyspaceSchema keyspace, ReplicaMap map) =>
        from range in map.Ranges
        let share = ((double)range.End.Value - range.Start.Value) / Math.ScaleB(1, 64)
        from one in QuorumsOf(keyspace, range.Replicas)
        group one.Quorum with { Share = share } by one.Level into level
        select (level.Key, level.GroupBy(static quorum => SignatureOf(quorum with { Share = 0 }))
            .Select(static same => same.First() with { Share = same.Sum(static quorum => quorum.Share) }).ToList());

    private static IEnumerable<(string Level, QuorumReport Quorum)> QuorumsOf(KeyspaceSchema keyspace, ReplicaSet replicas)
    {
        var all = Among(static _ => true, keyspace.IsLeaderBased ? replicas.Majority : replicas.Required(Majority));
        yield return ("QUORUM", all with { ExtraForOne = replicas.Required(One) - 1 });
        if (!keyspace.IsLeaderBased && replicas.MajorityByDatacenter is { Count: > 1 } majorities)
        {
            foreach (var (datacenter, needed) in majorities)
            {
                yield return (LocalLevelOf(datacenter), Among(other => other == datacenter, needed));
            }
        }

        QuorumReport Among(Func<string, bool> isIncluded, int needed)
        {
            var nodes = replicas.Nodes.Take(replicas.Answering).Where((_, i) => isIncluded(replicas.Datacenters[i]));
            return new QuorumReport([.. nodes.Order().Select(static node => node.ToString())], needed, Share: 0);
        }
    }

    private static string SignatureOf(QuorumReport quorum) =>
        FormattableString.Invariant($"{quorum.Needed}+{quorum.ExtraForOne} of {string.Join(',', quorum.Nodes)} for {quorum.Share}");
}

/// <summary>The quorums of keyspaces whose replicas are placed alike.</summary>
/// <param name="Level">"QUORUM", or "LOCAL_QUORUM in" and a data centre.</param>
internal sealed record LayoutReport(IReadOnlyList<string> Keyspaces, string Level, IReadOnlyList<QuorumReport> Quorums)
{
    /// <summary>The fraction of all keys for which the node is one of the replicas.</summary>
    public double ShareOf(string node) =>
        Math.Min(1, Quorums.Where(quorum => quorum.Nodes.Contains(node)).Sum(static quorum => quorum.Share));
}

/// <param name="Nodes">The ids of the replicas.</param>
/// <param name="Needed">How many of them must answer.</param>
/// <param name="Share">The fraction of all keys that have these replicas.</param>
internal sealed record QuorumReport(IReadOnlyList<string> Nodes, int Needed, double Share)
{
    /// <summary>How many more than one replica a request at ONE needs. While a range moves, it needs an old and a new one.</summary>
    public int ExtraForOne { get; init; }
}
