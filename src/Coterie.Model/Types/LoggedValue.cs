using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Coterie.Model.Types;

/// <summary>Formats CQL values for logs and traces.</summary>
public static class LoggedValue
{
    /// <summary>Formats text, integers and UUIDs as CQL literals, and anything else as a blob. Long values are truncated.</summary>
    public static string Of(CqlType type, ReadOnlySpan<byte> value)
    {
        var start = value[..Math.Min(value.Length, Limits.TraceTextMax)];
        return type switch
        {
            _ when type.Equals(NativeType.Text) || type.Equals(NativeType.Ascii) => $"'{Encoding.UTF8.GetString(start)}'",
            _ when type.Equals(NativeType.Int) && value.Length == sizeof(int) => BinaryPrimitives.ReadInt32BigEndian(value).ToString(CultureInfo.InvariantCulture),
            _ when type.Equals(NativeType.BigInt) && value.Length == sizeof(long) => BinaryPrimitives.ReadInt64BigEndian(value).ToString(CultureInfo.InvariantCulture),
            _ when (type.Equals(NativeType.Uuid) || type.Equals(NativeType.TimeUuid)) && value.Length == 16 => new Guid(value, bigEndian: true).ToString(),
            _ => $"0x{Convert.ToHexStringLower(start)}",
        };
    }
}
