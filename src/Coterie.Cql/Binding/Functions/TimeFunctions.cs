using System.Buffers.Binary;
using Coterie.Cql.Plans;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>Date and time functions: conversions between types, adding durations, and <c>floor</c>.</summary>
internal static class TimeFunctions
{
    private const long MillisecondsPerDay = 86_400_000;
    private const long NanosecondsPerMillisecond = 1_000_000;
    private const long EpochDay = 1L << 31;

    private static readonly (CqlType Type, string[] Names, CqlType[] From)[] Conversions =
    [
        (NativeType.Timestamp, ["totimestamp", "to_timestamp", "dateof"], [NativeType.TimeUuid, NativeType.Date]),
        (NativeType.Date, ["todate", "to_date"], [NativeType.TimeUuid, NativeType.Timestamp]),
        (NativeType.BigInt, ["tounixtimestamp", "to_unix_timestamp", "unixtimestampof"], [NativeType.TimeUuid, NativeType.Timestamp, NativeType.Date]),
    ];

    public static BoundTerm? TryBind(FunctionArguments arguments)
    {
        if (arguments.Name is not ("mintimeuuid" or "min_timeuuid" or "maxtimeuuid" or "max_timeuuid"))
        {
            return null;
        }

        arguments.Require(1);
        return new TimeUuidBoundFunction(arguments.As(0, NativeType.Timestamp), max: arguments.Name.StartsWith("max", StringComparison.Ordinal));
    }

    public static IEnumerable<Overload> All() =>
    [
        .. from conversion in Conversions
           from name in conversion.Names
           from type in conversion.From
           select new Overload(name, conversion.Type, [type], values => TimeUuids.Convert(type, values[0], conversion.Type)),
        .. Floors(NativeType.Timestamp, NativeType.Timestamp),
        .. Floors(NativeType.TimeUuid, NativeType.Timestamp),
        .. Floors(NativeType.Date, NativeType.Date),
        new("floor", NativeType.Time, [NativeType.Time, NativeType.Duration], static values => FloorOfDay(values[0]!, values[1]!)),
    ];

    /// <summary>The result type of a time conversion function; null for any other function.</summary>
    public static CqlType? ResultOf(string function) => Conversions.FirstOrDefault(conversion => conversion.Names.Contains(function)).Type;

    /// <summary>A time plus or minus a duration.</summary>
    public static Overload Moved(char symbol, CqlType type)
    {
        var sign = symbol == '+' ? 1 : -1;
        return new Overload(Operators.NameOf(symbol), type, [type, NativeType.Duration], values =>
        {
            var (months, days, nanoseconds) = Durations.Read(values[1]);
            if (type.Equals(NativeType.Date))
            {
                return nanoseconds == 0
                    ? DateBytes(Calendar.AddMonths(DaysOf(values[0]!), (int)(sign * months)) + (sign * days))
                    : throw new FormatException("The duration must have a day precision");
            }

            if (nanoseconds % NanosecondsPerMillisecond != 0)
            {
                throw new FormatException("The duration must have a millisecond precision");
            }

            var milliseconds = BinaryPrimitives.ReadInt64BigEndian(values[0]);
            var day = (long)Math.Floor(milliseconds / (double)MillisecondsPerDay);
            var ofDay = milliseconds - (day * MillisecondsPerDay);
            return Numbers.FromInteger(
                NativeType.BigInt, ((Calendar.AddMonths(day, (int)(sign * months)) + (sign * days)) * MillisecondsPerDay) + ofDay + (sign * (nanoseconds / NanosecondsPerMillisecond)));
        });
    }

    /// <summary><c>floor(time, duration[, from])</c>: the start of the period that contains the time.</summary>
    private static Overload[] Floors(CqlType time, CqlType type) =>
    [
        new("floor", type, [time, NativeType.Duration],
            values => Floor(type, TimeUuids.Convert(time, values[0], type), values[1]!, type.Equals(NativeType.Date) ? DateBytes(0) : new byte[sizeof(long)])),
        new("floor", type, [time, NativeType.Duration, type], values => Floor(type, TimeUuids.Convert(time, values[0], type), values[1]!, values[2]!)),
    ];

    private static byte[] Floor(CqlType type, byte[] time, byte[] duration, byte[] from)
    {
        var isDate = type.Equals(NativeType.Date);
        var (months, days, nanoseconds) = Durations.Read(duration);
        if (months < 0 || days < 0 || nanoseconds < 0 || (isDate && nanoseconds != 0) || nanoseconds % NanosecondsPerMillisecond != 0)
        {
            throw new CqlInvalidException(isDate ? "The duration must have a day precision" : "Negative durations and parts of milliseconds are not supported");
        }

        if (isDate)
        {
            return DateBytes(Floor(DaysOf(time), DaysOf(from), months, days, Calendar.AddMonths));
        }

        var step = (days * MillisecondsPerDay) + (nanoseconds / NanosecondsPerMillisecond);
        return Numbers.FromInteger(
            NativeType.BigInt,
            Floor(BinaryPrimitives.ReadInt64BigEndian(time), BinaryPrimitives.ReadInt64BigEndian(from), months, step, static (time, more) =>
                time + ((Calendar.AddMonths(time / MillisecondsPerDay, more) - (time / MillisecondsPerDay)) * MillisecondsPerDay)));
    }

    private static byte[] FloorOfDay(byte[] time, byte[] duration)
    {
        var (months, days, nanoseconds) = Durations.Read(duration);
        if (months != 0 || days != 0 || nanoseconds is < 0 or >= NanosecondsPerMillisecond * MillisecondsPerDay)
        {
            throw new CqlInvalidException("A time of day takes durations from 0 to less than a day");
        }

        var ofDay = BinaryPrimitives.ReadInt64BigEndian(time);
        return Numbers.FromInteger(NativeType.BigInt, nanoseconds == 0 ? ofDay : ofDay - (ofDay % nanoseconds));
    }

    /// <summary>Returns the start of the period that contains the time. Months vary in length, so periods with months are found by a search.</summary>
    private static long Floor(long time, long from, long months, long step, Func<long, int, long> addMonths)
    {
        if (time < from)
        {
            throw new CqlInvalidException("The floor function starting time is greater than the provided time");
        }

        if (months == 0)
        {
            return step == 0 ? time : from + ((time - from) / step * step);
        }

        // Binary search for the last period that starts at or before the time.
        var (low, high) = (0L, int.MaxValue / 2 / months);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = addMonths(from, (int)(middle * months)) + (middle * step) <= time ? (middle, high) : (low, middle - 1);
        }

        return addMonths(from, (int)(low * months)) + (low * step);
    }

    private static long DaysOf(byte[] date) => BinaryPrimitives.ReadUInt32BigEndian(date) - EpochDay;

    private static byte[] DateBytes(long days)
    {
        var bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, checked((uint)(days + EpochDay)));
        return bytes;
    }
}
