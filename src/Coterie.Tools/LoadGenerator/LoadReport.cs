namespace Coterie.Tools.LoadGenerator;

/// <summary>The results of a load run. Latencies are in milliseconds; at a fixed rate they start at the scheduled send time.</summary>
public sealed record LoadReport(
    long Operations,
    double Seconds,
    double ThroughputPerSecond,
    double P50Ms,
    double P99Ms,
    double P999Ms,
    double MaxMs,
    IReadOnlyDictionary<string, long> Errors);
