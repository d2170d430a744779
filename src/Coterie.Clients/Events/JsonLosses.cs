using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Clients.Events;

/// <summary>Finds what System.Text.Json leaves out without an error.</summary>
internal static class JsonLosses
{
    /// <summary>Describes a part of the value that its JSON would not hold; null if none is found.</summary>
    public static string? InWriting(object? value, JsonTypeInfo declared)
    {
        foreach (var (part, info) in ObjectsIn(value, declared))
        {
            if (part.GetType() != (Nullable.GetUnderlyingType(info.Type) ?? info.Type))
            {
                return $"{info.Type.Name} needs the attribute [JsonDerivedType(typeof({part.GetType().Name}), \"name\")]";
            }

            if (part is ITuple && !PartsOf(part, info).Any())
            {
                return "a tuple has fields, which need the option IncludeFields";
            }
        }

        return null;
    }

    /// <summary>Describes a public field that is not written, and so has another value after reading; null if none is found.</summary>
    public static string? InFields(object? value, object? read, JsonTypeInfo declared) =>
        UnwrittenFields(value, declared).Zip(UnwrittenFields(read, declared))
            .Where(static pair => !AreEqual(pair.First.Value, pair.Second.Value))
            .Select(static pair => $"the field {pair.First.Name} needs to be a property, or to have JsonInclude or JsonIgnore")
            .FirstOrDefault();

    /// <summary>Returns the path of a stored value that is missing or empty after it was read and written again; null if none is.</summary>
    public static string? InReading(JsonNode? stored, JsonNode? again) => (stored, again) switch
    {
        (JsonObject members, JsonObject others) => members.Select(one => InReading(one.Value, others[one.Key])).Max(),
        (JsonArray items, JsonArray { Count: > 0 } others) => items.Zip(others, InReading).Max(),
        _ => IsEmpty(again) && !IsEmpty(stored) ? stored!.GetPath() : null,
    };

    private static bool AreEqual(object? one, object? other) => Equals(one, other)
        || (one is IEnumerable items && other is IEnumerable others && items.Cast<object?>().SequenceEqual(others.Cast<object?>()));

    private static bool IsEmpty(JsonNode? node) => node?.ToJsonString() is null or "0" or "false" or "\"\"" or "[]" or "{}";

    private static JsonTypeInfo? InfoOf(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var info) ? info : null;

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A field whose metadata was trimmed is only not checked")]
    private static IEnumerable<(string Name, object? Value)> UnwrittenFields(object? value, JsonTypeInfo declared)
    {
        foreach (var (part, info) in ObjectsIn(value, declared))
        {
            foreach (var field in part.GetType().GetFields(BindingFlags.Public | BindingFlags.Instance))
            {
                if (!info.Options.IncludeFields && !field.IsDefined(typeof(JsonIncludeAttribute))
                    && !field.IsDefined(typeof(JsonIgnoreAttribute)))
                {
                    yield return ($"{part.GetType().Name}.{field.Name}", field.GetValue(part));
                }
            }
        }
    }

    /// <summary>Returns each part of a value that is written as a JSON object, with the contract by which it is written.</summary>
    private static IEnumerable<(object Part, JsonTypeInfo Info)> ObjectsIn(object? value, JsonTypeInfo declared)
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
            if (info.PolymorphismOptions?.DerivedTypes.Any(one => one.DerivedType == type && one.TypeDiscriminator is not null) == true)
            {
                info = InfoOf(type, info.Options) ?? info;
            }

            if (info.Kind == JsonTypeInfoKind.Object)
            {
                yield return (part, info);
            }

            foreach (var inner in PartsOf(part, info))
            {
                left.Push(inner);
            }
        }
    }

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
