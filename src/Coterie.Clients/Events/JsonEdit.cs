using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Clients.Events;

/// <summary>
/// Applies the difference between two versions of an object to its stored JSON. Writing the object instead would replace every stored
/// value that its type does not carry.
/// </summary>
/// <param name="contracts">The contracts of the object and of its parts.</param>
internal sealed class JsonEdit(IReadOnlyCollection<JsonTypeInfo> contracts)
{
    private readonly bool _ignoresCase = contracts.Any(static one => one.Options.PropertyNameCaseInsensitive);

    /// <summary>The members that name an object's type.</summary>
    private readonly HashSet<string> _typeNames =
        [.. contracts.Select(static one => one.PolymorphismOptions?.TypeDiscriminatorPropertyName).OfType<string>()];

    /// <summary>The members that are written, and have no setter.</summary>
    private readonly HashSet<string> _writtenOnly =
    [
        .. from contract in contracts
           from property in contract.Properties
           where property is { Get: not null, Set: null, AssociatedParameter: null }
           select property.Name,
    ];

    /// <summary>Returns the path of a value in which two documents differ; null if they are equal.</summary>
    public static string? FindDifference(JsonNode? one, JsonNode? other) => (one, other) switch
    {
        _ when JsonNode.DeepEquals(one, other) => null,
        (JsonObject members, JsonObject others) =>
            NamesOf(members, others).Select(name => FindDifference(members[name], others[name])).OfType<string>().FirstOrDefault(),
        _ => (one ?? other)!.GetPath(),
    };

    /// <summary>Whether the JSON has each value in which the two versions differ.</summary>
    public static bool IsShownBy(JsonNode? json, JsonNode? before, JsonNode? after) => (json, before, after) switch
    {
        _ when JsonNode.DeepEquals(before, after) => true,
        (JsonObject members, JsonObject old, JsonObject changed) =>
            NamesOf(old, changed).All(name => IsShownBy(members[name], old[name], changed[name])),
        (JsonArray items, JsonArray old, JsonArray changed) when items.Count == changed.Count && old.Count == changed.Count =>
            items.Zip(old, changed).All(static one => IsShownBy(one.First, one.Second, one.Third)),
        _ => JsonNode.DeepEquals(json, after),
    };

    /// <summary>Returns the path of a stored value that is lost when it is read and written again; null if there is none.</summary>
    /// <param name="countsUnknown">Whether members count that the type does not write at all.</param>
    public string? FindUnread(JsonNode? stored, JsonNode? again, bool countsUnknown) => (stored, again) switch
    {
        (JsonObject members, JsonObject others) => (
            from member in members
            let name = NameIn(others, member.Key, members)
            let isUnread = _writtenOnly.Contains(name) || (countsUnknown && !others.ContainsKey(name))
            select isUnread && !IsEmpty(member.Value) && !JsonNode.DeepEquals(member.Value, others[name])
                ? member.Value!.GetPath()
                : FindUnread(member.Value, others[name], countsUnknown)).Max(),
        (JsonArray items, JsonArray others) => items.Zip(others, (one, other) => FindUnread(one, other, countsUnknown)).Max(),
        _ => null,
    };

    /// <summary>Returns a copy of the stored JSON with the changes from <paramref name="before"/> to <paramref name="after"/>.</summary>
    /// <exception cref="JsonException">It is not clear which items of a list have changed, and some have unknown members.</exception>
    public JsonNode? Apply(JsonNode? stored, JsonNode? before, JsonNode? after) => (stored, before, after) switch
    {
        _ when JsonNode.DeepEquals(before, after) => stored?.DeepClone(),
        (JsonObject members, JsonObject old, JsonObject changed) when _typeNames.All(name => JsonNode.DeepEquals(old[name], changed[name]))
            => ApplyToMembers(members, old, changed),
        (JsonArray items, JsonArray old, JsonArray changed) when items.Count == old.Count => ApplyToItems(items, old, changed),
        _ => after?.DeepClone(),
    };

    private static IEnumerable<string> NamesOf(JsonObject one, JsonObject other) =>
        one.Concat(other).Select(static pair => pair.Key).Distinct();

    private static bool IsEmpty(JsonNode? node) => node?.ToJsonString() is null or "0" or "false" or "\"\"" or "[]" or "{}";

    private static string TextOf(JsonNode? node) => node?.ToJsonString() ?? "null";

    /// <summary>Returns the name that a member of <paramref name="source"/> has in <paramref name="target"/>.</summary>
    private string NameIn(JsonObject target, string name, JsonObject source) => !_ignoresCase || target.ContainsKey(name)
        ? name
        : target.Select(static one => one.Key)
            .FirstOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase) && !source.ContainsKey(key), name);

    private JsonObject ApplyToMembers(JsonObject stored, JsonObject before, JsonObject after)
    {
        var result = stored.DeepClone().AsObject();
        foreach (var name in NamesOf(before, after).Where(name => !JsonNode.DeepEquals(before[name], after[name])))
        {
            var storedName = NameIn(stored, name, before);
            if (after.ContainsKey(name))
            {
                result[storedName] = Apply(stored[storedName], before[name], after[name]);
            }
            else
            {
                result.Remove(storedName);
            }
        }

        return result;
    }

    /// <summary>Items that stay are found by their content. The changed ones are paired in order, if there are as many of each.</summary>
    private JsonArray ApplyToItems(JsonArray stored, JsonArray before, JsonArray after)
    {
        var sources = after.Select((item, at) => at < before.Count && JsonNode.DeepEquals(before[at], item) ? at : (int?)null).ToArray();
        var unused = Enumerable.Range(0, before.Count).Where(at => at >= sources.Length || sources[at] is null)
            .GroupBy(at => TextOf(before[at])).ToDictionary(static same => same.Key, static same => new Queue<int>(same));
        for (var at = 0; at < after.Count; at++)
        {
            sources[at] ??= unused.GetValueOrDefault(TextOf(after[at])) is { Count: > 0 } same ? same.Dequeue() : null;
        }

        var changed = new Queue<int>(unused.Values.SelectMany(static same => same).Order());
        if (before.Count != after.Count)
        {
            if (sources.Contains(null) && changed.Max(at => FindUnread(stored[at], before[at], countsUnknown: true)) is { } path)
            {
                throw new JsonException($"its type does not know {path}, and that item may have been changed or removed. Do one at a time");
            }

            changed.Clear();
        }

        return [.. after.Select((item, at) => (sources[at] ?? (changed.Count > 0 ? changed.Dequeue() : null)) is { } source
            ? Apply(stored[source], before[source], item)
            : item?.DeepClone())];
    }
}
