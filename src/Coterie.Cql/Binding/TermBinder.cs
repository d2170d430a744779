using System.Collections.Immutable;
using Coterie.Cql.Binding.Functions;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds the terms of a selection that refer to row data.</summary>
internal interface ISelection
{
    BoundTerm BindColumn(string name);

    /// <summary><c>count(*)</c></summary>
    BoundTerm BindCount();

    /// <summary>Binds an aggregate, or a function of a column itself (writetime, ttl, token). Null for any other function.</summary>
    BoundTerm? TryBindFunction(FunctionTerm function);
}

/// <summary>Binds terms: constants are encoded at once, and bind markers get a name and a type.</summary>
internal sealed class TermBinder(MarkerList markers, IdSource ids, TypeBinder types, TableSchema? table)
{
    private ExpressionBinder? _expressions;

    public TypeBinder Types { get; } = types;

    /// <summary>The statement's table; null for the timestamp of a batch.</summary>
    public TableSchema? Table { get; } = table;

    /// <summary>Resolves columns while the selection of a SELECT is bound; null in other clauses.</summary>
    public ISelection? Selection { get; init; }

    private ExpressionBinder Expressions => _expressions ??= new ExpressionBinder(this, ids);

    /// <summary>Binds a term with its inferred type. Null if the type depends on context, as for constants and bind markers.</summary>
    public BoundTerm? TryInfer(Term term) => Expressions.TryBind(term);

    /// <summary>Binds a term with its inferred type. A constant gets its default type.</summary>
    public BoundTerm InferOrPrefer(Term term, string name) => TryInfer(term) ?? (Fits.Preferred(term) is { } type ? Bind(term, type, name) : Infer(term));

    public BoundTerm Infer(Term term) => TryInfer(term) ?? throw new CqlInvalidException($"Cannot infer type for term {TermText.Of(term)} in selection clause (try using a cast to force a type)");

    /// <summary>The name that drivers see for a bind marker used as a function argument.</summary>
    public string NameOfArgument(string function, int place) => Selection is null ? $"arg{place}(system.{function})" : "[selection]";

    public BoundTerm BindHint(TypeHintTerm hint)
    {
        var type = Types.Bind(hint.Type);
        return Bind(hint.Term, type, Selection is null ? $"({type.CqlName})" : "[selection]");
    }

    /// <param name="name">The receiver's name, used in error messages and for unnamed bind markers.</param>
    public BoundTerm Bind(Term term, CqlType type, string name) => term switch
    {
        NullTerm => new ConstantTerm(type, null),
        MarkerTerm marker => markers.Bind(marker, type, name),
        LiteralTerm literal => new ConstantTerm(type, Literals.Encode(literal, type, name)),
        FunctionTerm function when JsonFunctions.IsFromJson(function) => JsonFunctions.BindFromJson(function, type, this),
        TypeHintTerm hint => Assignable(Bind(hint.Term, Types.Bind(hint.Type), name), type, hint, name),
        ListTerm list => type switch
        {
            ListType of => Collection(type, [.. list.Items.Select(i => Bind(i, of.Element, $"value({name})"))]),
            VectorType vector => BindVector(list, vector, name),
            _ => throw Invalid("list", type, name),
        },
        SetTerm set => BindSet(set, type, name),
        MapTerm map => type is MapType of
            ? Collection(type, [.. map.Entries.SelectMany(e => Pair(e, of, name))])
            : throw Invalid("map", type, name),
        TupleTerm tuple when type is TupleType of => BindTuple(tuple, of, name),
        TupleTerm { Items: [var only] } => Bind(only, type, name),
        TupleTerm when Selection is null => throw Invalid("tuple", type, name),
        FieldsTerm fields => type is UserType of ? BindFields(fields, of, name) : throw Invalid("user type", type, name),
        _ => Assignable(Expressions.TryBind(term, type) ?? throw new CqlInvalidException($"Ambiguous term {TermText.Of(term)}: use type casts to disambiguate"), type, term, name),
    };

    /// <summary>Binds a tuple literal. Trailing fields may be left out.</summary>
    private BoundTerm BindTuple(TupleTerm tuple, TupleType type, string name) => tuple.Items.Length <= type.FieldTypes.Length
        ? Folded(new FieldsConstructor(type, [.. type.FieldTypes.Select((field, i) => i < tuple.Items.Length ? Bind(tuple.Items[i], field, $"{name}[{i}]") : new ConstantTerm(field, null))]))
        : throw new CqlInvalidException($"Invalid tuple literal for \"{name}\": too many elements. Type {type.CqlName} expects {type.FieldTypes.Length} but got {tuple.Items.Length}");

    private BoundTerm BindFields(FieldsTerm term, UserType type, string name)
    {
        var fields = type.Fields.Select(static field => (BoundTerm)new ConstantTerm(field.Type, null)).ToArray();
        foreach (var (field, value) in term.Fields)
        {
            var at = type.IndexOf(field);
            if (at < 0)
            {
                throw CqlInvalidException.UnknownName($"Unknown field '{field}' in value of user defined type {type.Name}");
            }

            fields[at] = Bind(value, type.FieldTypes[at], $"{name}.{field}");
        }

        return Folded(new FieldsConstructor(type, [.. fields]));
    }

    /// <summary>Returns the cell key of a field of a non-frozen user-defined type, as a constant.</summary>
    public static ConstantTerm BindField(ColumnSchema column, UserType type, FieldName field) => type.IndexOf(field.Name) is var place && place >= 0
        ? new ConstantTerm(NativeType.SmallInt, CollectionBytes.KeyOfField(place))
        : throw new CqlInvalidException($"UDT column {column.Name} does not have a field named {field.Name}");

    private BoundTerm BindVector(ListTerm list, VectorType type, string name) => list.Items.Length == type.Dimensions
        ? Folded(new VectorConstructor(type, [.. list.Items.Select(item => Bind(item, type.Element, $"value({name})"))]))
        : throw new CqlInvalidException($"Invalid vector literal for \"{name}\" of type {type.CqlName}; expected {type.Dimensions} elements, but given {list.Items.Length}");

    private IEnumerable<BoundTerm> Pair((Term Key, Term Value) entry, MapType type, string name)
    {
        yield return Bind(entry.Key, type.Key, $"key({name})");
        yield return Bind(entry.Value, type.Value, $"value({name})");
    }

    private BoundTerm BindSet(SetTerm set, CqlType type, string name) => type switch
    {
        SetType of => Collection(type, [.. set.Items.Select(i => Bind(i, of.Element, $"value({name})"))]),
        MapType when set.Items.IsEmpty => Collection(type, []),
        _ => throw Invalid("set", type, name),
    };

    private static BoundTerm Collection(CqlType type, ImmutableArray<BoundTerm> items) => Folded(new CollectionTerm(type, items));

    /// <summary>Constant folding: a term whose parts are all constants becomes a constant.</summary>
    private static BoundTerm Folded(ConstructedTerm term)
    {
        if (!term.Parts.All(static part => part is ConstantTerm))
        {
            return term;
        }

        term.Evaluate(new TermContext(new BoundValues()), out var bytes);
        return new ConstantTerm(term.Type, bytes.ToArray());
    }

    private static BoundTerm Assignable(BoundTerm term, CqlType type, Term what, string name) => Fits.Of(term.Type, type) switch
    {
        Fit.Exact => term,
        Fit.Possible => new BytesConversion(term, type),
        _ => throw new CqlInvalidException($"Type error: cannot assign {TermText.Of(what)} of type {term.Type.CqlName} to \"{name}\" of type {type.CqlName}"),
    };

    private static CqlInvalidException Invalid(string kind, CqlType type, string name) =>
        new($"Invalid {kind} literal for \"{name}\" of type {type.CqlName}");
}
