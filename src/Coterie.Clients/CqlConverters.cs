using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients.Events;
using Coterie.Clients.Mapping;

namespace Coterie.Clients;

/// <summary>Maps the application's own types to columns, for all clients of the process. Add converters before the first request.</summary>
/// <remarks>
/// A converter applies wherever the CQL type fits its stored type, also inside collections and user-defined types. Dates and times keep
/// their own columns: a converter from DateTimeOffset to long does not apply to timestamps. A converter never gets null. A later one for
/// the same type replaces the earlier one.
/// </remarks>
public static class CqlConverters
{
    /// <summary>Stores a type, such as a typed id or a value object, as one that the client knows.</summary>
    /// <typeparam name="T">The application's type.</typeparam>
    /// <typeparam name="TStored">The type that the column is read and written as.</typeparam>
    public static void Add<T, [DynamicallyAccessedMembers(TypeShape.Members)] TStored>(Func<T, TStored> write, Func<TStored, T> read)
        where T : notnull
        where TStored : notnull
    {
        ArgumentNullException.ThrowIfNull(write);
        ArgumentNullException.ThrowIfNull(read);
        if (typeof(T).IsAssignableFrom(typeof(TStored)) || typeof(T).IsPrimitive)
        {
            throw new ArgumentException($"A converter for {TypeNames.Of(typeof(T))} would change unrelated columns. Wrap it in a type");
        }

        Converter.Add(new Converter(typeof(T), typeof(TStored), value => write((T)value), stored => read((TStored)stored)));
    }

    /// <summary>Stores a type as JSON in <c>text</c> columns.</summary>
    /// <typeparam name="T">The application's type.</typeparam>
    /// <param name="type">The type's contract, from a <c>JsonSerializerContext</c>.</param>
    public static void AddJson<T>(JsonTypeInfo<T> type)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        var codec = new EventCodec<T>(type, formerNames: null, upgrade: null);
        Add<T, string>(value => codec.Serialize(value, "A value"), text => JsonSerializer.Deserialize(text, type)!);
    }

    /// <summary>Stores a type as JSON in <c>text</c> columns, by reflection.</summary>
    /// <typeparam name="T">The application's type.</typeparam>
    /// <param name="options">The serializer's options, such as <see cref="JsonSerializerOptions.Default"/>.</param>
    [RequiresUnreferencedCode("Use the overload with a JsonTypeInfo.")]
    [RequiresDynamicCode("Use the overload with a JsonTypeInfo.")]
    public static void AddJson<T>(JsonSerializerOptions options)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(options);
        options.MakeReadOnly(populateMissingResolver: true);
        AddJson(options.GetTypeInfo<T>());
    }
}
