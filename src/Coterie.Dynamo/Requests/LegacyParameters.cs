using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Converts legacy (pre-2014) parameters to the same trees as expressions. Their attribute names are never paths.</summary>
internal static class LegacyParameters
{
    /// <summary>Converts <c>KeyConditions</c>. Returns null if it is empty.</summary>
    public static Condition? Key(Fields given) =>
        given.Members().Exists(static member => member.Value["ComparisonOperator"]?.AsString() is "NE" or "IN" or "NULL" or "NOT_NULL" or "CONTAINS" or "NOT_CONTAINS")
            ? throw DynamoException.Validation("Attempted conditional constraint is not an indexable operation")
            : Filter(given, isAny: false);

    /// <summary>Converts <c>QueryFilter</c> or <c>ScanFilter</c>. Returns null if it is empty.</summary>
    public static Condition? Filter(Fields given, bool isAny) => Join([.. given.Members().Select(static member => Compared(PathOf(member.Name), member.Value))], isAny);

    /// <summary>Converts <c>Expected</c>. Returns null if it is empty.</summary>
    public static Condition? Expected(Fields given, bool isAny) => Join([.. given.Members().Select(static member => Expected(PathOf(member.Name), member.Value))], isAny);

    /// <summary>Converts <c>AttributeUpdates</c>.</summary>
    public static Update Updates(Fields given) => new([.. given.Members().Select(static member => Action(PathOf(member.Name), member.Value))]);

    /// <summary>Converts <c>AttributesToGet</c>.</summary>
    public static PathTree Projection(Fields given)
    {
        var names = given.Elements(1).Select(static name => name.AsString()).ToList();
        return names.CountBy(static name => name).FirstOrDefault(static name => name.Value > 1).Key is { } twice
            ? throw ItemParser.Invalid($"Duplicate value in attribute name: {Quoted.Of(twice)}")
            : PathTree.Of(names.Select(PathOf), "AttributesToGet");
    }

    private static AttributePath PathOf(string name) => new(ItemParser.Name(name));

    /// <summary>Joins conditions into a balanced tree, so that very many conditions do not make it deep.</summary>
    private static Condition? Join(ReadOnlySpan<Condition> all, bool isAny)
    {
        if (all.Length <= 1)
        {
            return all.IsEmpty ? null : all[0];
        }

        var (left, right) = (Join(all[..(all.Length / 2)], isAny)!, Join(all[(all.Length / 2)..], isAny)!);
        return isAny ? new Or(left, right) : new And(left, right);
    }

    private static Condition Expected(AttributePath path, Fields given)
    {
        var (value, exists) = (given["Value"], given["Exists"]?.AsBoolean());
        if (given.Has("ComparisonOperator") || given.Has("AttributeValueList"))
        {
            return exists is not null || (value is not null && given.Has("AttributeValueList"))
                ? throw Invalid($"{(exists is null ? "Value and AttributeValueList" : "Exists and ComparisonOperator")} cannot be used together")
                : Compared(path, given, value);
        }

        return (exists ?? true, value) switch
        {
            (true, { } expected) => Of(Comparator.Equal, path, [new Constant(ItemParser.Value(expected))]),
            (false, null) => new Not(Of(Comparator.Exists, path, [])),
            (false, _) => throw Invalid("Value cannot be used when Exists is false"),
            _ => throw Invalid($"Value must be provided when Exists is {(exists is null ? "null" : "true")}"),
        };

        DynamoException Invalid(string reason) => ItemParser.Invalid($"{reason} for Attribute: {Quoted.Of(path.Attribute)}");
    }

    /// <param name="value">A single value to use in place of <c>AttributeValueList</c>.</param>
    private static Condition Compared(AttributePath path, Fields given, Fields? value = null)
    {
        var name = given.Required("ComparisonOperator").AsChoice("EQ", "NE", "LT", "LE", "GT", "GE", "BETWEEN", "IN", "BEGINS_WITH", "CONTAINS", "NOT_CONTAINS", "NULL", "NOT_NULL");
        var listed = value is { } one ? [one] : given["AttributeValueList"]?.Elements() ?? [];
        ImmutableArray<Operand> values = [.. listed.Select(static element => new Constant(ItemParser.Value(element)))];
        var kinds = values.Select(static constant => ((Constant)constant).Value.Kind).Distinct().ToList();
        if (name is not ("EQ" or "NE" or "NULL" or "NOT_NULL") && (kinds is not ([] or [{ IsScalar: true }]) || (name, kinds) is ("BEGINS_WITH", [ItemKind.N])))
        {
            throw ItemParser.Invalid(kinds is [var kind]
                ? $"ComparisonOperator {name} is not valid for {kind} AttributeValue type"
                : "AttributeValues inside AttributeValueList must be of same type");
        }

        return (name, values.Length) switch
        {
            ("EQ", 1) => Of(Comparator.Equal, path, values),
            ("NE", 1) => Of(Comparator.Unequal, path, values),
            ("LT", 1) => Of(Comparator.Less, path, values),
            ("LE", 1) => Of(Comparator.AtMost, path, values),
            ("GT", 1) => Of(Comparator.Greater, path, values),
            ("GE", 1) => Of(Comparator.AtLeast, path, values),
            ("BETWEEN", 2) => Of(Comparator.Between, path, values),
            ("IN", > 0) => Of(Comparator.In, path, values),
            ("BEGINS_WITH", 1) => Of(Comparator.BeginsWith, path, values),
            ("CONTAINS", 1) => Of(Comparator.Contains, path, values),
            ("NOT_CONTAINS", 1) => new And(Of(Comparator.Exists, path, []), new Not(Of(Comparator.Contains, path, values))),
            ("NULL", 0) => new Not(Of(Comparator.Exists, path, [])),
            ("NOT_NULL", 0) => Of(Comparator.Exists, path, []),
            _ => throw ItemParser.Invalid($"Invalid number of argument(s) for the {name} ComparisonOperator"),
        };
    }

    private static Comparison Of(Comparator comparator, AttributePath path, ImmutableArray<Operand> values) => Comparison.Of(comparator, path, values, ItemParser.Invalid);

    private static UpdateAction Action(AttributePath path, Fields given)
    {
        var action = given.Choice("Action", "PUT", "ADD", "DELETE") ?? "PUT";
        var value = given["Value"] is { } json ? new Constant(ItemParser.Value(json)) : null;
        var verb = (action, value?.Value.Kind) switch
        {
            ("DELETE", null) => UpdateVerb.Remove,
            (_, null) => throw ItemParser.Invalid("Only DELETE action is allowed when no attribute value is specified"),
            ("PUT", _) => UpdateVerb.Set,
            ("ADD", ItemKind.N or ItemKind.L or { IsSet: true }) => UpdateVerb.Add,
            ("DELETE", { IsSet: true }) => UpdateVerb.Delete,
            var (_, kind) => throw ItemParser.Invalid($"{action} action{(action == "DELETE" ? " with value" : "")} is not supported for the type {kind}"),
        };
        return new UpdateAction(verb, path, value) { IsLegacy = true };
    }
}
