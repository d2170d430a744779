using Coterie.Cql.Plans;
using Coterie.Model.Reads;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Execution;

/// <summary>The position at which a result page ended and the next one starts.</summary>
/// <param name="Command">The index of the statement's read to continue; for an IN, this selects the partition.</param>
/// <param name="Left">The number of rows remaining under the statement's LIMIT.</param>
/// <param name="After">The last entry read, or null to start the read from its beginning.</param>
internal readonly record struct PagePosition(int Command, int Left, ResumePoint? After)
{
    /// <summary>The rows already returned from the current partition if there is a PER PARTITION LIMIT, otherwise 0.</summary>
    public int Taken { get; init; }

    /// <summary>Whether the position came from another statement on the same table, or from other bound values.</summary>
    public bool IsForeign { get; init; }

    /// <summary>Finds this position in a statement's reads. The position only chooses where the reads resume, so no row outside the statement's restrictions is
    /// returned. Even the same statement's reads can differ between pages, if its keys depend on the time.</summary>
    /// <exception cref="ClientErrorException">The position is in none of the reads, or might be inside a GROUP BY group.</exception>
    public PagePosition Within(SelectPlan plan, BoundValues values, IReadOnlyList<ReadCommand> reads)
    {
        if (!IsForeign && (After is not { } own || (Command < reads.Count && Contains(reads[Command], own))))
        {
            return this;
        }

        if (After is not { } after || plan.IsGrouped || reads.TakeWhile(read => !Contains(read, after)).Count() is var command && command == reads.Count)
        {
            throw ClientErrorException.Invalid("Invalid value for the paging state: this statement cannot continue from its position");
        }

        var (left, partitionLimit) = (Math.Min(Left, plan.Limit(values)), plan.PartitionLimit(values));
        return Taken >= partitionLimit
            ? new PagePosition(command, left, after with { EntryKey = default })
            : new PagePosition(command, left, after) { Taken = partitionLimit == int.MaxValue ? 0 : Taken };
    }

    private static bool Contains(ReadCommand read, in ResumePoint point) => read.PartitionKey is { } key
        ? key.Span.SequenceEqual(point.PartitionKey.Span)
        : point.Token.CompareTo(read.Token) > 0 && point.Token.CompareTo(read.EndToken) <= 0;
}
