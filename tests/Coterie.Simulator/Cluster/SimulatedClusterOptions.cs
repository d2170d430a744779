using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Routing;
using Coterie.Model.Formats;
using Coterie.Model.Rows;
using Coterie.Node;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Kernel;
using Coterie.Storage;

namespace Coterie.Simulator.Cluster;

/// <summary>The configuration of a simulated cluster, including any planted mistakes.</summary>
public sealed record SimulatedClusterOptions
{
    public int Nodes { get; init; } = 3;

    /// <summary>With more than one, further nodes join beside each of the first <see cref="Nodes"/> when the cluster starts.</summary>
    public int NodesPerMachine { get; init; } = 1;

    /// <summary>Whether nodes are configured with host names. Each start then publishes the node's address in the simulated DNS.</summary>
    public bool HasNames { get; init; }

    /// <summary>The format level of the software version that the nodes start with.</summary>
    public FormatLevel Program { get; init; } = FormatLevel.Newest;

    /// <summary>The number of data centres. Nodes are assigned to them round-robin.</summary>
    public int Datacenters { get; init; } = 1;

    /// <summary>The time that bytes take from one data centre to another.</summary>
    public TimeSpan Distance { get; init; }

    /// <inheritdoc cref="SimulatedNetwork.LinkRate"/>
    public int? LinkRate { get; init; }

    /// <summary>The number of nodes in each data centre, which are numbered one after the other. Empty to use round-robin.</summary>
    public IReadOnlyList<int> DatacenterSizes { get; init; } = [];

    /// <summary>The number of racks. Nodes are assigned to them round-robin.</summary>
    public int Racks { get; init; } = 1;

    /// <summary>The maximum duration of a disk sync.</summary>
    public TimeSpan SyncLatencyMax { get; init; } = TimeSpan.FromMilliseconds(4);

    /// <summary>The maximum drift of a node's clocks, in parts per million.</summary>
    public double DriftPpmMax { get; init; } = 500;

    public string RackOf(int number) => $"rack{((number - 1) % Racks) + 1}";

    public string DatacenterOf(int number) =>
        DatacenterSizes.SelectMany(static (size, index) => Enumerable.Repeat($"dc{index + 1}", size)).ElementAtOrDefault(number - 1)
        ?? $"dc{((number - 1) % Datacenters) + 1}";

    /// <inheritdoc cref="InRegions"/>
    public static SimulatedClusterOptions Regions(params int[] sizes) => new SimulatedClusterOptions().InRegions(sizes);

    /// <summary>A cluster with these numbers of nodes in data centres that are a round trip of 70 ms apart.</summary>
    public SimulatedClusterOptions InRegions(params int[] sizes) =>
        this with { Nodes = sizes.Sum(), Datacenters = sizes.Length, DatacenterSizes = sizes, Distance = TimeSpan.FromMilliseconds(35) };

    /// <summary>The maximum initial offset of a node's wall clock.</summary>
    public TimeSpan ClockOffsetMax { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The storage engines' row merge function. Replace it to plant a mistake.</summary>
    public RowMergeFunction Merge { get; init; } = RowMerge.Merge;

    /// <summary>Returns a node's queues, each with its size and limit.</summary>
    public Func<CoterieNode, IEnumerable<QueueLevel>> QueueLevels { get; init; } = NodeQueues.Levels;

    /// <summary>Whether to check that purge horizons never fall. That holds only if no disk refuses writes.</summary>
    public bool WatchesHorizons { get; init; }

    /// <summary>Wraps each starting node's storage engine, to plant a storage mistake.</summary>
    public Func<IStorageEngine, IStorageEngine> Engine { get; init; } = static engine => engine;

    /// <summary>Tampers with each new peer connection to the given node, to plant a protocol mistake. Null for no tampering.</summary>
    public Func<SimulatedNode, IStreamTampering>? Tampering { get; init; }

    /// <summary>Wraps the coordinators that serve a node's DynamoDB requests, to plant a mistake in indexes or transactions.</summary>
    public Func<SimulatedNode, Coordinators, Coordinators> ItemCoordinators { get; init; } = static (_, own) => own;

    /// <summary>Wraps the coordinators of a node's sequencers, to plant a mistake in feeds.</summary>
    public Func<SimulatedNode, Coordinators, Coordinators> FeedCoordinators { get; init; } = static (_, own) => own;

    /// <summary>Whether a starting node learns that its machine went down with unsynced writes. False is a planted mistake.</summary>
    public bool NoticesLoss { get; init; } = true;

    /// <summary>Whether a node can find out that its disk is an earlier copy. False plants <see cref="Mistakes.EverNewStore"/>.</summary>
    public bool NoticesOldDisks { get; init; } = true;

    /// <summary>Whether a node finds the mark in a snapshot. False is a planted mistake: no rollback is then recorded.</summary>
    public bool NoticesRollbacks { get; init; } = true;

    /// <summary>Null if the nodes make and restore no backups.</summary>
    public Backups.SimulatedBackups? Backups { get; init; }

    /// <summary>Whether clients must log in and have their permissions checked.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>How long hints are stored for a node that is down. Zero turns hints off.</summary>
    public TimeSpan HintWindow { get; init; } = HintOptions.Default.Window;

    /// <summary>Changes every node's options, to plant a mistake or to shorten intervals.</summary>
    public Func<NodeOptions, NodeOptions> Configure { get; init; } = static options => options;
}
