using Coterie.Dynamo.Tables;
using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Runs;

/// <summary>Simulation runs for DynamoDB items, transactions and indexes.</summary>
public static class ItemRuns
{
    public static ItemRun Items { get; } = ClocksApart(new ItemRun(), TimeSpan.FromHours(1));

    public static ItemRun AgreedItems { get; } = In(TableMode.Agreed, Items);

    /// <summary>Clock skew exceeds the transaction timeout, so nodes abort each other's transactions in flight.</summary>
    public static ItemRun Transactions { get; } = ClocksApart(new ItemRun { Workload = new() { TransactionShare = 0.5 } }, TimeSpan.FromSeconds(4));

    /// <summary>Five nodes, so that a transaction's record and its items are in different Raft groups.</summary>
    public static ItemRun FiveNodeTransactions { get; } = Transactions with { Cluster = Transactions.Cluster with { Nodes = 5 } };

    public static ItemRun AgreedTransactions { get; } = In(TableMode.Agreed, Transactions);

    public static ItemRun Indexes { get; } = new()
    {
        Cluster = new() { Configure = Hurried.Members },
        Workload = new() { HasIndexes = true, TransactionShare = 0.2, Round = TimeSpan.FromSeconds(1.5) },
    };

    public static ItemRun AgreedIndexes { get; } = In(TableMode.Agreed, Indexes);

    /// <summary>Nodes with slow clocks timestamp their puts just above the value that they read, which produces ties.</summary>
    public static ItemRun EventualIndexes { get; } = ClocksApart(In(TableMode.Eventual, Indexes with { Workload = Indexes.Workload with { TransactionShare = 0 } }), TimeSpan.FromSeconds(4));

    /// <summary>A short run with almost no think time and some slow links, so that requests interleave at every step.</summary>
    public static ItemRun Crowded { get; } = new()
    {
        Span = TimeSpan.FromSeconds(6),
        Cluster = new() { Nodes = 5 },
        Faults = FaultOptions.None with { SlowLink = 2, Repair = 1, SlowLinkMax = TimeSpan.FromMilliseconds(60), PauseMax = TimeSpan.FromMilliseconds(400) },
        Workload = new() { Clients = 6, TransactionShare = 0.15, Round = TimeSpan.FromMilliseconds(500), ThinkTime = TimeSpan.FromMilliseconds(5) },
    };

    public static ItemRun CrowdedIndexes { get; } = Crowded with { Workload = Crowded.Workload with { HasIndexes = true } };

    public static ItemRun CrowdedAgreedIndexes { get; } = In(TableMode.Agreed, CrowdedIndexes);

    /// <summary>A stream of items that are written singly and in transactions, while an index is filled.</summary>
    public static ItemRun Stream { get; } = Indexes with { Cluster = Indexes.Cluster with { Nodes = 5 }, Workload = Indexes.Workload with { HasStream = true } };

    /// <summary>Streams that are turned off and on, with clocks that are an hour apart.</summary>
    public static ItemRun SwitchedStreams { get; } = Items with { Workload = new() { HasStream = true, SwitchShare = 0.02 } };

    /// <summary>Has enough clients for changes of an item to be combined at a node.</summary>
    public static ItemRun CrowdedStream { get; } = Crowded with { Workload = Crowded.Workload with { HasStream = true, Clients = 10 }, Span = TimeSpan.FromSeconds(3) };

    private static ItemRun In(TableMode mode, ItemRun run) => run with { Workload = run.Workload with { Mode = mode } };

    private static ItemRun ClocksApart(ItemRun run, TimeSpan apart) => run with
    {
        Cluster = run.Cluster with { ClockOffsetMax = apart, Configure = options => OwnClocks.WithAnySkew(run.Cluster.Configure(options)) },
        Faults = new() { ClockStepMax = apart },
    };
}
