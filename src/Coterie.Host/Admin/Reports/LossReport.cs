using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;

namespace Coterie.Host.Admin;

/// <summary>A loss of copies that no operator has accepted yet.</summary>
/// <param name="HasNoCopy">True if ranges have lost all copies, and their requests fail. False if they may only lack writes.</param>
/// <param name="Nodes">The ids of the nodes that have lost their copies.</param>
/// <param name="Tables">The tables, as <c>keyspace.table</c>.</param>
public sealed record LossReport(bool HasNoCopy, IReadOnlyList<string> Nodes, IReadOnlyList<string> Tables)
{
    /// <summary>The losses that are not accepted. Those that several replicas have recorded are listed once.</summary>
    internal static List<LossReport> AllOf(ClusterMetadata metadata) =>
    [
        .. from loss in metadata.Losses
           where loss.Kind != LossKind.Accepted
           let report = Of(loss, metadata)
           where report.Tables.Count > 0
           group report by (report.HasNoCopy, string.Join(' ', report.Nodes)) into same
           select same.First() with { Tables = [.. same.SelectMany(static one => one.Tables).Distinct().Order(StringComparer.Ordinal)] },
    ];

    /// <summary>The number of tables that have a range without a copy, or that may lack writes.</summary>
    internal static int CountTables(ClusterMetadata metadata, bool hasNoCopy) =>
        AllOf(metadata).Where(loss => loss.HasNoCopy == hasNoCopy).SelectMany(static loss => loss.Tables).Distinct().Count();

    internal static LossReport Of(RangeLoss loss, ClusterMetadata metadata)
    {
        // A dropped table matters only while its store is awaited. An internal table is named only if nothing else is lost, since it can
        // keep a Raft group from starting.
        var tables = (loss.Kind == LossKind.AllCopies ? metadata.StoredTables : metadata.TablesInUse)
            .Where(table => loss.Tables.Contains(table.StorageId.Value)).ToList();
        var named = tables.FindAll(static table => table.PartOf is not null || !table.IsCompanion()) is [_, ..] visible ? visible : tables;
        return new LossReport(
            loss.Kind == LossKind.AllCopies,
            [.. loss.Nodes.Select(static node => node.ToString())],
            [.. named.Select(static table => $"{table.Keyspace}.{table.OwnerName}").Distinct()]);
    }

    internal bool Includes(LossReport other) =>
        HasNoCopy == other.HasNoCopy && Nodes.SequenceEqual(other.Nodes) && !other.Tables.Except(Tables).Any();
}
