using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Backups;

/// <summary>An index to keep, as listed in an index override of RestoreTableFromBackup.</summary>
/// <param name="Key">The names of the attributes of its partition key, and then of its sort key.</param>
/// <param name="Projected">See <see cref="ItemIndex.Projected"/>.</param>
public sealed record KeptIndex(string Name, IReadOnlyList<string> Key, IReadOnlyList<string>? Projected)
{
    internal static KeptIndex Of(Fields given)
    {
        var name = TableParts.IndexNameIn(given);
        var projection = given.Required("Projection");
        var others = projection["NonKeyAttributes"]?.Elements() ?? [];
        var key = given.Required("KeySchema").Elements(1, 2 * ItemKeySchema.AttributesMax);
        return new KeptIndex(
            name,
            [.. key.Select(static element => element.Required("AttributeName").AsString())],
            projection.Choice("ProjectionType", "ALL", "KEYS_ONLY", "INCLUDE") == "ALL"
                ? null
                : [.. others.Select(static attribute => attribute.AsString())]);
    }

    internal bool Is(ItemIndex index) => index.Name == Name
        && index.Key.Hashes.Concat(index.Key.Ranges).Select(static attribute => attribute.Name).SequenceEqual(Key)
        && (Projected is null ? index.Projected is null : index.Projected?.ToHashSet().SetEquals(Projected) == true);
}
