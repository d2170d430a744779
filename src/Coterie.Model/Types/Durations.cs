using System.Buffers;
using System.Globalization;
using System.Text;
using Coterie.Model.Wire;

namespace Coterie.Model.Types;

/// <summary>Reads, writes and formats CQL duration values (native protocol v5 §5.10).</summary>
public static class Durations
{
    /// <exception cref="MalformedDataException">The bytes are not a valid duration.</exception>
    public static (long Months, long Days, long Nanoseconds) Read(ReadOnlySpan<byte> value)
    {
        var rest = value;
        var parts = (ReadSigned(ref rest), ReadSigned(ref rest), ReadSigned(ref rest));
        return rest.IsEmpty ? parts : throw new MalformedDataException($"A value of type duration has {rest.Length} bytes too many.");
    }

    /// <summary>Appends a serialized duration.</summary>
    public static void Write(IBufferWriter<byte> destination, long months, long days, long nanoseconds)
    {
        WriteSigned(destination, months);
        WriteSigned(destination, days);
        WriteSigned(destination, nanoseconds);
    }

    /// <summary>Formats a duration as a CQL literal, such as <c>1y2mo3d4h</c>.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid duration.</exception>
    public static string Format(ReadOnlySpan<byte> value)
    {
        var (months, days, nanoseconds) = Read(value);
        var text = new StringBuilder(months < 0 || days < 0 || nanoseconds < 0 ? "-" : "");
        Append(text, months, [("y", 12), ("mo", 1)]);
        Append(text, days, [("d", 1)]);
        Append(text, nanoseconds, [("h", 3_600_000_000_000), ("m", 60_000_000_000), ("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1_000), ("ns", 1)]);
        return text.Length == 0 ? "0s" : text.ToString();
    }

    private static void Append(StringBuilder text, long amount, ReadOnlySpan<(string Name, long Size)> units)
    {
        var left = Int128.Abs(amount);
        foreach (var (name, size) in units)
        {
            if (left >= size)
            {
                text.Append(CultureInfo.InvariantCulture, $"{left / size}{name}");
                left %= size;
            }
        }
    }

    /// <summary>Writes a [vint] (native protocol v5 §3).</summary>
    private static void WriteSigned(IBufferWriter<byte> destination, long value) => Vint.Write(destination, Varint.ZigZag(value));

    private static long ReadSigned(ref ReadOnlySpan<byte> source) => Varint.UnZigZag(Vint.Read(ref source));
}
