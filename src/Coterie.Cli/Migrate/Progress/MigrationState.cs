using System.Text.Json.Serialization;

namespace Coterie.Cli.Migrate.Progress;

/// <summary>The state that a migration keeps between runs.</summary>
/// <param name="Source">The source cluster's name. With the target's name, it ties the state to one pair of clusters.</param>
/// <param name="Began">Microseconds, shortly before the first run. Older target data was copied or was already there.</param>
internal sealed record MigrationState(int Version, string Source, string Target, long Began)
{
    public const int CurrentVersion = 1;

    /// <summary>How far an application's clock may lag behind this one before its writes to the target are mistaken for copies.</summary>
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(10);

    /// <summary>The run number. It gives values without a write time a later timestamp in each run.</summary>
    public int Run { get; set; }

    /// <summary>Whether the last run finished. If so, the next starts with the first range; otherwise with the unfinished ones.</summary>
    public bool IsComplete { get; set; }

    public SortedDictionary<string, TableProgress> Tables { get; init; } = new(StringComparer.Ordinal);

    /// <summary>In a target table that started empty, all data with a write time up to this one was copied.</summary>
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

/// <param name="SourceId">With <paramref name="TargetId"/>, detects a dropped and recreated table, whose copy starts over.</param>
/// <param name="HadRows">True if the target table was not empty at first. Each copied row is then recorded explicitly.</param>
/// <param name="Ranges">How many equal token ranges the table is copied in. It is fixed, since progress is kept by range index.</param>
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
