using Coterie.Protocol;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>
/// The time-series workload: device readings, partitioned by device and day, sorted newest first and read by time range. Some devices'
/// readings expire within seconds: a sample of them is read back at once, and none may remain after the TTL.
/// </summary>
internal sealed class EventsWorkload(string table, TimeProvider time) : IWorkload
{
    private const int ReadsInFlight = 16;

    /// <summary>One in this many short-lived events is read back before it expires.</summary>
    private const int ReadBackOneOf = 4;

    private const long RangeMilliseconds = 10_000;

    private static readonly TimeSpan Long = TimeSpan.FromDays(30);
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(10);

    /// <summary>The tolerance for expiry: nodes count TTLs in whole seconds, each by its own clock.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    private readonly string _insert = $"INSERT INTO {table} (device, day, at, sequence, reading) VALUES (?, ?, ?, ?, ?) USING TTL ?";
    private readonly string _select = $"SELECT at, sequence, reading FROM {table} WHERE device = ? AND day = ? AND at >= ? AND at < ?";
    private readonly EventModel _book = new();
    private readonly LabFindings _early = new();
    private long _lastEnded;

    public string TableDefinition =>
        $"CREATE TABLE {table} (device int, day date, at timestamp, sequence bigint, reading text, PRIMARY KEY ((device, day), at, sequence)) WITH CLUSTERING ORDER BY (at DESC, sequence DESC)";

    public int ReadsOfCheck => Ranges().Count;

    public WorkloadWrite Next(long number)
    {
        var next = _book.Next(number, time.GetUtcNow());
        var life = EventModel.Expires(next.Device) ? Short : Long;
        return new WorkloadWrite(new WireStatement(
            _insert,
            WireValue.Int(next.Device),
            WireValue.Date(next.Day),
            WireValue.Bigint(next.At),
            WireValue.Bigint(number),
            WireValue.Text(next.Reading),
            WireValue.Int((int)life.TotalSeconds)));
    }

    public WorkloadRead? ReadOf(long number)
    {
        var written = _book.Find(number);
        return new(Range(written.Device, written.Day, written.At, written.At + 1), MustFindRow: !EventModel.Expires(written.Device));
    }

    public async Task EndedAsync(long number, LabAnswer answer, WorkloadReader reader)
    {
        var written = _book.Ended(number, answer.Outcome);
        Interlocked.Exchange(ref _lastEnded, time.GetTimestamp());
        if (answer.Outcome != LabOutcome.Acknowledged || !EventModel.Expires(written.Device) || number / EventModel.Devices % ReadBackOneOf != 0)
        {
            return;
        }

        var rows = await reader.ReadOnceAsync(Range(written.Device, written.Day, written.At, written.At + 1));
        var lived = time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(written.At);
        if (rows is not null && lived < Short - Margin && !rows.Any(row => WireValue.ReadBigint(row[1]) == number && WireValue.ReadText(row[2]) == written.Reading))
        {
            _early.AddLost($"{EventModel.Describe(written)}, before it expired");
        }
    }

    public async Task CheckAsync(WorkloadReader reader, LabFindings findings, CancellationToken cancellationToken)
    {
        foreach (var lost in _early.Lost)
        {
            findings.AddLost(lost);
        }

        var ranges = Ranges();
        await EachAsync(ranges.Where(static one => !EventModel.Expires(one.Device)), CheckRangeAsync);

        // Wait for expiry from the end of the last write: an unanswered write may be applied late, and its TTL starts only then.
        var left = Short + Margin - time.GetElapsedTime(Interlocked.Read(ref _lastEnded));
        await Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancellationToken);
        await EachAsync(ranges.Where(static one => EventModel.Expires(one.Device)), CheckExpiredAsync);

        Task EachAsync(IEnumerable<EventRange> some, Func<EventRange, Task> check) => Parallel.ForEachAsync(
            some, new ParallelOptions { MaxDegreeOfParallelism = ReadsInFlight, CancellationToken = cancellationToken }, async (one, _) => await check(one));

        async Task CheckRangeAsync(EventRange range)
        {
            var written = _book.Within(range.Device, range.Day, range.From, range.To);
            if (await reader.ReadAsync(Range(range), cancellationToken) is { } rows)
            {
                _book.Check(written, [.. rows.Select(static row => new ReadEvent(WireValue.ReadBigint(row[0]), WireValue.ReadBigint(row[1]), WireValue.ReadText(row[2])))], findings);
            }
            else
            {
                findings.AddUnread(written.Count);
            }
        }

        async Task CheckExpiredAsync(EventRange range)
        {
            var rows = await reader.ReadAsync(Range(range), cancellationToken);
            foreach (var row in rows ?? [])
            {
                findings.AddUnexpected($"event {WireValue.ReadBigint(row[1])} of device {range.Device}, which has expired");
            }

            findings.AddUnread(rows is null ? _book.Within(range.Device, range.Day, range.From, range.To).Count : 0);
        }
    }

    private List<EventRange> Ranges() => [.. _book.Partitions().SelectMany(static one => Ranges(one.Device, one.Day, one.First, one.Last))];

    private static IEnumerable<EventRange> Ranges(int device, int day, long first, long last)
    {
        for (var from = first; from <= last; from += RangeMilliseconds)
        {
            yield return new EventRange(device, day, from, from + RangeMilliseconds);
        }
    }

    private WireStatement Range(EventRange range) => Range(range.Device, range.Day, range.From, range.To);

    private WireStatement Range(int device, int day, long from, long to) =>
        new(_select, WireValue.Int(device), WireValue.Date(day), WireValue.Bigint(from), WireValue.Bigint(to));

    /// <param name="To">The exclusive end of the range, in Unix milliseconds.</param>
    private readonly record struct EventRange(int Device, int Day, long From, long To);
}
