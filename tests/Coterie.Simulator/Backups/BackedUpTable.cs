using System.Buffers.Binary;
using Coterie.Simulator.Client;

namespace Coterie.Simulator.Backups;

/// <summary>A CQL table that holds a value for each key, and the statements with which one kind of write sets and deletes it.</summary>
/// <remarks>
/// In the statements, <c>$t</c> stands for the table, <c>$k</c> for the key, <c>$j</c> for its twin and <c>$v</c> for the value.
/// <c>$line</c> is a UUID for the value, and <c>$earlier</c> lists those of the key's earlier values.
/// </remarks>
internal sealed record BackedUpTable(string Name)
{
    private const string Swept = "WITH gc_grace_seconds = 0";
    private const string Plain = $"(k bigint PRIMARY KEY, v bigint) {Swept}";
    private const string SetPlain = "UPDATE $t SET v = $v WHERE k = $k";
    private const string DeletePlain = "DELETE FROM $t WHERE k = $k";

    public static BackedUpTable Stamped { get; } = new("free.stamped") { Definition = $"{Plain} AND timestamps = 'server'" };

    /// <summary>A table that is written only at the start of a run, so that later backups share its files.</summary>
    public static BackedUpTable Still { get; } = new("free.still");

    public static IReadOnlyList<BackedUpTable> Others { get; } =
    [
        new("free.plain"),
        new("led.plain"),
        new("free.counted")
        {
            Definition = "(k bigint PRIMARY KEY, v counter)",
            Set = "UPDATE $t SET v = v + 1 WHERE k = $k",
            IsCounter = true,
        },
        new("free.agreed") { Set = $"{SetPlain} IF v != -1", Delete = $"{DeletePlain} IF v != -1", HasOwnTimestamps = true },
        new("free.expiring") { Set = "UPDATE $t USING TTL 1000000 SET v = $v WHERE k = $k" },
        new("free.ranges")
        {
            Definition = $"(p int, k bigint, v bigint, PRIMARY KEY (p, k)) {Swept}",
            Set = "UPDATE $t SET v = $v WHERE p = 0 AND k = $k",
            Delete = "DELETE FROM $t WHERE p = 0 AND k >= $k AND k <= $k",
        },
        new("free.added")
        {
            Definition = $"(k bigint, line uuid, v bigint, PRIMARY KEY (k, line)) {Swept} AND conflicts = 'add_wins'",
            Set = "INSERT INTO $t (k, line, v) VALUES ($k, $line, $v)",
            Delete = "DELETE FROM $t WHERE k = $k AND line IN ($earlier)",
            HasOwnTimestamps = true,
        },
        Elements("free.elements"),
        Elements("led.elements"),
        Batched("free.batched"),
        Batched("led.batched"),
    ];

    public string Definition { get; init; } = Plain;

    public bool IsCounter { get; private init; }

    /// <summary>Whether the statements refuse a client's timestamp.</summary>
    public bool HasOwnTimestamps { get; private init; }

    public bool HasTwins => Set.Contains("$j", StringComparison.Ordinal);

    private string Set { get; init; } = SetPlain;

    private string Delete { get; init; } = DeletePlain;

    private bool IsOneMap { get; init; }

    /// <param name="value">Null to delete the key.</param>
    /// <param name="earlier">The values that the key has been given.</param>
    public string StatementFor(long key, long? value, IEnumerable<long> earlier) => (value is null ? Delete : Set)
        .Replace("$line", LineOf(value ?? 0), StringComparison.Ordinal)
        .Replace("$earlier", string.Join(", ", earlier.Prepend(0).Select(LineOf)), StringComparison.Ordinal)
        .Replace("$t", Name, StringComparison.Ordinal)
        .Replace("$k", $"{key}", StringComparison.Ordinal)
        .Replace("$j", $"{key + KeyHistory.Twin}", StringComparison.Ordinal)
        .Replace("$v", $"{value}", StringComparison.Ordinal);

    /// <summary>Reads the value of each key. An add-wins table has a row for each value of a key, and the latest value counts.</summary>
    public Dictionary<long, long> Read(Func<string, CqlAnswer> ask) => IsOneMap
        ? ask($"SELECT m FROM {Name}").Rows.SelectMany(static row => CollectionValue.IntsToTexts(row[0]))
            .ToDictionary(static one => (long)one.Key, static one => long.Parse(one.Value, provider: null))
        : ask($"SELECT k, v FROM {Name}").Rows.GroupBy(static row => Long(row[0]), static row => Long(row[1]))
            .ToDictionary(static values => values.Key, static values => values.Max());

    private static string LineOf(long value) => $"00000000-0000-4000-8000-{value:x12}";

    private static long Long(byte[]? value) => BinaryPrimitives.ReadInt64BigEndian(value);

    private static BackedUpTable Elements(string name) => new(name)
    {
        Definition = $"(p int PRIMARY KEY, m map<int, text>) {Swept}",
        Set = "UPDATE $t SET m[$k] = '$v' WHERE p = 0",
        Delete = "DELETE m[$k] FROM $t WHERE p = 0",
        IsOneMap = true,
    };

    private static BackedUpTable Batched(string name) => new(name)
    {
        Set = $"BEGIN BATCH {SetPlain}; UPDATE $t SET v = $v WHERE k = $j; APPLY BATCH",
        Delete = $"BEGIN BATCH {DeletePlain}; DELETE FROM $t WHERE k = $j; APPLY BATCH",
    };
}
