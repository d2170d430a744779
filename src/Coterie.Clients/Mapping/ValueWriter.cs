using System.Buffers.Binary;
using System.Collections;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;
using Coterie.Model.Types;
using Coterie.Model.Wire;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Serializes .NET values for the types of bind markers (native protocol v4 §6). A value that would change is refused.</summary>
internal static class ValueWriter
{
    /// <exception cref="ConversionException">The value does not fit the marker's type.</exception>
    public static void WriteColumn(FrameWriter frame, CqlColumn marker, object? value)
    {
        try
        {
            if (value == CqlStatement.Unset)
            {
                frame.WriteInt(-2);
            }
            else
            {
                Write(frame, marker.Type, value is TimeSpan span && marker.Name == "[ttl]" ? SecondsOf(span) : value);
            }
        }
        catch (Exception e) when (Scalars.IsMisfit(e) || e is ClientErrorException)
        {
            throw new ConversionException(marker.Name, e is ClientErrorException ? "The value is too large for a request" : e.Message, e);
        }
    }

    /// <summary>Rounds a TTL up, because 0 would mean that the values never expire.</summary>
    private static long SecondsOf(TimeSpan ttl) => ttl > TimeSpan.Zero
        ? (long)Math.Ceiling(ttl.TotalSeconds)
        : throw new OverflowException("A TTL must be positive. For none, bind the number 0");

    private static void Write(FrameWriter frame, WireType type, object? value)
    {
        var at = frame.ReserveInt();
        if (value is not null)
        {
            WriteBody(frame, type, value);
        }

        frame.PatchInt(at, value is null ? -1 : frame.WrittenCount - at - sizeof(int));
    }

    private static void WriteBody(FrameWriter frame, WireType type, object value)
    {
        value = Converter.ToStored(type, value);
        switch (type.Id, value)
        {
            case (WireTypeId.Varchar or WireTypeId.Ascii, string or Enum):
                var text = value is Enum named ? Enum.GetName(named.GetType(), named) ?? throw new InvalidCastException($"{value} has no name") : (string)value;
                var encoding = type.Id == WireTypeId.Ascii ? Scalars.Ascii : Scalars.Utf8;
                frame.Advance(encoding.GetBytes(text, frame.GetSpan(encoding.GetByteCount(text))));
                break;
            case (WireTypeId.Blob, _) when Bytes(value) is { } bytes:
                frame.Write(bytes.Span);
                break;
            case (WireTypeId.Boolean, bool flag):
                frame.WriteByte(flag ? (byte)1 : (byte)0);
                break;
            case (WireTypeId.Uuid or WireTypeId.Timeuuid, Guid id):
                id.TryWriteBytes(frame.GetSpan(16), bigEndian: true, out _);
                frame.Advance(type.Id == WireTypeId.Uuid || id.Version == 1 ? 16 : throw new InvalidCastException("A timeuuid must be a UUID of version 1"));
                break;
            case (WireTypeId.Inet, IPAddress address):
                frame.Write(address.ToString().Contains('%', StringComparison.Ordinal) ? throw new InvalidCastException("An inet has no scope id") : address.GetAddressBytes());
                break;
            case (WireTypeId.Double, _) when Real(value) is { } real:
                frame.WriteLong(BitConverter.DoubleToInt64Bits(real));
                break;
            case (WireTypeId.Float, _) when Real(value) is { } real:
                frame.WriteInt(BitConverter.SingleToInt32Bits(real.Equals((float)real) ? (float)real : throw new OverflowException("A float cannot hold the value exactly")));
                break;
            case (WireTypeId.Varint, _) when Big(value) is { } big:
                frame.Write(big.ToByteArray(isBigEndian: true));
                break;
            case (WireTypeId.Decimal, _) when Decimal(value) is { } number:
                frame.WriteInt(number.Scale);
                frame.Write(number.Unscaled.ToByteArray(isBigEndian: true));
                break;
            case (WireTypeId.Duration, CqlDuration duration):
                Durations.Write(frame, duration.Months, duration.Days, duration.Nanoseconds);
                break;
            case (WireTypeId.Duration, TimeSpan span):
                Durations.Write(frame, 0, 0, checked(span.Ticks * TimeSpan.NanosecondsPerTick));
                break;
            case (WireTypeId.Map, IDictionary map):
                frame.WriteInt(map.Count);
                foreach (DictionaryEntry entry in map)
                {
                    Write(frame, type.First!, entry.Key);
                    Write(frame, type.Second!, entry.Value ?? throw NullElement());
                }

                break;
            case (WireTypeId.List or WireTypeId.Set, IEnumerable elements and not string):
                var (at, count) = (frame.ReserveInt(), 0);
                foreach (var element in elements)
                {
                    Write(frame, type.First!, element ?? throw NullElement());
                    count++;
                }

                frame.PatchInt(at, count);
                break;
            case (WireTypeId.Custom, (IEnumerable and not string) or ReadOnlyMemory<float>) when type.Dimensions > 0:
                WriteVector(frame, type, value is ReadOnlyMemory<float> floats ? floats.ToArray() : (IEnumerable)value);
                break;
            case (WireTypeId.Tuple, ITuple or object?[]):
                var parts = value as object?[] ?? [.. Enumerable.Range(0, ((ITuple)value).Length).Select(Items((ITuple)value))];
                WriteFields(frame, type, parts.Length == type.Fields!.Count ? parts : throw new InvalidCastException($"The tuple has {type.Fields.Count} elements"));
                break;
            case (WireTypeId.UserDefined, not (string or IEnumerable) or IDictionary):
                WriteFields(frame, type, FieldsOf(type, value));
                break;
            default:
                WriteInteger(frame, type, value);
                break;
        }

        static Func<int, object?> Items(ITuple tuple) => index => tuple[index];
    }

    /// <summary>Writes the types that are stored as one integer. Dates and times also take that integer itself.</summary>
    private static void WriteInteger(FrameWriter frame, WireType type, object value)
    {
        var size = Scalars.IntegerSize(type.Id);
        var number = (type.Id, value) switch
        {
            (WireTypeId.Timestamp, DateTimeOffset moment) => moment.ToUnixTimeMilliseconds(),
            (WireTypeId.Timestamp, DateTime { Kind: DateTimeKind.Unspecified }) => throw new InvalidCastException("A DateTime must be UTC or local; use DateTimeOffset"),
            (WireTypeId.Timestamp, DateTime moment) => new DateTimeOffset(moment).ToUnixTimeMilliseconds(),
            (WireTypeId.Date, DateOnly date) => date.DayNumber - Scalars.EpochDay,
            (WireTypeId.Time, TimeOnly time) => time.Ticks * TimeSpan.NanosecondsPerTick,
            (_, long own) when size > 0 => own,
            _ when size > 0 && Big(value) is { } big && big.GetBitLength() < 64 => (long)big,
            _ when size > 0 && Big(value) is not null => throw Scalars.OutOfRange(type.Id),
            _ => throw new InvalidCastException($"A value of type {TypeNames.Of(value.GetType())} cannot be written as {TypeNames.Of(type)}"),
        };
        if (number >> ((8 * size) - 1) is not (0 or -1))
        {
            throw Scalars.OutOfRange(type.Id);
        }

        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, type.Id == WireTypeId.Date ? number - int.MinValue : number);
        frame.Write(bytes[^size..]);
    }

    private static void WriteVector(FrameWriter frame, WireType type, IEnumerable elements)
    {
        using var scratch = new ScratchFrame();
        var count = 0;
        foreach (var element in elements)
        {
            scratch.Frame.Clear();
            WriteBody(scratch.Frame, type.First!, element ?? throw NullElement());
            if (type.First!.LengthInVector == 0)
            {
                Vint.Write(frame, (ulong)scratch.Frame.WrittenCount);
            }

            frame.Write(scratch.Frame.Written);
            count++;
        }

        if (count != type.Dimensions)
        {
            throw new InvalidCastException($"The vector has {type.Dimensions} dimensions, not {count}");
        }
    }

    private static void WriteFields(FrameWriter frame, WireType type, object?[] values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            Write(frame, type.Fields![i].Type, values[i]);
        }
    }

    /// <summary>A field without a member would be cleared, and the value of a member without a field would be lost. Both are errors.</summary>
    private static object?[] FieldsOf(WireType type, object value)
    {
        var names = type.Fields!.Select(static field => field.Name).ToList();
        if (value is IDictionary map)
        {
            return map.Keys.Cast<object>().FirstOrDefault(key => !names.Contains(key)) is { } unknown ? throw NoField(unknown) : [.. names.Select(name => map[name])];
        }

        var shape = TypeShape.Of(value.GetType());
        var members = names.ConvertAll(shape.Find);
        return shape.All.Find(member => member.IsStored && !members.Contains(member) && HasValue(member)) is { } lost ? throw NoField(lost.Name)
            : members.Find(static member => member is { Info: null }) is { } hidden ? throw new InvalidCastException($"{hidden.Name} has no public property")
            : members.TrueForAll(static member => member is null) ? throw TypeShape.NoMatch(value.GetType(), type.Fields!, isKept: false)
            : members.IndexOf(null) is >= 0 and var lacking ? throw NoMember(names[lacking])
            : [.. members.Select(member => member!.ValueIn(value))];

        bool HasValue(Member member) => member.Info is null || member.ValueIn(value) is not null;

        InvalidCastException NoMember(string field) =>
            new($"{value.GetType().Name} has no member for the field {field} of {type.Custom}, which would be cleared");

        InvalidCastException NoField(object name) => new($"The type {type.Custom} has no field {name}");
    }

    private static InvalidCastException NullElement() => new("A collection cannot contain null");

    private static ReadOnlyMemory<byte>? Bytes(object value) => value switch
    {
        byte[] array => array,
        ReadOnlyMemory<byte> memory => memory,
        Memory<byte> memory => memory,
        ArraySegment<byte> segment => segment,
        _ => default(ReadOnlyMemory<byte>?),
    };

    private static BigInteger? Big(object value) => value switch
    {
        int number => number,
        BigInteger number => number,
        ulong number => number,
        long or short or sbyte or byte or ushort or uint or Enum => Convert.ToInt64(value, CultureInfo.InvariantCulture),
        _ => null,
    };

    private static double? Real(object value) => value switch
    {
        double real => real,
        float real => real,
        _ => Big(value) is not { } big ? null : big.GetBitLength() <= 53 ? (double)big : throw new OverflowException("A double cannot hold the value exactly"),
    };

    private static CqlDecimal? Decimal(object value)
    {
        if (value is not decimal number)
        {
            return value as CqlDecimal? ?? (Big(value) is { } big ? new CqlDecimal(big, 0) : null);
        }

        var bits = decimal.GetBits(number);
        return new CqlDecimal(new BigInteger(new decimal(bits[0], bits[1], bits[2], number < 0, scale: 0)), number.Scale);
    }
}
