using Coterie.Host.Backups;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Backups.Catalog;

/// <summary>Finds the ranges for which a backup may be missing data. A backup contains every earlier QUORUM write to a range if it includes a majority of the
/// replicas that the range had when the backup began. For a leader-based keyspace one replica suffices, because each replica applies all committed Raft entries
/// before its store is copied.</summary>
internal static class BackupCoverage
{
    /// <param name="moments">The replica placements seen during the backup, in time order.</param>
    /// <param name="isThere">Whether the backup has a node's complete rows for the table's range that ends at the token.</param>
    public static IReadOnlyList<RangeGap> GapsOf(
        IReadOnlyList<BackupPlacement> moments, ClusterMetadata metadata, IEnumerable<TableSchema> tables, Func<NodeId, TableSchema, Token, bool> isThere)
    {
        var gaps = new List<RangeGap>();
        foreach (var keyspace in tables.GroupBy(static table => table.Keyspace))
        {
            var schema = metadata.Keyspaces[keyspace.Key];
            var ranges = BackupPlacement.During(moments, keyspace.Key).ToList();
            var byTable = keyspace.Select(table => (table.Name, Gaps: GapsOf(schema, ranges, (node, end) => isThere(node, table, end)))).ToList();
            var isOfAll = byTable.Count == schema.Tables.Count && byTable.TrueForAll(one => one.Gaps.SequenceEqual(byTable[0].Gaps));
            gaps.AddRange((isOfAll ? byTable[..1] : byTable).SelectMany(one =>
                one.Gaps.Select(gap => new RangeGap(keyspace.Key, isOfAll ? null : one.Name, gap.After, gap.End, gap.Missing.Split(' ')))));
        }

        return gaps;
    }

    /// <summary>The data centres that have too few parts for some range to include every earlier LOCAL_QUORUM write.</summary>
    public static IReadOnlyList<string> MissingDatacentersOf(
        IReadOnlyList<BackupPlacement> moments, ClusterMetadata metadata, IEnumerable<TableSchema> tables,
        Func<NodeId, TableSchema, Token, bool> isThere)
    {
        var missing =
            from keyspace in tables.GroupBy(static table => table.Keyspace)
            where !metadata.Keyspaces[keyspace.Key].IsLeaderBased
            from range in BackupPlacement.During(moments, keyspace.Key)
            from replicas in range.First.GroupBy(static node => node.Datacenter)
            where keyspace.Any(table =>
                replicas.Count(node => !isThere(node.Id, table, range.End)) >= ReplicaCounts.Majority(replicas.Count()))
            select replicas.Key;
        return [.. missing.Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Whether the backup was complete when it ended, and the list has all of its parts.</summary>
    /// <remarks>
    /// The manifest is the better evidence: the coordinator knew the replica placement at the backup's start and end, while the parts show
    /// it only at some moments in between.
    /// </remarks>
    public static bool AreAllOfComplete(IReadOnlyList<BackupPart> parts) =>
        parts is [{ Manifest: { Complete: true } manifest }, ..] && manifest.Parts.Count == parts.Count;

    /// <summary>The tables that the parts can have. A backup of one data centre lacks the keyspaces without copies there.</summary>
    public static IEnumerable<TableSchema> TablesOf(ClusterMetadata metadata, IReadOnlyList<BackupPart> parts) =>
        RestoreMark.TablesOf(metadata)
            .Where(table => BackupPlacement.HasCopies(metadata.Keyspaces[table.Keyspace], parts[0].Manifest?.Datacenter));

    /// <summary>Whether the parts cover all ranges of all tables.</summary>
    public static bool IsComplete(IReadOnlyList<BackupPart> parts)
    {
        if (parts.Count == 0 || AreAllOfComplete(parts))
        {
            return parts.Count > 0;
        }

        var metadata = parts.MaxBy(static part => part.Metadata.Epoch)!.Metadata;
        var moments = parts.Select(static part => part.Kept).DistinctBy(static one => one.Epoch).OrderBy(static one => one.Epoch).ToList();
        var byNode = parts.ToLookup(static part => part.Node);
        return GapsOf(moments, metadata, TablesOf(metadata, parts), IsThere).Count == 0;

        bool IsThere(NodeId node, TableSchema table, Token end) => byNode[node].Any(part => part.IsWhole(table.Keyspace, table.Name, end));
    }

    private static List<(long After, long End, string Missing)> GapsOf(KeyspaceSchema keyspace, List<BackupRange> ranges, Func<NodeId, Token, bool> isThere)
    {
        var gaps = new List<(long After, long End, string Missing)>();
        var after = Token.Minimum.Value;
        foreach (var range in ranges)
        {
            var missing = range.First.Where(node => !isThere(node.Id, range.End)).ToList();
            if (range.First.Count - missing.Count < (keyspace.IsLeaderBased ? 1 : ReplicaCounts.Majority(range.First.Count)))
            {
                var names = string.Join(' ', missing.Select(static node => node.CqlAddress.ToString()).Order(StringComparer.Ordinal));
                if (gaps.Count > 0 && gaps[^1].End == after && gaps[^1].Missing == names)
                {
                    gaps[^1] = gaps[^1] with { End = range.End.Value };
                }
                else
                {
                    gaps.Add((after, range.End.Value, names));
                }
            }

            after = range.End.Value;
        }

        return gaps;
    }
}

/// <summary>A method of <see cref="BackupCoverage"/> that judges which replicas a backup has.</summary>
internal delegate T CoverageRule<out T>(
    IReadOnlyList<BackupPlacement> moments, ClusterMetadata metadata, IEnumerable<TableSchema> tables,
    Func<NodeId, TableSchema, Token, bool> isThere);
