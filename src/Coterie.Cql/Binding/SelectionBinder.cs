using System.Collections.Immutable;
using Coterie.Cql.Json;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>
/// Binds the selection between SELECT and FROM. With aggregates, rows are aggregated first, and expressions over the aggregates are
/// computed afterwards: <c>max(a) - min(a)</c> has two aggregates and one result column.
/// </summary>
internal sealed class SelectionBinder : ISelection
{
    private readonly TableSchema _table;
    private readonly List<Projected> _projected = [];
    private readonly List<ColumnSchema> _slots = [];
    private readonly List<BoundTerm> _functions = [];
    private readonly TermBinder _terms;

    /// <summary>True while binding the part of a term outside its aggregates, which is evaluated on the aggregated row.</summary>
    private bool _isOfOutcome;
    private bool _needsClustering;

    public SelectionBinder(TableSchema table, MarkerList markers, Scope scope)
    {
        _table = table;
        _terms = new TermBinder(markers, scope.Ids, scope.TypesOf(table.Keyspace), table) { Selection = this };
    }

    public (Projection Projection, ImmutableArray<ResultColumn> Columns) Bind(SelectStatement select)
    {
        ImmutableArray<Selector> selectors = select.Selectors.IsEmpty ? [.. _table.Columns.Select(static column => new Selector(new NameTerm(column.Name), null))] : select.Selectors;
        var isFolded = selectors.Any(static selector => HasAggregate(selector.Value));
        var bound = selectors.Select(selector => (Term: BindTop(selector.Value, isFolded), Selector: selector))
            .Select(one => (Name: one.Selector.Alias ?? NameOf(one.Selector.Value), one.Term)).ToList();
        if (select.Json)
        {
            bound = [("[json]", new JsonRowTerm([.. bound]))];
        }

        if (!isFolded)
        {
            _projected.AddRange(bound.Select(one => Place(one.Term)));
        }

        // Aggregates that are selected as they are, such as max(a), need no computation after aggregation. That is the usual case.
        var isComputed = isFolded && !bound.Select(static (one, place) => one.Term is RowValue value && value.Place.Source == place).All(static isSame => isSame);
        ImmutableArray<Projected> groups = [.. select.GroupBy.Select(group => Place(BindGroup(group)))];

        ImmutableArray<ResultColumn> columns = [.. bound.Select(one => new ResultColumn(_table.Keyspace, _table.Name, one.Name, one.Term.Type))];
        return (new Projection(_table, [.. _projected], [.. _slots], [.. _functions]) 
        {
            Outcome = isComputed ? [.. bound.Select(static one => one.Term)] : [],
            Groups = groups,
            NeedsClustering = _needsClustering,
        }, columns);
    }

    /// <summary>The result column's name. A cast to the type that the value already has does not appear in it.</summary>
    private string NameOf(Term term) => term is CastTerm cast && _terms.Infer(cast.Of).Type.Equals(_terms.Types.Bind(cast.Type)) ? NameOf(cast.Of) : TermText.Of(term);

    /// <summary>Binds a GROUP BY term: a column, or <c>floor()</c> of one.</summary>
    private BoundTerm BindGroup(Term term)
    {
        _isOfOutcome = false;
        return term is NameTerm or FunctionTerm { Name: "floor" } ? _terms.Infer(term) : throw new CqlInvalidException($"GROUP BY takes columns and floor(), not {TermText.Of(term)}");
    }

    BoundTerm ISelection.BindColumn(string name) => Value(Column(name));

    BoundTerm ISelection.BindCount() => Aggregated(new Projected(ProjectedKind.CountOfRows, 0), NativeType.BigInt);

    BoundTerm? ISelection.TryBindFunction(FunctionTerm function)
    {
        switch (function.Name)
        {
            case "writetime" or "maxwritetime" or "ttl":
                return BindStamp(function);
            case "token" when function.Arguments.Select(static argument => (argument as NameTerm)?.Name).SequenceEqual(_table.PartitionKey.Select(static column => column.Name)):
                return Leaf(new Projected(ProjectedKind.Token, 0), NativeType.BigInt);
            case "dateof" or "unixtimestampof":
                throw new CqlInvalidException($"Unknown function '{function.Name}': use totimestamp and tounixtimestamp");
            default:
                return AggregateOf(function.Name) is { } aggregate ? BindAggregate(function, aggregate) : null;
        }
    }

    private static AggregateFunction? AggregateOf(string function) => function switch
    {
        "count" => AggregateFunction.Count,
        "sum" => AggregateFunction.Sum,
        "avg" => AggregateFunction.Average,
        "min" => AggregateFunction.Minimum,
        "max" => AggregateFunction.Maximum,
        _ => null,
    };

    private static bool HasAggregate(Term term) => term switch
    {
        CountOfRowsTerm => true,
        FunctionTerm function => AggregateOf(function.Name) is not null || function.Arguments.Any(HasAggregate),
        OperationTerm operation => HasAggregate(operation.Left) || HasAggregate(operation.Right),
        NegationTerm negation => HasAggregate(negation.Of),
        CastTerm cast => HasAggregate(cast.Of),
        ElementTerm element => HasAggregate(element.Of),
        SliceTerm slice => HasAggregate(slice.Of),
        FieldOfTerm field => HasAggregate(field.Of),
        TupleTerm tuple => tuple.Items.Any(HasAggregate),
        ListTerm list => list.Items.Any(HasAggregate),
        SetTerm set => set.Items.Any(HasAggregate),
        _ => false,
    };

    private BoundTerm BindTop(Term term, bool isFolded)
    {
        _isOfOutcome = HasAggregate(term);
        var bound = _terms.Infer(term);
        return isFolded && !_isOfOutcome ? Aggregated(Place(bound), bound.Type) : bound;
    }

    private RowValue BindAggregate(FunctionTerm function, AggregateFunction aggregate)
    {
        if (function.Arguments is not [var argument])
        {
            throw new CqlInvalidException($"Invalid number of arguments in call to function system.{function.Name}: 1 required but {function.Arguments.Length} provided");
        }

        if (!_isOfOutcome)
        {
            throw new CqlInvalidException("aggregate functions cannot be used as arguments of aggregate functions");
        }

        _isOfOutcome = false;
        var value = _terms.InferOrPrefer(argument, "[selection]");
        _isOfOutcome = true;
        var type = value.Type.AsFrozen();
        var projected = Place(value) with { Aggregate = aggregate, Type = type };

        // Rejects an unsupported type at bind time rather than at the first row.
        _ = Accumulator.Of(projected);
        return Aggregated(projected, aggregate == AggregateFunction.Count ? NativeType.BigInt : value.Type);
    }

    /// <summary>Binds writetime, maxwritetime and ttl. A multi-cell column has one value per cell.</summary>
    private BoundTerm BindStamp(FunctionTerm function)
    {
        if (function.Arguments is not [var argument])
        {
            throw new CqlInvalidException($"Invalid number of arguments in call to function {function.Name}: 1 required but {function.Arguments.Length} provided");
        }

        var column = Column(TermText.ColumnsOf(argument).FirstOrDefault() ?? throw new CqlInvalidException($"The function {function.Name} takes a column"));
        if (column.IsKey)
        {
            throw new CqlInvalidException($"Cannot use selection function {function.Name} on PRIMARY KEY part {column.Name}");
        }

        var isTime = function.Name != "ttl";
        var type = isTime ? NativeType.BigInt : NativeType.Int;
        var place = new Projected(isTime ? ProjectedKind.WriteTime : ProjectedKind.TimeToLive, Slot(column));
        var isMany = column.Type.IsMultiCell;
        var all = Leaf(place, isMany ? new ListType(type, frozen: true) : type);
        return (argument, function.Name) switch
        {
            (NameTerm, "maxwritetime") when isMany => new ComputedTerm("maxwritetime", type, [all], static values => CellStamps.Greatest(values[0])),
            (NameTerm, _) => all,
            (ElementTerm or FieldOfTerm or SliceTerm, _) when !isMany => new ComputedTerm(
                function.Name, type, [all, _terms.Infer(argument)], values => IsEmptySlice(argument, column, values[1]) ? null : values[0]),
            (FieldOfTerm field, _) when column.Type is UserType user => new ComputedTerm(function.Name, type, [all], values => CellStamps.At(values[0], user.IndexOf(field.Field))),
            (ElementTerm element, _) => new ComputedTerm(
                function.Name, type, [all, Value(column), Key(element.Key, column)], values => CellStamps.OfElement((CollectionType)column.Type, values[0], values[1], values[2])),
            (SliceTerm slice, _) => BindSliceStamp(function.Name, column, all, slice),
            _ => throw new CqlInvalidException($"Cannot use selection function {function.Name} on {TermText.Of(argument)}"),
        };
    }

    private static bool IsEmptySlice(Term part, ColumnSchema column, byte[]? value) => part is SliceTerm && CollectionBytes.IsEmpty(column.Type, value);

    private ComputedTerm BindSliceStamp(string function, ColumnSchema column, RowValue all, SliceTerm slice)
    {
        BoundTerm End(Term? end) => end is null ? new ConstantTerm(KeyOf(column), null) : Key(end, column);
        var isGreatest = function == "maxwritetime";
        return new ComputedTerm(
            function,
            isGreatest ? NativeType.BigInt : all.Type,
            [all, Value(column), End(slice.From), End(slice.To)],
            values =>
            {
                var stamps = values[0] is null || values[1] is null ? null : CellStamps.OfSlice((CollectionType)column.Type, values[0], values[1], values[2], values[3]);
                return stamps is not null && isGreatest ? CellStamps.Greatest(stamps) : stamps;
            },
            takesNull: true);
    }

    private BoundTerm Key(Term key, ColumnSchema column) => _terms.Bind(key, KeyOf(column), $"key({column.Name})");

    private static CqlType KeyOf(ColumnSchema column) => column.Type switch
    {
        MapType map => map.Key,
        SetType set => set.Element,
        _ => throw new CqlInvalidException($"Invalid element selection: {column.Name} is of type {column.Type.CqlName} is not a map or a set"),
    };

    private RowValue Value(ColumnSchema column)
    {
        _needsClustering |= column.Kind == ColumnKind.Clustering;
        return Leaf(Projected.Of(column, Slot), column.Type);
    }

    /// <summary>Returns a term that reads a value of the current row. Outside the aggregates of an aggregate query, it reads the group's first row.</summary>
    private RowValue Leaf(Projected place, CqlType type) => _isOfOutcome ? Aggregated(place, type) : new RowValue(place, type);

    private RowValue Aggregated(Projected place, CqlType type)
    {
        _projected.Add(place);
        return new RowValue(new Projected(ProjectedKind.Outcome, _projected.Count - 1), type);
    }

    private Projected Place(BoundTerm term)
    {
        if (term is RowValue value)
        {
            return value.Place;
        }

        _functions.Add(term);
        return new Projected(ProjectedKind.Function, _functions.Count - 1);
    }

    private int Slot(ColumnSchema column)
    {
        var found = _slots.IndexOf(column);
        if (found >= 0)
        {
            return found;
        }

        _slots.Add(column);
        return _slots.Count - 1;
    }

    private ColumnSchema Column(string name) => _table.RequiredColumn(name);
}
