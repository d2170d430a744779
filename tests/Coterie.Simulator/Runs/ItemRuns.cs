using Coterie.Dynamo.Tables;
using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Runs;

/// <summary>The runs of DynamoDB's items, transactions and indexes.</summary>
public static class ItemRuns
{
    public static ItemRun Items { get; } = ClocksApart(new ItemRun(), TimeSpan.FromHours(1));

    public static ItemRun AgreedItems { get; } = In(TableMode.Agreed, Items);

    /// <summary>Clocks differ by more than a transaction is given, so that nodes give up each other's while they are under way.</summary>
    public static ItemRun Transactions { get; } = ClocksApart(new ItemRun { Workload = new() { TransactionShare = 0.5 } }, TimeSpan.FromSeconds(4));

    /// <summary>A transaction's record and its items are in different groups.</summary>
    public static ItemRun FiveNodeTransactions { get; } = Transactions with { Cluster = Transactions.Cluster with { Nodes = 5 } };

    public static ItemRun AgreedTransactions { get; } = In(TableMode.Agreed, Transactions);

    public static ItemRun Indexes { get; } = new()
    {
        Cluster = new() { Configure = Hurried.Members },
        Workload = new() { HasIndexes = true, TransactionShare = 0.2, Round = TimeSpan.FromSeconds(1.5) },
    };

    public static ItemRun AgreedIndexes { get; } = In(TableMode.Agreed, Indexes);

    /// <summary>Nodes whose clocks are behind stamp their puts just above what they have read, and so alike.</summary>
    public static ItemRun EventualIndexes { get; } = ClocksApart(In(TableMode.Eventual, Indexes with { Workload = Indexes.Workload with { TransactionShare = 0 } }), TimeSpan.FromSeconds(4));

    /// <summary>Clients that hardly pause, for a few seconds, and some slow links: they meet each other between any two steps.</summary>
    public static ItemRun Crowded { get; } = new()
    {
        Span = TimeSpan.FromSeconds(6),
        Cluster = new() { Nodes = 5 },
        Faults = FaultOptions.None with { SlowLink = 2, Repair = 1, SlowLinkMax = TimeSpan.FromMilliseconds(60), PauseMax = TimeSpan.FromMilliseconds(400) },
        Workload = new() { Clients = 6, TransactionShare = 0.15, Round = TimeSpan.FromMilliseconds(500), ThinkTime = TimeSpan.FromMilliseconds(5) },
    };

    public static ItemRun CrowdedIndexes { get; } = Crowded with { Workload = Crowded.Workload with { HasIndexes = true } };

    public static ItemRun CrowdedAgreedIndexes { get; } = In(TableMode.Agreed, CrowdedIndexes);

    private static ItemRun In(TableMode mode, ItemRun run) => run with { Workload = run.Workload with { Mode = mode } };

    private static ItemRun ClocksApart(ItemRun run, TimeSpan apart) => run with
    {
        Cluster = run.Cluster with { ClockOffsetMax = apart, Configure = options => run.Cluster.Configure(options) with { Transport = options.Transport with { ClockSkewMax = null } } },
        Faults = new() { ClockStepMax = apart },
    };
}
