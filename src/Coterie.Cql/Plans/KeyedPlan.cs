using System.Buffers;
using Coterie.Model.Reads;

namespace Coterie.Cql.Plans;

/// <summary>What all statements that modify data have: partitions, rows of them, stamps, perhaps a condition.</summary>
internal abstract class KeyedPlan : ModificationPlan
{
    public required PartitionKeys Partitions { get; init; }

    /// <summary>Null if only the static row is written.</summary>
    public required ClusteringFilter? Rows { get; init; }

    public required StampTerms Stamps { get; init; }

    /// <summary>Null: it writes whatever is there.</summary>
    public RowCondition? Condition { get; init; }

    /// <summary>Whether it writes static columns.</summary>
    public virtual bool WritesStatic => false;

    /// <summary>Whether it names rows, by their clustering columns; in a table that has none a partition is its one row.</summary>
    public bool NamesRows => Table.Clustering.IsEmpty || Rows is { IsEmpty: false };

    private protected List<byte[]> PartitionKeys(in TermContext context)
    {
        if (!Partitions.IsSingle)
        {
            return Partitions.WriteAll(context);
        }

        var key = new ArrayBufferWriter<byte>();
        Partitions.Write(context, key);
        return [key.WrittenSpan.ToArray()];
    }

    /// <summary>What was read of a partition; null: nothing.</summary>
    /// <param name="prior">In the order of the statement's partitions, without those that have no rows.</param>
    /// <param name="next">The first one that has not been used yet.</param>
    private protected static PartitionRows? Of(IReadOnlyList<PartitionRows> prior, ReadOnlySpan<byte> partitionKey, ref int next) =>
        next < prior.Count && prior[next].PartitionKey.Span.SequenceEqual(partitionKey) ? prior[next++] : null;

    public sealed override bool IsConditional => Condition is not null;

    public sealed override bool HasTimestamp => Stamps.HasTimestamp;

    public sealed override bool GivesTimestamp(BoundValues values) => Stamps.GivesTimestamp(values);
}
