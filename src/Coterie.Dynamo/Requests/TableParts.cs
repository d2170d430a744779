using System.Collections.Immutable;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Parses the parts that CreateTable and UpdateTable share: keys, indexes and the table class.</summary>
internal sealed class TableParts
{
    private const int ProjectedOfIndexMax = 20;

    private readonly Dictionary<string, ItemKind> _defined = [];

    /// <param name="definitions">The request's <c>AttributeDefinitions</c>.</param>
    public TableParts(Fields? definitions)
    {
        foreach (var definition in definitions?.Elements() ?? [])
        {
            var name = NameIn(definition);
            if (!_defined.TryAdd(name, ItemKinds.Parse(definition.Required("AttributeType").AsChoice("S", "N", "B"))!.Value))
            {
                throw ItemParser.Invalid($"Duplicate AttributeName in AttributeDefinitions: {Quoted.Of(name)}");
            }
        }
    }

    public IReadOnlyDictionary<string, ItemKind> Defined => _defined;

    /// <summary>Returns the requested table class, or null if the request gives none.</summary>
    public static TableClass? ClassOf(Fields request) => request.Choice("TableClass", "STANDARD", "STANDARD_INFREQUENT_ACCESS") switch
    {
        null => null,
        "STANDARD" => TableClass.Standard,
        _ => TableClass.InfrequentAccess,
    };

    public static string IndexNameIn(Fields owner) => DynamoScope.CheckName(owner.Required("IndexName").AsString());

    /// <summary>Validates the constraints that apply to a table's indexes as a whole.</summary>
    public static void CheckIndexes(ImmutableArray<ItemIndex> indexes, TableMode mode)
    {
        if (mode != TableMode.Global && indexes.Any(static index => index.IsGlobal))
        {
            throw DynamoException.NotSupported("GlobalSecondaryIndexes on a leaderless table", "use a global table, or a local index");
        }

        var problem = indexes.CountBy(static index => index.Name).FirstOrDefault(static name => name.Value > 1).Key is { } twice ? $"Duplicate index name: {twice}"
            : indexes.Sum(static index => index.Projected?.Length ?? 0) > Limits.ItemProjectedMax ? $"Number of projected attributes in all indexes exceeds limit of {Limits.ItemProjectedMax}"
            : null;
        if (problem is not null)
        {
            throw ItemParser.Invalid(problem);
        }
    }

    public ItemKeySchema Key(Fields owner)
    {
        var parts = owner.Required("KeySchema").Elements(1, 2).Select((element, place) =>
        {
            var (name, expected) = (NameIn(element), place == 0 ? "HASH" : "RANGE");
            return element.Required("KeyType").AsChoice("HASH", "RANGE") != expected ? throw DynamoException.Validation($"Invalid KeySchema: element {place + 1} is not a {expected} key type")
                : _defined.TryGetValue(name, out var kind) ? new KeyAttribute(name, kind)
                : throw ItemParser.Invalid($"Some index key attributes are not defined in AttributeDefinitions: {Quoted.Of(name)}");
        }).ToList();
        return parts is [var hash, var range] && hash.Name == range.Name
            ? throw DynamoException.Validation("Both the Hash Key and the Range Key element in the KeySchema have the same name")
            : new ItemKeySchema(parts[0], parts.ElementAtOrDefault(1));
    }

    public ItemIndex Index(Fields given, bool isGlobal, bool isProvisioned)
    {
        var name = IndexNameIn(given);
        if (isGlobal && given.Required("KeySchema").Elements().CountBy(static element => element.Required("KeyType").AsChoice("HASH", "RANGE")).Any(static type => type.Value > 1))
        {
            throw DynamoException.NotSupported($"several HASH or RANGE attributes in the key of index {name}", "join their values into one attribute");
        }

        return new ItemIndex(name, isGlobal, Key(given), Projected(given.Required("Projection"))) { Throughput = isGlobal ? Throughputs.Of(given, $"index {name}", isProvisioned) : default };
    }

    private static ImmutableArray<string>? Projected(Fields projection)
    {
        var type = projection.Required("ProjectionType").AsChoice("ALL", "KEYS_ONLY", "INCLUDE");
        ImmutableArray<string> names = [.. projection["NonKeyAttributes"]?.Elements(1, ProjectedOfIndexMax).Select(static name => name.AsString(1, DynamoLimits.NameLengthMax)) ?? []];
        return (type == "INCLUDE") == names.IsEmpty ? throw ItemParser.Invalid("NonKeyAttributes must be specified if ProjectionType is INCLUDE, and only then")
            : names.Distinct().Count() < names.Length ? throw ItemParser.Invalid("Duplicate element in NonKeyAttributes")
            : type == "ALL" ? null : names;
    }

    private static string NameIn(Fields owner)
    {
        var given = owner.Required("AttributeName");
        return System.Text.Encoding.UTF8.GetByteCount(given.AsString()) is > 0 and <= DynamoLimits.NameLengthMax
            ? given.AsString()
            : throw given.Violated($"have 1 to {DynamoLimits.NameLengthMax} bytes");
    }
}
