using System.Globalization;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;

namespace Coterie.Campaigns;

/// <summary>The command-line options of a campaign.</summary>
internal sealed record CampaignOptions
{
    public const string All = "all";

    public static readonly string Usage = $"""
        coterie-sim runs whole clusters on one thread under seeds, and checks what they promise.

          --seeds A-B       the seeds of each workload; A alone: that seed, twice; fresh: new ones, without end (default 1-100)
          --workload NAME   one workload, or several with commas (default all)
          --with NAMES      only the swarm, and only its seeds that choose all these features, faults and layouts
          --without NAMES   run the swarm without these features, faults, small limits and events of the past
          --halve N         halve the time of the swarm's faults N times
          --no-shrink       do not look for the smallest plan in which a seed of the swarm fails
          --again           also run the seeds that have passed on these sources
          --tally           instead: count the seeds that have run, for each commit
          --hours H         start no seed after so many hours of real time
          --parallel P      threads, each with a simulation of its own (default: cores)
          --crash-images N  instead: so many images of a real store, killed, cut off or damaged, each opened and checked
          --json            the summary as JSON
          --record DIR      where outcomes are kept (default artifacts/campaigns)
          --build NAME      under which name they are kept (default: the last commit that changed the sources)

        Workloads: {string.Join(", ", RunCatalog.Names)}
        Features, faults, layouts, limits and events: {string.Join(", ", SwarmPlan.Traits)}
        Ends with 0 if nothing was found, 1 if something was, 2 if it was asked wrongly.
        """;

    public IReadOnlyList<string> Workloads { get; init; } = [];

    /// <summary>The features, faults and layouts that a seed of the swarm must choose. The other seeds are left out.</summary>
    public IReadOnlyList<Enum> Traits { get; init; } = [];

    public ulong FirstSeed { get; init; } = 1;

    public ulong LastSeed { get; init; } = 100;

    /// <summary>Whether the campaign chooses seeds that have never run, instead of <see cref="FirstSeed"/> and the following.</summary>
    public bool HasFreshSeeds { get; init; }

    public Reduction Reduction { get; init; } = Reduction.None;

    public bool Shrinks { get; init; } = true;

    /// <summary>The directory of the <see cref="SeedRecord"/>; null if nothing is recorded.</summary>
    public string? Record { get; init; }

    /// <inheritdoc cref="RecordedSeed.Build"/>
    public string Build { get; init; } = "unnamed";

    /// <summary>Whether seeds run although the record says that they have passed.</summary>
    public bool RepeatsPassed { get; init; }

    public bool IsTally { get; init; }

    /// <summary>Null if there is no time limit.</summary>
    public TimeSpan? TimeLimit { get; init; }

    public int Parallel { get; init; } = Environment.ProcessorCount;

    /// <summary>The number of crash images to check, or 0 to run seeds instead.</summary>
    public int CrashImages { get; init; }

    public bool IsJson { get; init; }

    /// <returns>Null for invalid arguments or --help; <paramref name="problem"/> then holds the text to print.</returns>
    public static CampaignOptions? Parse(IReadOnlyList<string> arguments, out string problem)
    {
        problem = "";
        var options = new CampaignOptions { Workloads = [.. RunCatalog.All] };
        for (var index = 0; index < arguments.Count; index++)
        {
            var name = arguments[index];
            if (name is "--help" or "-h")
            {
                problem = Usage;
                return null;
            }

            if (options.With(name) is { } switched)
            {
                options = switched;
                continue;
            }

            var value = index + 1 < arguments.Count ? arguments[++index] : "";
            if (options.With(name, value) is not { } changed)
            {
                problem = $"coterie-sim: {name} {value}: not understood; --help says what is";
                return null;
            }

            options = changed;
        }

        if (!options.Reduction.IsNone && !options.Workloads.All(static name => RunCatalog.Find(name) is SwarmRun))
        {
            problem = "coterie-sim: --without and --halve need --workload swarm or swarm-past";
            return null;
        }

        return options;
    }

    /// <summary>The traits with these names; null if one is unknown.</summary>
    private static List<Enum>? TraitsIn(string names)
    {
        var wanted = names.Split(',').ToHashSet();
        var traits = SwarmPlan.Traits.Where(trait => wanted.Contains(trait.ToString())).ToList();
        return traits.Count == wanted.Count ? traits : null;
    }

    private CampaignOptions? With(string name) => name switch
    {
        "--json" => this with { IsJson = true },
        "--again" => this with { RepeatsPassed = true },
        "--tally" => this with { IsTally = true },
        "--no-shrink" => this with { Shrinks = false },
        _ => null,
    };

    private CampaignOptions? With(string name, string value)
    {
        switch (name)
        {
            case "--seeds" when value == "fresh":
                return this with { HasFreshSeeds = true };
            case "--seeds":
                var range = value.Split('-');
                return range.Length is 1 or 2
                    && ulong.TryParse(range[0], NumberStyles.None, CultureInfo.InvariantCulture, out var first)
                    && ulong.TryParse(range[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var last)
                    && first > 0 && first <= last
                    ? this with { FirstSeed = first, LastSeed = last, HasFreshSeeds = false }
                    : null;
            case "--workload":
                var names = value.Split(',', StringSplitOptions.RemoveEmptyEntries);
                return names is [All] ? this with { Workloads = [.. RunCatalog.All] }
                    : names.Length > 0 && names.All(static one => RunCatalog.Names.Contains(one)) ? this with { Workloads = names }
                    : null;
            case "--with":
                return TraitsIn(value) is { } traits && traits.TrueForAll(trait => Exclusions.Allow(trait, traits))
                    ? this with { Workloads = [RunCatalog.Swarm], Traits = traits }
                    : null;
            case "--without":
                return TraitsIn(value) is { } without && !without.Exists(static trait => trait is Layout)
                    ? this with { Reduction = Reduction with { Without = [.. without] } }
                    : null;
            case "--halve":
                return int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var times) && times <= Reduction.HalvingsMax
                    ? this with { Reduction = Reduction with { Halvings = times } }
                    : null;
            case "--record":
                return value.Length > 0 ? this with { Record = value } : null;
            case "--build":
                return value.Length > 0 && !value.Any(char.IsWhiteSpace) ? this with { Build = value } : null;
            case "--hours":
                return double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var hours) && hours is > 0 and < 10_000
                    ? this with { TimeLimit = TimeSpan.FromHours(hours) }
                    : null;
            case "--parallel":
                return int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var threads) && threads is > 0 and <= 256
                    ? this with { Parallel = threads }
                    : null;
            case "--crash-images":
                return int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var images) && images > 0 ? this with { CrashImages = images } : null;
            default:
                return null;
        }
    }
}
