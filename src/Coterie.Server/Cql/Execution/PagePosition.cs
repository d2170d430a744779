using Coterie.Cql.Plans;
using Coterie.Model.Reads;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Execution;

/// <summary>Where a page ended.</summary>
/// <param name="Command">Which of the statement's reads goes on (of an IN: which partition).</param>
/// <param name="Left">How many rows the statement's LIMIT leaves.</param>
/// <param name="After">The last entry that was read; null: the read begins.</param>
internal readonly record struct PagePosition(int Command, int Left, ResumePoint? After)
{
    /// <summary>Rows that were taken of the partition in which the point lies, where PER PARTITION LIMIT counts them; else 0.</summary>
    public int Taken { get; init; }

    /// <summary>It was given for another statement on the same table, or for other values.</summary>
    public bool IsForeign { get; init; }

    /// <summary>
    /// The same position among a statement's reads. It only chooses where they continue, so no row outside the statement's restrictions is returned.
    /// The reads of one statement can differ between pages too, if its keys depend on the time.
    /// </summary>
    /// <exception cref="ClientErrorException">The position lies in none of the reads, or could lie within a group.</exception>
    public PagePosition Within(SelectPlan plan, BoundValues values, IReadOnlyList<ReadCommand> reads)
    {
        if (!IsForeign && (After is not { } own || (Command < reads.Count && Holds(reads[Command], own))))
        {
            return this;
        }

        if (After is not { } after || plan.IsGrouped || reads.TakeWhile(read => !Holds(read, after)).Count() is var command && command == reads.Count)
        {
            throw ClientErrorException.Invalid("Invalid value for the paging state: this statement cannot continue from its position");
        }

        var (left, partitionLimit) = (Math.Min(Left, plan.Limit(values)), plan.PartitionLimit(values));
        return Taken >= partitionLimit
            ? new PagePosition(command, left, after with { EntryKey = default })
            : new PagePosition(command, left, after) { Taken = partitionLimit == int.MaxValue ? 0 : Taken };
    }

    private static bool Holds(ReadCommand read, in ResumePoint point) => read.PartitionKey is { } key
        ? key.Span.SequenceEqual(point.PartitionKey.Span)
        : point.Token.CompareTo(read.Token) > 0 && point.Token.CompareTo(read.EndToken) <= 0;
}
