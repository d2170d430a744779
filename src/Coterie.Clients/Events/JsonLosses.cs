using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Clients.Events;

/// <summary>Finds the parts of an event that System.Text.Json leaves out without an error.</summary>
internal static class JsonLosses
{
    private static readonly ConcurrentDictionary<(Type, JsonTypeInfoKind), FieldInfo[]> HiddenFields = [];

    /// <summary>Describes a part of the value that is written as its base type; null if there is none.</summary>
    public static string? InTypes(object? value, JsonTypeInfo declared) => (
        from part in PartsOf(value, value, declared)
        let type = part.Value.GetType()
        where part.Info.Kind == JsonTypeInfoKind.Object && type != (Nullable.GetUnderlyingType(part.Info.Type) ?? part.Info.Type)
        select $"{part.Info.Type.Name} needs the attribute [JsonDerivedType(typeof({type.Name}), \"name\")]").FirstOrDefault();

    /// <summary>Describes a field that is not written, and so has another value after reading; null if none is found.</summary>
    public static string? InFields(object? value, object? read, JsonTypeInfo declared) => (
        from part in PartsOf(value, read, declared)
        where part.Value.GetType() == part.Read?.GetType()
        from field in HiddenFields.GetOrAdd((part.Value.GetType(), part.Info.Kind), FindHiddenFields)
        where !(field.IsPublic && part.Info.Options.IncludeFields) && Differ(field.GetValue(part.Value), field.GetValue(part.Read), field)
        select $"{part.Value.GetType().Name}.{Fields.NameOf(field)} is not stored. Make it a public property, or give it JsonInclude or "
            + "JsonIgnore. A tuple needs the option IncludeFields").FirstOrDefault();

    /// <summary>Returns the contracts by which a value and its parts are written, including those of their declared base types.</summary>
    public static HashSet<JsonTypeInfo> ContractsOf(object? value, JsonTypeInfo declared) =>
        [.. PartsOf(value, value, declared).SelectMany(static part => new[] { part.Declared, part.Info })];

    /// <remarks>Two objects in a private field, such as locks, count as equal. A constructor has made them, or one would be null.</remarks>
    private static bool Differ(object? one, object? other, FieldInfo field) => !Equals(one, other) && (one, other) switch
    {
        (null or IComparable, _) or (_, null) => true,
        (IEnumerable items, IEnumerable others) => items.Cast<object?>().Count() != others.Cast<object?>().Count()
            || items.Cast<object?>().Zip(others.Cast<object?>()).Any(pair => Differ(pair.First, pair.Second, field)),
        _ => field.IsPublic,
    };

    /// <summary>Returns the fields without an attribute or a public property. A collection's properties are not written.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member whose metadata was trimmed is only not checked")]
    private static FieldInfo[] FindHiddenFields((Type Type, JsonTypeInfoKind Kind) of) =>
    [
        .. from field in Fields.Of(of.Type)
           let property = field.Name.EndsWith("BackingField", StringComparison.Ordinal)
               ? field.DeclaringType!.GetProperty(Fields.NameOf(field), Fields.Declared)
               : null
           let member = (MemberInfo?)property ?? field
           where (field.IsPublic || !Fields.IsOfFramework(field.DeclaringType!))
               && !(property?.GetMethod?.IsPublic == true && of.Kind == JsonTypeInfoKind.Object)
               && !member.IsDefined(typeof(JsonIncludeAttribute)) && !member.IsDefined(typeof(JsonIgnoreAttribute))
           select field,
    ];

    private static JsonTypeInfo? InfoOf(Type? type, JsonSerializerOptions options) =>
        type is not null && options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var info) ? info : null;

    /// <summary>Returns each object and collection of a value, with its counterpart after reading, and its contract.</summary>
    private static IEnumerable<(object Value, object? Read, JsonTypeInfo Declared, JsonTypeInfo Info)> PartsOf(
        object? value, object? read, JsonTypeInfo declared)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var left = new Stack<(object? Value, object? Read, JsonTypeInfo? Declared)>([(value, read, declared)]);
        while (left.TryPop(out var next))
        {
            if (next is not ({ } part, var other, { Kind: not JsonTypeInfoKind.None } info) || !seen.Add(part))
            {
                continue;
            }

            var type = part.GetType();
            if (info.PolymorphismOptions?.DerivedTypes.Any(one => one.DerivedType == type && one.TypeDiscriminator is not null) == true)
            {
                info = InfoOf(type, info.Options) ?? info;
            }

            yield return (part, other, next.Declared, info);
            foreach (var inner in info.Kind == JsonTypeInfoKind.Object ? PropertiesOf(part, other, info) : ElementsOf(part, other, info))
            {
                left.Push(inner);
            }
        }
    }

    private static IEnumerable<(object?, object?, JsonTypeInfo?)> PropertiesOf(object value, object? read, JsonTypeInfo info) =>
        from property in info.Properties
        where property is { Get: not null, CustomConverter: null }
        select (
            property.Get!(value),
            read?.GetType() == value.GetType() ? property.Get!(read) : null,
            InfoOf(property.PropertyType, info.Options));

    private static IEnumerable<(object?, object?, JsonTypeInfo?)> ElementsOf(object value, object? read, JsonTypeInfo info) =>
        (value, read, InfoOf(info.ElementType, info.Options)) switch
        {
            (_, _, null or { Kind: JsonTypeInfoKind.None }) => [],
            (IDictionary entries, IDictionary others, var each) =>
                entries.Keys.Cast<object>().Select(key => (entries[key], others.Contains(key) ? others[key] : null, (JsonTypeInfo?)each)),
            (IEnumerable items, IEnumerable others, var each) when info.Kind == JsonTypeInfoKind.Enumerable =>
                items.Cast<object?>().Zip(others.Cast<object?>(), (item, other) => (item, other, (JsonTypeInfo?)each)),
            _ => [],
        };
}
