using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds TagResource, UntagResource and ListTagsOfResource.</summary>
internal static class TagBinder
{
    /// <summary>The tag that selects the <see cref="TableMode"/> when a table is created.</summary>
    private const string ModeTag = "coterie:consistency";
    private const int KeyLengthMax = 128;
    private const int ValueLengthMax = 256;

    public static AlterTablePlan Tag(Fields request, DynamoScope scope)
    {
        var table = Resource(request, scope);
        var tags = With(table.Definition.Tags, request.Required("Tags").Elements(1));
        return (ModeIn(tags) ?? table.Mode) == table.Mode
            ? new AlterTablePlan(table, table.Definition with { Tags = tags }, [])
            : throw DynamoException.NotSupported($"changing {ModeTag}", "create another table with that tag, and copy the items");
    }

    public static AlterTablePlan Untag(Fields request, DynamoScope scope)
    {
        var table = Resource(request, scope);
        var keys = request.Required("TagKeys").Elements(1).Select(static key => key.AsString(1, KeyLengthMax));
        return new AlterTablePlan(table, table.Definition with { Tags = table.Definition.Tags.RemoveRange(keys) }, []);
    }

    public static AnsweredPlan List(Fields request, DynamoScope scope)
    {
        var tags = Resource(request, scope).Definition.Tags.Remove(TableRestore.Tag)
            .Select(static tag => new JsonObject { ["Key"] = tag.Key, ["Value"] = tag.Value });
        return new(new() { ["Tags"] = new JsonArray([.. tags]) });
    }

    public static ImmutableSortedDictionary<string, string> With(ImmutableSortedDictionary<string, string> tags, IReadOnlyList<Fields> given)
    {
        var added = given.Select(static tag => KeyValuePair.Create(Text(tag.Required("Key"), 1, KeyLengthMax), Text(tag.Required("Value"), 0, ValueLengthMax))).ToList();
        return added.DistinctBy(static tag => tag.Key).Count() < added.Count ? throw ItemParser.Invalid("Duplicate tag keys")
            : added.Exists(static tag => tag.Key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase)) ? throw ItemParser.Invalid("Tag keys that begin with aws: are reserved")
            : tags.SetItems(added) is { Count: <= Limits.ItemTagsMax } all ? all
            : throw ItemParser.Invalid($"A table can have at most {Limits.ItemTagsMax} tags");
    }

    /// <summary>Returns the table mode that the tags select, or null if they select none.</summary>
    public static TableMode? ModeIn(ImmutableSortedDictionary<string, string> tags) => tags.GetValueOrDefault(ModeTag) switch
    {
        null => null,
        "global" => TableMode.Global,
        "eventual" => TableMode.Eventual,
        "agreed" => TableMode.Agreed,
        "regional" => TableMode.Regional,
        var other => throw ItemParser.Invalid($"The tag {ModeTag} is '{Quoted.Of(other)}'; it can be global, eventual, agreed or regional"),
    };

    private static DynamoTable Resource(Fields request, DynamoScope scope)
    {
        var arn = request.Required("ResourceArn").AsString();
        return DynamoScope.NameInArn(arn) is { } name && !name.Contains('/', StringComparison.Ordinal) ? scope.Table(name, DynamoException.NotFound)
            : throw ItemParser.Invalid(arn.StartsWith("arn:", StringComparison.Ordinal)
                ? $"Invalid resource arn provided, only a table is accepted. Provided resource arn: {Violations.Bounded(arn)}"
                : $"ARNs must start with 'arn:': {Quoted.Of(arn)}");
    }

    private static string Text(Fields given, int lengthMin, int lengthMax) =>
        given.AsString(lengthMin, lengthMax) is var text && text.EnumerateRunes().All(static letter =>
            Rune.IsLetter(letter) || Rune.IsNumber(letter) || Rune.IsSeparator(letter)
            || (letter.IsAscii && "_.:/=+-@".Contains((char)letter.Value)))
            ? text
            : throw given.Violated("have only letters, digits, spaces and _.:/=+-@");
}
