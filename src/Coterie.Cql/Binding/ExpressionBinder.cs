using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Coterie.Cql.Binding.Functions;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds terms whose type does not depend on context: columns, function calls, and expressions over them.</summary>
internal sealed class ExpressionBinder(TermBinder terms, IdSource ids)
{
    private readonly FunctionBinder _functions = new(ids);
    private readonly OverloadChoice _overloads = new(terms);

    /// <summary>Caches bound terms by reference, because a nested term is bound more than once.</summary>
    private readonly Dictionary<Term, BoundTerm?> _bound = new(ReferenceEqualityComparer.Instance);

    /// <returns>Null if the term's type depends on context: it consists only of constants or bind markers.</returns>
    public BoundTerm? TryBind(Term term)
    {
        if (!_bound.TryGetValue(term, out var bound))
        {
            _bound[term] = bound = TryBindNew(WithinStack(term));
        }

        return bound;
    }

    /// <summary>Binds the term, preferring an overload that returns the needed type. The result may still have another type.</summary>
    public BoundTerm? TryBind(Term term, CqlType needed) => terms.Selection is null && CallOf(WithinStack(term)) is { } call ? TryBindUnchanged(call) ?? TryBindCall(call, needed) : TryBind(term);

    /// <summary>Returns the term, or throws if the stack is nearly full. Binding a deep term can need 2 MiB of stack, more than some threads have.</summary>
    private static Term WithinStack(Term term) =>
        RuntimeHelpers.TryEnsureSufficientExecutionStack() ? term : throw new CqlInvalidException("The value has too many operators for this node's stack");

    /// <summary>The term as a call of an overloaded function, operator or cast; null if it is none of these.</summary>
    private Call? CallOf(Term term) => term switch
    {
        OperationTerm operation => new Call(term, Operators.NameOf(operation.Operator), [operation.Left, operation.Right]),
        NegationTerm negation => new Call(term, Operators.Negation, [negation.Of]),
        CastTerm cast => new Call(term, Casts.NameOf(terms.Types.Bind(cast.Type)), [cast.Of]),
        FunctionTerm function when !Overloads.Of(function.Name).IsEmpty => new Call(term, function.Name, function.Arguments),
        _ => null,
    };

    private BoundTerm? TryBindNew(Term term) => term switch
    {
        NameTerm name => terms.Selection!.BindColumn(name.Name),
        CountOfRowsTerm => (terms.Selection ?? throw new CqlInvalidException("count(*) is only allowed in the selection")).BindCount(),
        TypeHintTerm hint => terms.BindHint(hint),
        FunctionTerm function when terms.Selection?.TryBindFunction(function) is { } selected => selected,
        _ when CallOf(term) is { } call => TryBindUnchanged(call) ?? TryBindCall(call, null),
        FunctionTerm function => _functions.Bind(function, terms),
        ElementTerm element => BindElement(terms.Infer(element.Of), element),
        SliceTerm slice => BindSlice(terms.Infer(slice.Of), slice),
        FieldOfTerm field => BindField(terms.Infer(field.Of), field.Field),
        TupleTerm { Items: [var nested] } => TryBind(nested),
        TupleTerm tuple when BindAll(tuple.Items) is { } items => new FieldsConstructor(new TupleType([.. items.Select(static item => item.Type.AsFrozen())]), items),
        ListTerm list when TypeOfItems(list.Items) is { } type => terms.Bind(list, new ListType(type, frozen: true), "list"),
        SetTerm set when TypeOfItems(set.Items) is { } type => terms.Bind(set, new SetType(type, frozen: true), "set"),
        MapTerm map when TypeOfItems([.. map.Entries.Select(static entry => entry.Key)]) is { } key && TypeOfItems([.. map.Entries.Select(static entry => entry.Value)]) is { } value =>
            terms.Bind(map, new MapType(key, value, frozen: true), "map"),
        _ => null,
    };

    /// <summary>If the call converts its argument to the type that the argument already has, returns the bound argument; otherwise null. In a selection, a cast
    /// of a constant is rejected, as in Cassandra.</summary>
    private BoundTerm? TryBindUnchanged(Call call)
    {
        if (call.Term is CastTerm { Of: var value } && terms.Selection is not null)
        {
            _ = terms.Infer(value);
        }

        var type = call.Term is CastTerm cast ? terms.Types.Bind(cast.Type) : TimeFunctions.ResultOf(call.Function);
        return type is not null && call.Arguments is [var only] && TryBind(only) is { } bound && bound.Type.Equals(type) ? bound : null;
    }

    private ComputedTerm? TryBindCall(Call call, CqlType? needed) => _overloads.Choose(call, needed) is { } overload
        ? new ComputedTerm(
            call.Function,
            overload.Result,
            [.. call.Arguments.Zip(overload.Parameters, (argument, type) => (argument, type))
                .Select((one, place) => terms.Bind(one.argument, one.type, terms.NameOfArgument(call.Function, place)))],
            overload.Compute)
        : null;

    private ImmutableArray<BoundTerm>? BindAll(ImmutableArray<Term> items) => items.Select(TryBind).ToList() is var bound && bound.Contains(null) ? null : [.. bound!];

    private CqlType? TypeOfItems(ImmutableArray<Term> items) => items.Select(TryBind).FirstOrDefault(static item => item is not null)?.Type.AsFrozen();

    private ComputedTerm BindElement(BoundTerm collection, ElementTerm element)
    {
        var name = TermText.Of(element.Of);
        if (element.Key is NullTerm)
        {
            throw new CqlInvalidException($"Invalid null value for element selection on {name}");
        }

        return collection.Type switch
        {
            MapType map => new ComputedTerm(
                "element", map.Value, [collection, terms.Bind(element.Key, map.Key, $"key({name})")], values => map.TryGetValue(values[0], values[1], out var value) ? value.ToArray() : null),
            SetType set => new ComputedTerm(
                "element", set.Element, [collection, terms.Bind(element.Key, set.Element, $"value({name})")], values => CollectionSlices.Contains(set, values[0], values[1]) ? values[1] : null),
            _ => throw new CqlInvalidException($"Invalid element selection: {name} is of type {collection.Type.CqlName} is not a map or a set"),
        };
    }

    private ComputedTerm BindSlice(BoundTerm collection, SliceTerm slice)
    {
        var key = collection.Type switch
        {
            MapType map => map.Key,
            SetType set => set.Element,
            _ => throw new CqlInvalidException($"Slice selection is only allowed on sets and maps, but {TermText.Of(slice.Of)} is of type {collection.Type.CqlName}"),
        };
        BoundTerm End(Term? end) => end is null ? new ConstantTerm(key, null) : terms.Bind(end, key, $"{(collection.Type is MapType ? "key" : "value")}({TermText.Of(slice.Of)})");
        return new ComputedTerm("slice", collection.Type, [collection, End(slice.From), End(slice.To)],
            values => values[0] is { } all ? CollectionSlices.Slice((CollectionType)collection.Type, all, values[1], values[2]) : null,
            takesNull: true);
    }

    private static ComputedTerm BindField(BoundTerm value, string field)
    {
        if (value.Type is not UserType type)
        {
            throw new CqlInvalidException($"Invalid field selection: {field} of a value of type {value.Type.CqlName}, which is not a user type");
        }

        var place = type.IndexOf(field) is var at and >= 0
            ? at
            : throw CqlInvalidException.UnknownName($"{type.Name} has no field {field}");
        return new ComputedTerm("field", type.FieldTypes[place].AsFrozen(), [value], values => FieldsReader.TryGet(values[0], place, out var found) ? found.ToArray() : null);
    }
}
