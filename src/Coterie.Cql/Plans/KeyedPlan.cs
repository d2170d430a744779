using System.Buffers;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>The base of plans that modify data: target partitions and rows, timestamp and TTL, and an optional condition.</summary>
internal abstract class KeyedPlan : ModificationPlan
{
    public required PartitionKeys Partitions { get; init; }

    /// <summary>Null if only the static row is written.</summary>
    public required ClusteringFilter? Rows { get; init; }

    public required StampTerms Stamps { get; init; }

    public required IdSource Ids { get; init; }

    /// <summary>The IF condition; null if the write is unconditional.</summary>
    public RowCondition? Condition { get; init; }

    /// <summary>Whether it writes static columns.</summary>
    public virtual bool WritesStatic => false;

    /// <summary>Whether the statement addresses rows by clustering columns. In a table without any, a partition is one row.</summary>
    public bool NamesRows => Table.Clustering.IsEmpty || Rows is { IsEmpty: false };

    /// <summary>The timestamp that replaces the client's or the clock's in an add-wins table.</summary>
    private WriteTimestamp AddWinsTimestamp => this is DeletionPlan ? AddWins.Deleted : AddWins.Inserted;

    /// <summary>The mark for a new mutation; null unless the table's feed is on.</summary>
    public FeedMark? NextMark() => Table.Options.Feed is { IsOn: true } feed ? FeedMark.Of(feed.Id, feed.Period, Ids.NextGuid()) : null;

    public sealed override void AppendTo(MutationSet mutations, BoundValues values, in StampContext stamp, IReadOnlyList<PartitionRows> prior)
    {
        CheckCount(values);
        var context = new TermContext(values);
        var cells = Stamps.Evaluate(context, Table.IsAddWins ? stamp with { Timestamp = AddWinsTimestamp } : stamp);
        var isGiven = stamp.IsGiven || (!stamp.IsConditional && GivesTimestamp(values));
        if (stamp.IsLimited && TimestampLimits.Refusal(cells.Timestamp, isGiven, stamp.Created) is { } refusal)
        {
            throw new CqlInvalidException(refusal);
        }

        mutations.BeginStatement(isGiven || Table.IsAddWins ? null : stamp.Timestamp);
        var next = 0;
        if (Partitions.IsSingle)
        {
            mutations.PartitionKeyBuffer.ResetWrittenCount();
            Partitions.Write(context, mutations.PartitionKeyBuffer);
            AppendPartition(mutations, mutations.PartitionKeyBuffer.WrittenSpan, context, cells, Of(prior, mutations.PartitionKeyBuffer.WrittenSpan, ref next));
            return;
        }

        foreach (var key in Partitions.WriteAll(context))
        {
            AppendPartition(mutations, key, context, cells, Of(prior, key, ref next));
        }
    }

    private protected abstract void AppendPartition(
        MutationSet mutations, ReadOnlySpan<byte> partitionKey, in TermContext context, in CellStamp cells, PartitionRows? prior);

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

    /// <summary>The rows that the prior read found in a partition; null if there are none.</summary>
    /// <param name="prior">The partitions read, in the statement's order, without those that have no rows.</param>
    /// <param name="next">The index of the first partition that has not been consumed.</param>
    private static PartitionRows? Of(IReadOnlyList<PartitionRows> prior, ReadOnlySpan<byte> partitionKey, ref int next) =>
        next < prior.Count && prior[next].PartitionKey.Span.SequenceEqual(partitionKey) ? prior[next++] : null;

    public sealed override bool IsConditional => Condition is not null;

    public sealed override bool HasTimestamp => Stamps.HasTimestamp;

    public sealed override bool GivesTimestamp(BoundValues values) => Stamps.GivesTimestamp(values);
}
