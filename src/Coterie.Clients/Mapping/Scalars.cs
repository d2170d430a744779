using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Text;
using Coterie.Model;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Converts a serialized value that is not null.</summary>
internal delegate object? BytesReader(ReadOnlySpan<byte> value);

/// <summary>Reads the CQL types that have no elements. A value that its .NET type cannot hold exactly is an error.</summary>
internal static class Scalars
{
    private const int DecimalScaleMax = 28;

    public static Encoding Utf8 { get; } = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static Encoding Ascii { get; } = Encoding.GetEncoding("us-ascii", EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);

    public static int EpochDay { get; } = DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    /// <summary>Whether the exception says that a value or a type does not fit.</summary>
    public static bool IsMisfit(Exception e) =>
        e is InvalidCastException or OverflowException or ArgumentException or NotSupportedException or TargetInvocationException or MissingMemberException;

    public static OverflowException OutOfRange(object type) => new($"The value is out of the range of {type}");

    /// <summary>The size in bytes of a type that is stored as one integer, or 0.</summary>
    public static int IntegerSize(WireTypeId id) => id switch
    {
        WireTypeId.Tinyint => sizeof(sbyte),
        WireTypeId.Smallint => sizeof(short),
        WireTypeId.Int or WireTypeId.Date => sizeof(int),
        WireTypeId.Bigint or WireTypeId.Counter or WireTypeId.Timestamp or WireTypeId.Time => sizeof(long),
        _ => 0,
    };

    /// <summary>The .NET type that a value has when it is read as <see cref="object"/>.</summary>
    public static Type NaturalTypeOf(WireType type) => type.Id switch
    {
        WireTypeId.Ascii or WireTypeId.Varchar => typeof(string),
        WireTypeId.Tinyint => typeof(sbyte),
        WireTypeId.Smallint => typeof(short),
        WireTypeId.Int => typeof(int),
        WireTypeId.Bigint or WireTypeId.Counter => typeof(long),
        WireTypeId.Varint => typeof(BigInteger),
        WireTypeId.Decimal => typeof(decimal),
        WireTypeId.Float => typeof(float),
        WireTypeId.Double => typeof(double),
        WireTypeId.Boolean => typeof(bool),
        WireTypeId.Uuid or WireTypeId.Timeuuid => typeof(Guid),
        WireTypeId.Inet => typeof(IPAddress),
        WireTypeId.Timestamp => typeof(DateTimeOffset),
        WireTypeId.Date => typeof(DateOnly),
        WireTypeId.Time => typeof(TimeOnly),
        WireTypeId.Duration => typeof(CqlDuration),
        WireTypeId.Map => typeof(Dictionary<object, object?>),
        WireTypeId.UserDefined => typeof(Dictionary<string, object?>),
        _ => type.Id == WireTypeId.Tuple || type.First is not null ? typeof(object?[]) : typeof(byte[]),
    };

    /// <returns>Null if values of the type cannot be read as the target.</returns>
    public static BytesReader? ReaderOf(WireTypeId id, Type target) => id switch
    {
        WireTypeId.Ascii or WireTypeId.Varchar when target == typeof(string) => static value => Utf8.GetString(value),
        WireTypeId.Ascii or WireTypeId.Varchar when target.IsEnum => value => Named(target, Utf8.GetString(value)),
        WireTypeId.Blob or WireTypeId.Custom when target == typeof(byte[]) => static value => value.ToArray(),
        WireTypeId.Blob when target == typeof(ReadOnlyMemory<byte>) => static value => new ReadOnlyMemory<byte>(value.ToArray()),
        WireTypeId.Boolean when target == typeof(bool) => static value => Sized(value, 1)[0] != 0,
        WireTypeId.Uuid or WireTypeId.Timeuuid when target == typeof(Guid) => static value => new Guid(value, bigEndian: true),
        WireTypeId.Inet when target == typeof(IPAddress) => static value => new IPAddress(value),
        WireTypeId.Float when target == typeof(float) => static value => BinaryPrimitives.ReadSingleBigEndian(Sized(value, sizeof(float))),
        WireTypeId.Float when target == typeof(double) => static value => (double)BinaryPrimitives.ReadSingleBigEndian(Sized(value, sizeof(float))),
        WireTypeId.Double when target == typeof(double) => static value => BinaryPrimitives.ReadDoubleBigEndian(Sized(value, sizeof(double))),
        WireTypeId.Decimal when target == typeof(decimal) => static value => Narrow(ReadDecimal(value)),
        WireTypeId.Decimal when target == typeof(CqlDecimal) => static value => ReadDecimal(value),
        WireTypeId.Duration when target == typeof(CqlDuration) => static value => ReadDuration(value),
        WireTypeId.Duration when target == typeof(TimeSpan) => static value => ReadDuration(value) is (0, 0, var nanoseconds)
            ? new TimeSpan(Ticks(nanoseconds))
            : throw new OverflowException($"A TimeSpan has no months or days; read the value as {nameof(CqlDuration)}"),
        WireTypeId.Timestamp when target == typeof(DateTimeOffset) => value => Moment(Integer(id, value)),
        WireTypeId.Timestamp when target == typeof(DateTime) => value => Moment(Integer(id, value)).UtcDateTime,
        WireTypeId.Date when target == typeof(DateOnly) => value => Integer(id, value) + EpochDay is var day && day >= 0 && day <= DateOnly.MaxValue.DayNumber
            ? DateOnly.FromDayNumber((int)day)
            : throw OutOfRange("DateOnly; read it as an int of days since 1970"),
        WireTypeId.Time when target == typeof(TimeOnly) => value => new TimeOnly(Ticks(Integer(id, value))),
        WireTypeId.Varint when target == typeof(BigInteger) => static value => new BigInteger(value, isBigEndian: true),
        WireTypeId.Varint when Narrowing(target) is { } narrow => value => narrow((long)new BigInteger(value, isBigEndian: true)),
        _ when IntegerSize(id) > 0 && Narrowing(target) is { } narrow => value => narrow(Integer(id, value)),
        _ => null,
    };

    private static Func<long, object>? Narrowing(Type target) =>
        target == typeof(long) ? static number => number
        : target == typeof(int) ? static number => checked((int)number)
        : target == typeof(BigInteger) ? static number => new BigInteger(number)
        : target.IsEnum ? number => Enum.ToObject(target, Convert.ChangeType(number, Enum.GetUnderlyingType(target), CultureInfo.InvariantCulture))
        : Type.GetTypeCode(target) is (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal
            ? number => Convert.ChangeType(number, target, CultureInfo.InvariantCulture)
        : null;

    private static long Integer(WireTypeId id, ReadOnlySpan<byte> value) => Sized(value, IntegerSize(id)).Length switch
    {
        sizeof(long) => BinaryPrimitives.ReadInt64BigEndian(value),
        sizeof(int) => BinaryPrimitives.ReadInt32BigEndian(value) ^ (id == WireTypeId.Date ? int.MinValue : 0),
        sizeof(short) => BinaryPrimitives.ReadInt16BigEndian(value),
        _ => (sbyte)value[0],
    };

    private static ReadOnlySpan<byte> Sized(ReadOnlySpan<byte> value, int size) =>
        value.Length == size ? value : throw new MalformedDataException($"A value of {size} bytes has {value.Length}");

    private static object Named(Type type, string name) =>
        Enum.IsDefined(type, name) ? Enum.Parse(type, name) : throw new InvalidCastException($"The value is not a name in {type.Name}");

    private static DateTimeOffset Moment(long milliseconds) =>
        milliseconds >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds() && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : throw OutOfRange("DateTimeOffset; read it as a long of milliseconds since 1970");

    private static long Ticks(long nanoseconds) => nanoseconds % TimeSpan.NanosecondsPerTick == 0
        ? nanoseconds / TimeSpan.NanosecondsPerTick
        : throw new OverflowException($"The value is finer than 100 ns; read a time as a long of nanoseconds, and a duration as {nameof(CqlDuration)}");

    private static CqlDuration ReadDuration(ReadOnlySpan<byte> value)
    {
        var (months, days, nanoseconds) = Durations.Read(value);
        return checked(new CqlDuration((int)months, (int)days, nanoseconds));
    }

    private static CqlDecimal ReadDecimal(ReadOnlySpan<byte> value) =>
        new(new BigInteger(value[sizeof(int)..], isBigEndian: true), BinaryPrimitives.ReadInt32BigEndian(value));

    /// <summary>Only trailing zeros are dropped to make the number fit. The bounds keep a hostile scale from costing time.</summary>
    private static decimal Narrow(CqlDecimal number)
    {
        var (digits, scale) = number.Unscaled.IsZero ? new(0, Math.Clamp(number.Scale, 0, DecimalScaleMax)) : number;
        if (scale is < 0 and >= -DecimalScaleMax)
        {
            (digits, scale) = (digits * BigInteger.Pow(10, -scale), 0);
        }

        while (scale is > 0 and < 1_000 && (scale > DecimalScaleMax || BigInteger.Abs(digits).GetBitLength() > 96) && (digits % 10).IsZero)
        {
            (digits, scale) = (digits / 10, scale - 1);
        }

        return scale is >= 0 and <= DecimalScaleMax && BigInteger.Abs(digits).GetBitLength() <= 96 && decimal.GetBits((decimal)digits) is var bits
            ? new decimal(bits[0], bits[1], bits[2], digits.Sign < 0, (byte)scale)
            : throw new OverflowException($"A decimal cannot hold the value exactly; read it as {nameof(CqlDecimal)}");
    }
}
