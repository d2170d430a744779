using System.Text.Json.Serialization;

namespace Coterie.Cli.Migrate.Progress;

/// <summary>The state that a migration keeps between runs.</summary>
/// <param name="Source">The source cluster's name. With the target's name, it ties the state to one pair of clusters.</param>
/// <param name="Began">A time shortly before the first run, in Unix microseconds. Older data in the target is a copy or predates the migration.</param>
internal sealed record MigrationState(int Version, string Source, string Target, long Began)
{
    public const int CurrentVersion = 1;

    /// <summary>How far an application's clock may lag behind this machine's before the application's writes to the target are mistaken for copies.</summary>
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(10);

    /// <summary>The run number. It is added to the timestamp for values whose write time is unknown, so that each run overwrites the previous copy.</summary>
    public int Run { get; set; }

    /// <summary>Whether the last run finished. If so, the next run starts again at the first token range; otherwise at the unfinished ranges.</summary>
    public bool IsComplete { get; set; }

    public SortedDictionary<string, TableProgress> Tables { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The write time up to which all data in a target table came from this migration, provided that the table started empty.</summary>
    [JsonIgnore]
    public long CopiedUpTo => Began + Run;

    public static MigrationState Begin(string source, string target, DateTimeOffset now) =>
        new(CurrentVersion, source, target, (now - ClockSkewMax - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);

    public void BeginRun()
    {
        Run++;
        foreach (var table in Tables.Values.Where(_ => IsComplete))
        {
            table.Done.Clear();
        }

        IsComplete = false;
    }
}

/// <param name="SourceId">The source table's id. If it or <paramref name="TargetId"/> changes, the table was recreated and its copy starts over.</param>
/// <param name="HadRows">True if the target table was not empty at first. Each copied row is then recorded explicitly.</param>
/// <param name="Ranges">How many equal token ranges the table is copied in. The number is fixed, since progress is kept by range index.</param>
internal sealed record TableProgress(Guid SourceId, Guid TargetId, bool HadRows, int Ranges)
{
    /// <summary>The indexes of the ranges that have been copied since the last complete run.</summary>
    public SortedSet<int> Done { get; init; } = [];

    [JsonIgnore]
    public IEnumerable<int> Left => Enumerable.Range(0, Ranges).Where(range => !Done.Contains(range));
}

[JsonSourceGenerationOptions(WriteIndented = false)]
[JsonSerializable(typeof(MigrationState))]
internal sealed partial class MigrationStateJson : JsonSerializerContext;
