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
            if (!_defined.TryAdd(name, ItemKinds.Parse(definition.Required("AttributeType").AsChoice("B", "N", "S"))!.Value))
            {
                throw ItemParser.Invalid($"Duplicate AttributeName in AttributeDefinitions: {Quoted.Of(name)}");
            }
        }
    }

    public IReadOnlyDictionary<string, ItemKind> Defined => _defined;

    /// <summary>Returns the requested table class, or null if the request gives none.</summary>
    public static TableClass? ClassOf(Fields request) => request["TableClass"]?.AsString() switch
    {
        null => null,
        "STANDARD" => TableClass.Standard,
        "STANDARD_INFREQUENT_ACCESS" => TableClass.InfrequentAccess,
        _ => throw DynamoException.Validation("Invalid table-class parameter provided. Please try again with a valid table-class value: [STANDARD, STANDARD_INFREQUENT_ACCESS]."),
    };

    public static string IndexNameIn(Fields owner) => DynamoScope.CheckName(owner.Required("IndexName"));

    /// <summary>Validates the constraints that apply to a table's indexes as a whole.</summary>
    public static void CheckIndexes(ImmutableArray<ItemIndex> indexes, TableMode mode)
    {
        if (mode == TableMode.Regional && !indexes.IsEmpty)
        {
            throw DynamoException.NotSupported("An index on a regional table", "an index needs one order of writes, as in a global table");
        }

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

    /// <param name="isGlobal">Whether the owner is a global index, whose key can have several hash and range attributes.</param>
    public ItemKeySchema Key(Fields owner, bool isGlobal = false)
    {
        var elements = owner.Required("KeySchema").Elements(1, isGlobal ? 2 * ItemKeySchema.AttributesMax : 2)
            .Select(static element => (Name: NameIn(element), IsHash: element.Required("KeyType").AsChoice("HASH", "RANGE") == "HASH")).ToList();
        var hashes = elements.TakeWhile(static element => element.IsHash).Count();
        var problem = elements.Count > _defined.Count && !owner.Has("IndexName") ? DynamoException.Validation("Invalid KeySchema: Some index key attribute have no definition")
            : hashes == 0 ? DynamoException.Validation("Invalid KeySchema: The first KeySchemaElement is not a HASH key type")
            : hashes > 1 && !isGlobal ? DynamoException.Validation("Invalid KeySchema: The second KeySchemaElement is not a RANGE key type")
            : elements.DistinctBy(static element => element.Name).Count() < elements.Count ? SameName(isPair: (hashes, elements.Count) == (1, 2))
            : elements.Skip(hashes).Any(static element => element.IsHash) ? ItemParser.Invalid("All HASH key attributes must precede RANGE key attributes in the KeySchema")
            : hashes > ItemKeySchema.AttributesMax ? TooMany("HASH")
            : elements.Count - hashes > ItemKeySchema.AttributesMax ? TooMany("RANGE")
            : null;
        ImmutableArray<KeyAttribute> all = problem is null ? [.. elements.Select(element => AttributeOf(element.Name))] : throw problem;
        return new ItemKeySchema(all[..hashes], all[hashes..]);

        static DynamoException SameName(bool isPair) => DynamoException.Validation(isPair
            ? "Both the Hash Key and the Range Key element in the KeySchema have the same name"
            : "The KeySchema contains multiple key attributes with the same name");

        static DynamoException TooMany(string type) => ItemParser.Invalid($"The KeySchema exceeds the maximum allowed number of {type} key attributes");
    }

    public ItemIndex Index(Fields given, bool isGlobal, bool isProvisioned)
    {
        var name = IndexNameIn(given);
        return new ItemIndex(name, isGlobal, Key(given, isGlobal), Projected(given.Required("Projection")))
        {
            Throughput = isGlobal ? Throughputs.Of(given, name, isProvisioned) : default,
        };
    }

    private KeyAttribute AttributeOf(string name) => _defined.TryGetValue(name, out var kind)
        ? new KeyAttribute(name, kind)
        : throw ItemParser.Invalid(
            $"Some index key attributes are not defined in AttributeDefinitions. Keys: [{Quoted.Of(name)}], AttributeDefinitions: [{Violations.Bounded(string.Join(", ", _defined.Keys))}]");

    private static ImmutableArray<string>? Projected(Fields projection)
    {
        var type = projection.Choice("ProjectionType", "ALL", "INCLUDE", "KEYS_ONLY") ?? throw ItemParser.Invalid("Unknown ProjectionType: null");
        ImmutableArray<string> names = [.. projection["NonKeyAttributes"]?.Elements(1, ProjectedOfIndexMax).Select(static name => name.AsString(1, DynamoLimits.NameLengthMax)) ?? []];
        return (type == "INCLUDE") == names.IsEmpty ? throw ItemParser.Invalid($"ProjectionType is {type}, but NonKeyAttributes is {(names.IsEmpty ? "not " : "")}specified")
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
