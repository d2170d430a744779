using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Workloads;

/// <summary>The writes and reads of one register. <see cref="Operations"/> converts them for the checker.</summary>
public sealed class RegisterHistory
{
    /// <summary>The data centre number that means all data centres.</summary>
    public const int Everywhere = 0;

    private readonly SortedDictionary<string, RegisterWrite> _writes = new(StringComparer.Ordinal);
    private readonly List<RegisterRead> _reads = [];

    public IEnumerable<RegisterWrite> Writes => _writes.Values;

    public IReadOnlyList<RegisterRead> Reads => _reads;

    /// <param name="timestamp">Null if the server assigns the timestamp, which must then be read back later.</param>
    public RegisterWrite BeginWrite(string value, long? timestamp, string coordinator, long now, int datacenter = Everywhere) =>
        Begin(new RegisterWrite(value, coordinator, now) { Timestamp = timestamp, Datacenter = datacenter });

    /// <summary>Records the start of a compare-and-set, whose timestamp the leader or proposer assigns.</summary>
    public RegisterWrite BeginConditionalWrite(string value, string? expected, string coordinator, long now) =>
        Begin(new RegisterWrite(value, coordinator, now) { IsConditional = true, Expected = expected });

    /// <summary>Forgets a write that is known not to have been applied, so that reading its value is a violation.</summary>
    public void NotApplied(RegisterWrite write) => _writes.Remove(write.Value);

    public void AddRead(RegisterRead read) => _reads.Add(read);

    public RegisterWrite? Find(string value) => _writes.GetValueOrDefault(value);

    /// <summary>Returns the strong reads made in this data centre, and those recorded for <see cref="Everywhere"/>.</summary>
    public List<RegisterRead> ReadsIn(int datacenter) => _reads.FindAll(read => !read.IsEventual && IsIn(read.Datacenter, datacenter));

    /// <summary>
    /// Returns the writes, ranked from 1 by timestamp and then by bytes, and the reads, each with the rank of the value it saw. A write
    /// whose timestamp was never learned was never observed, and is left out. A write acknowledged in another data centre counts as having
    /// an unknown outcome.
    /// </summary>
    public List<RegisterOperation> Operations(int datacenter = Everywhere) => OperationsOf(ReadsIn(datacenter), datacenter);

    /// <summary>Returns all writes and the eventual reads, which only have to return some written value.</summary>
    public List<RegisterOperation> EventualOperations() => OperationsOf(_reads.FindAll(static read => read.IsEventual), Everywhere);

    /// <summary>Returns all writes and the reads that accept an age. Each of those counts as begun that much earlier.</summary>
    public List<RegisterOperation> AgedOperations(int datacenter) => OperationsOf(
        [.. from read in _reads
            where read.Age is not null && IsIn(read.Datacenter, datacenter)
            select read with { Invoked = read.Invoked - read.Age!.Value.Ticks }],
        datacenter);

    private List<RegisterOperation> OperationsOf(List<RegisterRead> reads, int datacenter)
    {
        var stamped = _writes.Values.Where(static write => write.Timestamp is not null).Select(static write => (write.Value, Timestamp: write.Timestamp!.Value)).Union(EarlierStamps()).ToList();
        stamped.Sort(static (one, other) => one.Timestamp.CompareTo(other.Timestamp) is var byTime and not 0 ? byTime : string.CompareOrdinal(one.Value, other.Value));
        var numbers = new Dictionary<(string, long), long>();
        var operations = new List<RegisterOperation>();
        foreach (var stamp in stamped)
        {
            var write = _writes[stamp.Value];
            numbers[stamp] = numbers.Count + 1;
            var isWhole = stamp.Timestamp == write.Timestamp && IsIn(write.Datacenter, datacenter);
            operations.Add(new RegisterOperation(OperationKind.Write, numbers[stamp], write.Invoked, isWhole ? write.Acknowledged : null));
        }

        foreach (var read in reads)
        {
            var order = read.Value is null ? 0
                : (read.Timestamp ?? Find(read.Value)?.Timestamp) is { } timestamp ? numbers.GetValueOrDefault((read.Value, timestamp), long.MaxValue)
                : long.MaxValue;
            operations.Add(new RegisterOperation(OperationKind.Read, order, read.Invoked, read.Returned));
        }

        return operations;
    }

    /// <summary>Finds reads that saw a write with its first timestamp, before the server retried that write with a later one.</summary>
    private IEnumerable<(string Value, long Timestamp)> EarlierStamps() =>
        from read in _reads
        where read is { Value: not null, Timestamp: not null } && read.Timestamp < Find(read.Value)?.Timestamp
        select (read.Value, read.Timestamp!.Value);

    /// <summary>
    /// Describes a write whose timestamp is not above that of a write acknowledged before it began, among writes with the same timestamp
    /// source. Null if there is none. This must hold across restarts and clock steps.
    /// </summary>
    /// <param name="isBound">Selects the writes to which the guarantee applies.</param>
    public string? FirstStampThatWentBack(Func<RegisterWrite, string> stampedBy, Func<RegisterWrite, bool>? isBound = null)
    {
        foreach (var byNode in _writes.Values.Where(write => write is { Timestamp: not null } && isBound?.Invoke(write) != false)
            .GroupBy(stampedBy).OrderBy(static group => group.Key, StringComparer.Ordinal))
        {
            var ended = byNode.Where(static write => write.Acknowledged is not null).OrderBy(static write => write.Acknowledged).ToList();
            var (next, newest) = (0, (RegisterWrite?)null);
            foreach (var write in byNode.OrderBy(static write => write.Invoked))
            {
                for (; next < ended.Count && ended[next].Acknowledged < write.Invoked; next++)
                {
                    newest = newest is null || ended[next].Timestamp > newest.Timestamp ? ended[next] : newest;
                }

                if (newest is not null && write.Timestamp <= newest.Timestamp)
                {
                    return $"{byNode.Key} stamped {write.Value} with {write.Timestamp} after {newest.Value} with {newest.Timestamp}";
                }
            }
        }

        return null;
    }

    /// <summary>
    /// Describes a conditional write that was applied over a value it did not expect, or returns null. All writes must have the same timestamp source.
    /// </summary>
    public string? FirstWriteAfterAnotherThanExpected()
    {
        string? before = null;
        foreach (var write in _writes.Values.Where(static write => write.Timestamp is not null).OrderBy(static write => write.Timestamp))
        {
            if (write.IsConditional && write.Expected != before)
            {
                return $"{write.Value} was to be written where {write.Expected ?? "nothing"} stood, and came after {before ?? "nothing"}";
            }

            before = write.Value;
        }

        return null;
    }

    /// <summary>Lists the operations in the order in which they began, one per line, to print when a seed fails.</summary>
    public string Describe(int linesMax)
    {
        var lines = _writes.Values
            .Select(write => (write.Invoked, Line: $"write {write.Value} @{write.Timestamp} from {new TimeSpan(write.Invoked)} to {Time(write.Acknowledged)}"))
            .Concat(_reads.Select(read => (read.Invoked, Line: $"read  {read.Value ?? "absent"} @{read.Timestamp} from {new TimeSpan(read.Invoked)} to {Time(read.Returned)} at {read.Coordinator}")))
            .OrderBy(static line => line.Invoked)
            .Select(static line => line.Line)
            .ToList();
        return string.Join('\n', lines.TakeLast(linesMax));
    }

    private RegisterWrite Begin(RegisterWrite write)
    {
        _writes.Add(write.Value, write);
        return write;
    }

    private static bool IsIn(int datacenter, int view) => view == Everywhere || datacenter == Everywhere || datacenter == view;

    private static string Time(long? ticks) => ticks is { } known ? new TimeSpan(known).ToString() : "unknown";
}

/// <summary>One write. Values are unique.</summary>
public sealed class RegisterWrite(string value, string coordinator, long invoked)
{
    public string Coordinator { get; } = coordinator;

    public string Value { get; } = value;

    public long Invoked { get; } = invoked;

    public int Datacenter { get; init; }

    /// <summary>Whether the write applies only if the register has the value <see cref="Expected"/>.</summary>
    public bool IsConditional { get; init; }

    /// <summary>The value that a conditional write expects, or null if it expects the register to be empty.</summary>
    public string? Expected { get; init; }

    public long? Timestamp { get; set; }

    /// <summary>When the write was acknowledged. Null if it failed or its outcome is unknown.</summary>
    public long? Acknowledged { get; set; }
}

/// <param name="Value">The value read, or null if the register was empty.</param>
/// <param name="Timestamp">The write timestamp that the node returned.</param>
public sealed record RegisterRead(string? Value, long? Timestamp, long Invoked, long Returned, string Coordinator, int Datacenter = RegisterHistory.Everywhere)
{
    /// <summary>True if the read is allowed to return a stale value.</summary>
    public bool IsEventual { get; init; }

    /// <summary>The age that the read accepts; null if it accepts none.</summary>
    public TimeSpan? Age { get; init; }

    /// <summary>True if the value came from a failed conditional write's reply, which has no timestamp.</summary>
    public bool IsRefusal { get; init; }
}
