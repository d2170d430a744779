using System.Buffers.Binary;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A function with a random result. The result is computed once per execution and reused by retries, unless the term is evaluated per row.</summary>
internal abstract class RandomFunction(NativeType type) : BoundTerm(type)
{
    public sealed override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var values = context.Values;
        bytes = context.Row is not null || context.IsForEachRow ? Next(values.Now) : values.Once(this, (Function: this, values.Now), static call => call.Function.Next(call.Now));
        return ValueState.Set;
    }

    protected abstract byte[] Next(DateTimeOffset now);
}

/// <summary><c>uuid()</c>.</summary>
internal sealed class UuidFunction(IdSource ids) : RandomFunction(NativeType.Uuid)
{
    protected override byte[] Next(DateTimeOffset now) => ids.NextGuid().ToByteArray(bigEndian: true);
}

/// <summary><c>now()</c>: a time-based UUID (RFC 9562 §5.1) from the coordinator's clock, in steps of 100 ns. Its clock sequence and node are random.</summary>
internal sealed class NowFunction(IdSource ids) : RandomFunction(NativeType.TimeUuid)
{
    protected override byte[] Next(DateTimeOffset now)
    {
        var random = ids.NextGuid().ToByteArray(bigEndian: true);
        TimeUuids.WriteTime(random, now.ToUnixTimeMilliseconds(), now.UtcTicks % TimeSpan.TicksPerMillisecond);

        // A node id that is not a MAC address has the multicast bit set (RFC 9562 §6.10).
        random[10] |= 0x01;
        return random;
    }
}

/// <summary><c>currentTimestamp()</c>, <c>currentDate()</c> and the like: the coordinator's clock as the given type.</summary>
internal sealed class CurrentTimeFunction(NativeType type) : BoundTerm(type)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        bytes = TimeUuids.FromMilliseconds(Type, context.Values.Now.ToUnixTimeMilliseconds());
        return ValueState.Set;
    }
}

/// <summary><c>minTimeuuid(t)</c> and <c>maxTimeuuid(t)</c>: the least and the greatest time-based UUID of a millisecond, for ranges.</summary>
internal sealed class TimeUuidBoundFunction(BoundTerm timestamp, bool max) : BoundTerm(NativeType.TimeUuid)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var state = timestamp.Evaluate(context, out var value);
        bytes = state == ValueState.Set && value.Length == sizeof(long)
            ? TimeUuids.Bound(BinaryPrimitives.ReadInt64BigEndian(value), max)
            : default;
        return bytes.IsEmpty && state == ValueState.Set ? ValueState.Null : state;
    }
}
