using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cli.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Cli.Bench;

/// <summary>The report that <c>bench --json</c> prints.</summary>
internal sealed record BenchReport
{
    public required string Workload { get; init; }

    /// <summary>The kind of keyspace: "leaderless" or "leader-based".</summary>
    public required string Keyspace { get; init; }

    public required string Consistency { get; init; }

    public required int Connections { get; init; }

    public required int InFlight { get; init; }

    /// <summary>Target requests per second. Null for closed-loop load, where each response triggers the next request.</summary>
    public required double? Rate { get; init; }

    public required int ValueBytes { get; init; }

    public required double Seconds { get; init; }

    public required long Operations { get; init; }

    public required double ThroughputPerSecond { get; init; }

    [JsonPropertyName("p50_ms")]
    public required double P50Ms { get; init; }

    [JsonPropertyName("p99_ms")]
    public required double P99Ms { get; init; }

    [JsonPropertyName("p999_ms")]
    public required double P999Ms { get; init; }

    public required double MaxMs { get; init; }

    public required IReadOnlyDictionary<string, long> Errors { get; init; }

    /// <summary>Verified workloads only: the number of acknowledged writes that were not found afterwards.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Lost { get; init; }

    /// <summary>Verified workloads only: the number of deleted or expired values that reappeared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Returned { get; init; }

    /// <summary>Verified workloads only: the number of writes that could not be read back for verification.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Unread { get; init; }

    /// <summary>Verified workloads only: writes that the cluster reported as not applied, but that were found.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? FailedFound { get; init; }

    /// <summary><c>--limit</c> only: frames per second that the processes exchanged, each counted once.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? FramesPerSecond { get; init; }

    /// <summary><c>--limit</c> only: the average number of frames that a node sent per flush.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? FramesPerFlush { get; init; }

    /// <summary><c>--limit</c> only: the baseline, in frames sent and received per second, of a raw loopback echo with equally many frames per flush.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? EchoFramesPerSecond { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(BenchReport))]
internal sealed partial class BenchJson : JsonSerializerContext;

/// <summary>Prints a report as JSON or as text. Progress goes to standard error, to keep standard output clean.</summary>
internal sealed class BenchOutput(bool json)
{
    public static BenchReport Describe(BenchSettings settings, LoadReport report) => new()
    {
        Workload = settings.Workload.ToString().ToLowerInvariant(),
        Keyspace = settings.LeaderBased ? "leader-based" : "leaderless",
        Consistency = ConsistencyLevelNames.Format(settings.Consistency),
        Connections = settings.Connections,
        InFlight = settings.InFlight,
        Rate = settings.Rate,
        ValueBytes = settings.ValueBytes,
        Seconds = report.Seconds,
        Operations = report.Operations,
        ThroughputPerSecond = report.ThroughputPerSecond,
        P50Ms = report.P50Ms,
        P99Ms = report.P99Ms,
        P999Ms = report.P999Ms,
        MaxMs = report.MaxMs,
        Errors = report.Errors,
    };

    public void Progress(string line)
    {
        if (!json)
        {
            Console.Error.WriteLine(line);
        }
    }

    public void Show(BenchReport report)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(report, BenchJson.Default.BenchReport));
            return;
        }

        var c = CultureInfo.InvariantCulture;
        var rows = new List<string[]>
        {
            new[] { "throughput", string.Create(c, $"{report.ThroughputPerSecond:N0} /s") },
            new[] { "p50", string.Create(c, $"{report.P50Ms:N2} ms") },
            new[] { "p99", string.Create(c, $"{report.P99Ms:N2} ms") },
            new[] { "p99.9", string.Create(c, $"{report.P999Ms:N2} ms") },
            new[] { "max", string.Create(c, $"{report.MaxMs:N2} ms") },
            new[] { "operations", string.Create(c, $"{report.Operations:N0}") },
        };
        rows.AddRange(report.Errors.Select(error => new[] { $"errors: {error.Key}", string.Create(c, $"{error.Value:N0}") }));
        if (report.Lost is { } lost)
        {
            rows.Add(["acknowledged and lost", string.Create(c, $"{lost:N0}")]);
            rows.Add(["removed or expired and there again", string.Create(c, $"{report.Returned:N0}")]);
            rows.Add(["could not be looked for", string.Create(c, $"{report.Unread:N0}")]);
            rows.Add(["said not to be done, and done", string.Create(c, $"{report.FailedFound:N0}")]);
        }

        if (report.FramesPerSecond is { } frames)
        {
            rows.Add(["frames", string.Create(c, $"{frames:N0} /s")]);
            rows.Add(["frames in a flush", string.Create(c, $"{report.FramesPerFlush:N1}")]);
            rows.Add(["frames of a raw echo", string.Create(c, $"{report.EchoFramesPerSecond:N0} /s")]);
        }

        ResultTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), [(report.Workload, false), (report.Consistency, true)], rows);
    }
}
