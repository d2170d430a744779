using System.Collections.Immutable;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Quorum;

namespace Coterie.WebConsole.Quorum;

/// <summary>The choices that the quorum page offers.</summary>
internal static class QuorumSettings
{
    /// <summary>The steps of the slider for a node's availability, from one nine to five.</summary>
    public static ImmutableArray<double> NodeAvailabilities { get; } = [.9, .95, .98, .99, .995, .998, .999, .9995, .9999, .99999];

    public static ImmutableArray<QuorumPreset> Presets { get; } =
    [
        new("Balanced", "3", "QUORUM", "QUORUM"),
        new("Fast and stale", "3", "ONE", "ONE"),
        new("Cheap reads", "3", "ONE", "ALL"),
        new("Five copies", "5", "QUORUM", "QUORUM"),
        new("Two data centres, local writes", "3,3", "LOCAL_QUORUM", "LOCAL_QUORUM"),
        new("Two data centres, writes to both", "3,3", "LOCAL_QUORUM", "EACH_QUORUM"),
    ];

    /// <summary>The CQL names of the consistency levels that this replica layout can satisfy.</summary>
    public static IEnumerable<string> Levels(ReplicaLayout layout, bool writes)
    {
        foreach (var level in new[]
        {
            ConsistencyLevel.One, ConsistencyLevel.Two, ConsistencyLevel.Three, ConsistencyLevel.Quorum, ConsistencyLevel.All,
            ConsistencyLevel.LocalOne, ConsistencyLevel.LocalQuorum, ConsistencyLevel.EachQuorum, ConsistencyLevel.Any,
        })
        {
            var name = ConsistencyLevelNames.Format(level);
            if (QuorumSide.TryParse(name, writes ? 'W' : 'R', layout, 0, out _, out _))
            {
                yield return name;
            }
        }
    }

    /// <summary>Returns the slider step nearest to an availability.</summary>
    public static int NearestStep(double nodeUp) =>
        Enumerable.Range(0, NodeAvailabilities.Length).MinBy(step => Math.Abs(Math.Log10(1 - NodeAvailabilities[step]) - Math.Log10(1 - nodeUp)));

    public static string Milliseconds(double value) => $"{Figures.Plain(value)} ms";

    /// <summary>Formats a downtime in the most compact unit, from milliseconds to hours.</summary>
    public static string Downtime(double minutes) => minutes switch
    {
        0 => "none",
        < 1.0 / 60_000 => "less than 1 ms",
        < 1.0 / 60 => (minutes * 60_000).ToString("0", CultureInfo.InvariantCulture) + " ms",
        < 1 => (minutes * 60).ToString("0.#", CultureInfo.InvariantCulture) + " s",
        < 120 => minutes.ToString("0.#", CultureInfo.InvariantCulture) + " min",
        _ => (minutes / 60).ToString("0.#", CultureInfo.InvariantCulture) + " h",
    };
}

internal sealed record QuorumPreset(string Name, string Replicas, string Read, string Write);
