using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Converts between one of the application's types and the type that is stored. See <see cref="CqlConverters"/>.</summary>
internal sealed class Converter(Type own, Type stored, Func<object, object?> write, Func<object, object?> read)
{
    private static readonly ConcurrentDictionary<Type, Converter> Added = [];

    /// <summary>
    /// Caches the converter, or its absence, for each type of value that has been written. Null while there are no converters.
    /// </summary>
    private static volatile ConcurrentDictionary<Type, Converter?>? _byValueType;

    /// <summary>The reader of the stored type for each CQL type; null where they do not fit.</summary>
    private readonly ConditionalWeakTable<WireType, BytesReader?> _readers = [];

    private Type Own => own;

    public static void Add(Converter converter)
    {
        Added[converter.Own] = converter;
        _byValueType = [];
    }

    /// <returns>Null if the target has no converter for this CQL type.</returns>
    public static BytesReader? ReaderOf(WireType type, Type target) => Added.GetValueOrDefault(target)?.OwnReader(type);

    /// <summary>Returns the value to write: the converter's result, or the value itself if it has no converter for this CQL type.</summary>
    public static object ToStored(WireType type, object value) =>
        _byValueType?.GetOrAdd(value.GetType(), Nearest) is { } converter ? converter.Write(type, value) : value;

    public object Write(WireType type, object value) => StoredReader(type) is null
        ? value
        : Call(write, value) ?? throw new InvalidCastException($"The converter for {TypeNames.Of(own)} returned null");

    /// <summary>The converter of the type itself, or else that of its nearest base class, or else that of an interface.</summary>
    private static Converter? Nearest(Type type)
    {
        for (var ancestor = type; ancestor is not null; ancestor = ancestor.BaseType)
        {
            if (Added.TryGetValue(ancestor, out var converter))
            {
                return converter;
            }
        }

        return Added.Values.FirstOrDefault(converter => converter.Own.IsAssignableFrom(type));
    }

    private BytesReader? OwnReader(WireType type) => StoredReader(type) is { } reader ? value => Call(read, reader(value)!) : null;

    private BytesReader? StoredReader(WireType type) => _readers.GetOrAdd(type, static (type, self) => self.FindStoredReader(type), this);

    private BytesReader? FindStoredReader(WireType type)
    {
        try
        {
            // Do not apply the converter to the type's native CQL column. A converter from DateTimeOffset to long is meant for bigint
            // columns, although a timestamp can be read as a long too.
            var isNative = type.Id is WireTypeId.Timestamp or WireTypeId.Date or WireTypeId.Time
                && stored.IsPrimitive && Scalars.ReaderOf(type.Id, own) is not null;
            return isNative ? null : ValueReader.BuiltIn(type, stored);
        }
        catch (Exception e) when (Scalars.IsMisfit(e))
        {
            return null;
        }
    }

    private object? Call(Func<object, object?> convert, object value)
    {
        try
        {
            return convert(value);
        }
        catch (Exception e)
        {
            throw new InvalidCastException($"The converter for {TypeNames.Of(own)} failed: {e.Message}", e);
        }
    }
}
