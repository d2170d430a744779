using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Clients.Events;

/// <summary>Finds what System.Text.Json leaves out without an error.</summary>
internal static class JsonLosses
{
    /// <summary>Describes a part of the value that its JSON would not hold; null if none is found.</summary>
    public static string? InWriting(object? value, JsonTypeInfo declared)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var left = new Stack<(object? Value, JsonTypeInfo? Declared)>([(value, declared)]);
        while (left.TryPop(out var next))
        {
            if (next is not ({ } part, { Kind: not JsonTypeInfoKind.None } info) || !seen.Add(part))
            {
                continue;
            }

            var type = part.GetType();
            if (info.Kind == JsonTypeInfoKind.Object && type != (Nullable.GetUnderlyingType(info.Type) ?? info.Type))
            {
                if (info.PolymorphismOptions?.DerivedTypes.Any(one => one.DerivedType == type && one.TypeDiscriminator is not null) != true)
                {
                    return $"{info.Type.Name} needs the attribute [JsonDerivedType(typeof({type.Name}), \"name\")]";
                }

                info = InfoOf(type, info.Options) ?? info;
            }

            var parts = PartsOf(part, info).ToList();
            if (part is ITuple && parts.Count == 0)
            {
                return "a tuple has fields, which need the option IncludeFields";
            }

            parts.ForEach(left.Push);
        }

        return null;
    }

    /// <summary>Returns the path of a stored value that is missing or empty after it was read and written again; null if none is.</summary>
    public static string? InReading(JsonNode? stored, JsonNode? again) => (stored, again) switch
    {
        (JsonObject members, JsonObject others) => members.Select(one => InReading(one.Value, others[one.Key])).Max(),
        (JsonArray items, JsonArray { Count: > 0 } others) => items.Zip(others, InReading).Max(),
        _ => IsEmpty(again) && !IsEmpty(stored) ? stored!.GetPath() : null,
    };

    private static bool IsEmpty(JsonNode? node) => node?.ToJsonString() is null or "0" or "false" or "\"\"" or "[]" or "{}";

    private static JsonTypeInfo? InfoOf(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var info) ? info : null;

    private static IEnumerable<(object? Value, JsonTypeInfo? Declared)> PartsOf(object value, JsonTypeInfo info)
    {
        if (info.Kind == JsonTypeInfoKind.Object)
        {
            return
                from property in info.Properties
                where property is { Get: not null, CustomConverter: null }
                select (property.Get!(value), InfoOf(property.PropertyType, info.Options));
        }

        var elements = info.Kind == JsonTypeInfoKind.Dictionary ? (value as IDictionary)?.Values : value as IEnumerable;
        var each = info.ElementType is { } type ? InfoOf(type, info.Options) : null;
        return elements is not null && each is { Kind: not JsonTypeInfoKind.None }
            ? elements.Cast<object?>().Select(element => (element, (JsonTypeInfo?)each))
            : [];
    }
}
