using System.Collections.Immutable;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds a multi-column restriction on clustering columns: <c>(a, b) > (1, 2)</c>.</summary>
internal sealed class TupleBinder
{
    private readonly TermBinder _terms;
    private readonly Relation _relation;
    private readonly string _shown;

    public TupleBinder(TableSchema table, TermBinder terms, Relation relation)
    {
        (_terms, _relation) = (terms, relation);
        Columns = [.. relation.Columns.Select(table.RequiredColumn)];
        _shown = $"({string.Join(", ", relation.Columns)})";
        for (var i = 0; i < Columns.Length; i++)
        {
            if (Columns[i].Kind != ColumnKind.Clustering)
            {
                throw new CqlInvalidException($"Multi-column relations can only be applied to clustering columns but was applied to: {Columns[i].Name}");
            }

            if (Columns[i].Position != Columns[0].Position + i)
            {
                throw new CqlInvalidException($"Clustering columns must appear in the PRIMARY KEY order in multi-column relations: {_shown}");
            }
        }
    }

    public ImmutableArray<ColumnSchema> Columns { get; }

    private TupleType Type => new([.. Columns.Select(static column => column.Type)]);

    /// <summary>The bind marker name that drivers see.</summary>
    private string Name => $"({string.Join(',', Columns.Select(static column => column.Name))})";

    /// <summary>Binds one value for each column, for a relation other than IN.</summary>
    public ImmutableArray<BoundTerm> BindOne() => Bind(_relation.Values[0]);

    public KeyTuples BindMany() => _relation.InList
        ? new KeyTuples(Columns, [.. _relation.Values.Select(Bind)], null)
        : new KeyTuples(Columns, [], _terms.Bind(_relation.Values[0], new ListType(Type, frozen: true), $"in{Name}"));

    private ImmutableArray<BoundTerm> Bind(Term term)
    {
        if (term is TupleTerm tuple)
        {
            return tuple.Items.Length == Columns.Length
                ? [.. tuple.Items.Zip(Columns, (item, column) => _terms.Bind(item, column.Type, column.Name))]
                : throw new CqlInvalidException($"Expected {Columns.Length} elements in value tuple for {_shown}, but got {tuple.Items.Length}");
        }

        var whole = _terms.Bind(term, Type, Name);
        return [.. Columns.Select((column, i) => new TupleItem(whole, column.Type, i))];
    }
}
