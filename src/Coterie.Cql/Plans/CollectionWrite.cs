using System.Collections.Immutable;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>Writes a multi-cell column. Applies the statement's operations in order, and writes at most one collection tombstone plus the elements.</summary>
internal sealed class CollectionWrite(ColumnSchema column, ImmutableArray<CollectionOperation> operations) : ColumnWrite(column)
{
    /// <summary>The set or map key type, if equal keys can have several encodings (1.0 and 1.00); otherwise null.</summary>
    private readonly CqlType? _spelledKey = SpelledKey(column.Type);

    /// <summary>The set or map key type, if its keys omit fields that were added later; otherwise null.</summary>
    private readonly CqlType? _extendedKey = ElementKeys.TypeIn(column.Type) is { } key && ElementKeys.OmitFields(key) ? key : null;

    public override bool NeedsPrior { get; } =
        operations.Any(o => o.NeedsPrior) || (SpelledKey(column.Type) is not null && !operations.Any(o => o.ReplacesAll));

    public override void Append(scoped ref RowWriter row, scoped in RowWriteContext context)
    {
        var elements = context.Mutations.Elements;
        elements.Clear(_extendedKey);
        var deletion = Deletion.None;
        foreach (var operation in operations)
        {
            deletion = Deletion.Later(deletion, operation.Apply(elements, context));
        }

        if (elements.Count == 0 && deletion.IsNone)
        {
            return;
        }

        if (_spelledKey is not null)
        {
            ElementSpellings.Unify(elements, _spelledKey, Column.Id, deletion.IsNone ? context.Prior : default, context.Stamp.NowSeconds);
        }

        elements.Normalize();
        row.BeginCollection(Column.Id, deletion);
        for (var i = 0; i < elements.Count; i++)
        {
            row.Element(elements.Key(i), elements.IsDeletion(i) ? context.Stamp.Tombstone() : context.Stamp.Live(elements.Value(i)));
        }
    }

    private static CqlType? SpelledKey(CqlType type) => ElementKeys.TypeIn(type) is { HasSpellings: true } key ? key : null;
}
