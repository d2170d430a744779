using System.Text.Json;

namespace Coterie.Cql.Json;

/// <summary>Converts the keys of a JSON object to names of columns or fields.</summary>
internal static class JsonNames
{
    /// <summary>
    /// Returns each property of the object with the column or field name that its key stands for. As in Cassandra, a key is lower-cased
    /// unless it has its own quotes. But the shell's <c>--json</c> prints names without such quotes. So a key that is itself a name stays
    /// unchanged if Cassandra's rule would give an unknown name, or that of another key.
    /// </summary>
    /// <param name="isName">Whether a column or field has exactly this name. Null to apply only Cassandra's rule.</param>
    public static IEnumerable<(string Name, JsonProperty Property)> Of(JsonElement json, Func<string, bool>? isName)
    {
        HashSet<string>? keys = null;
        foreach (var property in json.EnumerateObject())
        {
            var key = property.Name;
            var name = key is ['"', .. var quoted, '"'] ? quoted : key.ToLowerInvariant();
            var isExact = name != key && isName is not null && isName(key)
                && (!isName(name) || (keys ??= [.. json.EnumerateObject().Select(static other => other.Name)]).Contains(name));
            yield return (isExact ? key : name, property);
        }
    }
}
