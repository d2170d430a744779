using Coterie.Node;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Swarm;

/// <summary>The sizes to which a seed shrinks the nodes' limits.</summary>
internal static class SmallLimits
{
    /// <summary>The bytes that stand for one further row or entry, in limits that count bytes.</summary>
    private const int RowBytes = 128;

    /// <summary>The writes that a node queues at once when it begins to repair. A shorter queue would always be full.</summary>
    private const int BurstWrites = 16;

    /// <summary>The most rows that a workload's condition reads. They must fit in one page.</summary>
    private const int ConditionRows = 16;

    /// <summary>The requests that leave a feed's sequencers room beside the clients, and keep up with them.</summary>
    private const int SequencerRequests = 16;

    /// <summary>The most items that a workload's request reads at once, as a page of an index does. They must fit in the window.</summary>
    private const int ItemsOfRequest = 16;

    /// <summary>The rows that let a far move end within a run's limit. Each half of a summary takes about four round trips.</summary>
    private const int FarSummaryRows = 64;

    /// <summary>The rows that let a far copy end within a run's limit. Each page takes a round trip.</summary>
    private const int FarCopiedRows = 16;

    /// <summary>The bursts that hold a far replay's smallest window. With less room, it pauses for seconds after a few hints.</summary>
    private const int FarBursts = 2;

    /// <summary>The reads that let a far leader end abandoned batches in time. All nodes retry theirs at the same moment.</summary>
    private const int FarReads = 8;

    /// <summary>The messages that let a far leader remove expired items within a run's minute. A pass sends its removals at once.</summary>
    private const int FarRemovals = 16;

    private static readonly Feature[] WithItems =
        [Feature.PaxosItems, Feature.RegionalItems, Feature.EventualItems, Feature.ExpiringItems];

    private static readonly Feature[] WithFeeds =
        [Feature.Feed, Feature.Projection, Feature.LeaderFeed, Feature.LeaderItems, Feature.Events];

    /// <summary>The features that make no conditional writes, not even for a feed or a transaction.</summary>
    private static readonly Feature[] WithoutConditions =
    [
        Feature.Quorum, Feature.WritesAtAll, Feature.WritesAtOne, Feature.WritesAtAny, Feature.LocalQuorum, Feature.EachQuorum,
        Feature.ServerTimestamps, Feature.LoggedBatches, Feature.UnloggedBatches, Feature.Counters, Feature.Carts, Feature.Collections,
        Feature.Rows, Feature.SweptRows, Feature.IndexedRows, Feature.ExpiringRows, Feature.MaxTtl, Feature.SchemaChanges,
        Feature.TableChanges,
    ];

    /// <summary>The number of rows, entries or requests that the limit allows. It does not depend on the plan's other limits.</summary>
    public static int SizeOf(Limit limit, ulong seed, IEnumerable<Feature> features, bool isFarApart)
    {
        var random = new SeededRandom(seed, $"limit {limit}");
        var size = random.Chance(0.4) ? 1 : random.Next(2, 17);
        return limit switch
        {
            Limit.ReadPage when features.Except(WithoutConditions).Any() => size + ConditionRows,
            Limit.CoordinatorWindow when features.Intersect(WithFeeds).Any() => size + SequencerRequests,
            Limit.CoordinatorWindow when features.Intersect(WithItems).Any() => size + ItemsOfRequest,
            Limit.RepairSummary when isFarApart => size + FarSummaryRows,
            Limit.CopiedPage when isFarApart => size + FarCopiedRows,
            Limit.WriterQueue when isFarApart => size + FarBursts,
            Limit.RaftWindow when isFarApart && features.Contains(Feature.ExpiringItems) => size + FarRemovals,
            Limit.RaftWindow when isFarApart && features.Contains(Feature.LeaderBatches) => size + FarReads,
            _ => size,
        };
    }

    public static NodeOptions Apply(NodeOptions node, Limit limit, int size)
    {
        var (bytes, steps, raft) = (1 + ((size - 1) * RowBytes), node.Steps, node.Groups.Raft);
        return limit switch
        {
            Limit.ReadPage => node with { Steps = steps with { ReadEntries = size } },
            Limit.SweepPass => node with { Steps = steps with { SweptLeaves = size, SweptPassEntries = size } },
            Limit.SweepStep => node with { Steps = steps with { SweptEntries = size, DroppedColumnRows = size } },
            Limit.IndexStep => node with
            {
                Steps = steps with { IndexedRows = size, SweptIndexEntries = size },
                Indexes = node.Indexes with { SweptEntriesMin = size },
            },
            Limit.RepairSummary => node with { Steps = steps with { SummarizedRows = size + 1 } },
            Limit.CopiedPage => node with { Steps = steps with { CopiedBytes = bytes } },
            Limit.HintChunk => node with { Steps = steps with { Hints = size } },
            Limit.WriterBatch => node with { Writer = node.Writer with { BatchBytesMax = bytes } },
            Limit.WriterQueue => node with { Writer = node.Writer with { QueuedWritesMax = size * BurstWrites } },
            Limit.RaftMessage => node with
            {
                Groups = node.Groups with { Raft = raft with { MessageBytesMax = bytes, ApplyBytesMax = bytes } },
            },
            Limit.RaftWindow => node with { Groups = node.Groups with { Raft = raft with { InFlightMax = size, PendingReadsMax = size } } },
            Limit.RaftLog => node with { Groups = node.Groups with { LogBytesMax = bytes } },
            Limit.MetadataLog => node with { MetadataLog = node.MetadataLog with { EntriesKept = size } },
            Limit.RowCache => node with { RowCacheBytes = 8 * bytes },

            // The shards of all feeds share it, and each needs room for a key.
            Limit.FeedOutbox => node with { FeedOutboxBytes = size * 1024 },
            Limit.LaterWrites => node with { Leaves = node.Leaves with { LaterBytesMax = bytes, HotMax = size - 1 } },
            Limit.RecentKeys => node with { Leaves = node.Leaves with { RecentMax = size } },
            Limit.CoordinatorWindow => node with
            {
                Coordinator = node.Coordinator with { WritesInFlightMax = size, ReadsInFlightMax = size },
            },

            // Two of these seldom overlap on one node, so the smallest limit drops them all.
            Limit.BackgroundRepairs => node with { Coordinator = node.Coordinator with { BackgroundRepairsMax = size - 1 } },
            _ => throw new ArgumentOutOfRangeException(nameof(limit)),
        };
    }
}
