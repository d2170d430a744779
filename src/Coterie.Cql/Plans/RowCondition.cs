using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>A statement's IF clause (IF EXISTS, IF NOT EXISTS, IF column = …), evaluated against the current row.</summary>
internal abstract class RowCondition
{
    /// <summary>The columns tested, and shown to the client on failure. Empty for an existence test, which shows all.</summary>
    public abstract ImmutableArray<ColumnSchema> Columns { get; }

    /// <summary>False if the condition tests only static columns, whichever row the statement names.</summary>
    public bool IsAboutRow => Columns.IsEmpty || Columns.Any(static column => column.Kind == ColumnKind.Regular);

    /// <exception cref="CqlInvalidException">A bound value is invalid.</exception>
    public abstract bool Holds(ConditionRow row, scoped in TermContext context);
}

/// <summary>IF EXISTS or IF NOT EXISTS. It tests the static row if the statement writes only static columns.</summary>
internal sealed class ExistenceCondition(bool exists) : RowCondition
{
    public bool MustExist => exists;

    public override ImmutableArray<ColumnSchema> Columns => [];

    public override bool Holds(ConditionRow row, scoped in TermContext context) => row.Exists == exists;
}

/// <summary>A conjunction of column comparisons.</summary>
internal sealed class ColumnsCondition(ImmutableArray<ColumnComparer> comparers) : RowCondition
{
    public override ImmutableArray<ColumnSchema> Columns { get; } = [.. comparers.Select(static one => one.Column).Distinct()];

    public override bool Holds(ConditionRow row, scoped in TermContext context)
    {
        // No short circuit: an invalid bound value must be an error whatever the other comparisons give.
        var holds = true;
        foreach (var comparer in comparers)
        {
            holds &= comparer.Holds(row, context);
        }

        return holds;
    }
}
