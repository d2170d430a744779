using System.Text.Json.Nodes;

namespace Coterie.Clients.Events;

/// <summary>
/// Applies the difference between two versions of an object to its stored JSON. Writing the object instead would replace every stored
/// value that its type does not carry.
/// </summary>
/// <param name="ignoresCase">Whether a stored name may differ in case from the one that the type writes.</param>
internal sealed class JsonEdit(bool ignoresCase)
{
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

    /// <summary>Returns the path of a stored value that is empty after it was read and written again; null if there is none.</summary>
    /// <param name="countsUnknown">Whether members count that the type does not write at all.</param>
    public string? FindUnread(JsonNode? stored, JsonNode? again, bool countsUnknown) => (stored, again) switch
    {
        (JsonObject members, JsonObject others) => members
            .Select(one => NameIn(others, one.Key, members) is var name && (countsUnknown || others.ContainsKey(name))
                ? FindUnread(one.Value, others[name], countsUnknown)
                : null)
            .Max(),
        (JsonArray items, JsonArray { Count: > 0 } others) =>
            items.Zip(others, (one, other) => FindUnread(one, other, countsUnknown)).Max(),
        _ => IsEmpty(again) && !IsEmpty(stored) ? stored!.GetPath() : null,
    };

    /// <summary>Returns a copy of the stored JSON with the changes from <paramref name="before"/> to <paramref name="after"/>.</summary>
    public JsonNode? Apply(JsonNode? stored, JsonNode? before, JsonNode? after) => (stored, before, after) switch
    {
        _ when JsonNode.DeepEquals(before, after) => stored?.DeepClone(),
        (JsonObject members, JsonObject old, JsonObject changed) => ApplyToMembers(members, old, changed),
        (JsonArray items, JsonArray old, JsonArray changed) when items.Count == old.Count => ApplyToItems(items, old, changed),
        _ => after?.DeepClone(),
    };

    private static IEnumerable<string> NamesOf(JsonObject one, JsonObject other) =>
        one.Concat(other).Select(static pair => pair.Key).Distinct();

    private static bool IsEmpty(JsonNode? node) => node?.ToJsonString() is null or "0" or "false" or "\"\"" or "[]" or "{}";

    private static string TextOf(JsonNode? node) => node?.ToJsonString() ?? "null";

    /// <summary>Returns the name that a member of <paramref name="source"/> has in <paramref name="target"/>.</summary>
    private string NameIn(JsonObject target, string name, JsonObject source) => !ignoresCase || target.ContainsKey(name)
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

        var changed = new Queue<int>(before.Count == after.Count ? unused.Values.SelectMany(static same => same).Order() : []);
        return [.. after.Select((item, at) => (sources[at] ?? (changed.Count > 0 ? changed.Dequeue() : null)) is { } source
            ? Apply(stored[source], before[source], item)
            : item?.DeepClone())];
    }
}
