using Coterie.Coordinator.Routing;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Items;

/// <summary>DynamoDB's items, transactions, indexes and expiry under all faults.</summary>
public sealed class ItemTests
{
    private const string Repeated = "transaction succeeded when it was repeated";
    private const string Swept = "dead entries were left to sweep";

    [Fact]
    public void Items_are_linearizable() => ItemRuns.Items.MustHold(2, "PutItem: ConditionalCheckFailedException", "UpdateItem: no answer");

    [Fact]
    public void Paxos_items_are_linearizable() => ItemRuns.AgreedItems.MustHold(2, "PutItem: ConditionalCheckFailedException");

    [Fact]
    [Quick]
    public void Transactions_are_serializable_and_a_token_counts_once() =>
        ItemRuns.FiveNodeTransactions.MustHold(3, Repeated, "UpdateItem: TransactionConflictException");

    [Fact]
    public void Paxos_transactions_are_serializable() => ItemRuns.AgreedTransactions.MustHold(2, Repeated);

    /// <summary>A node with a fast clock finds pending transactions overdue, but they finish normally before that node tries to end them.</summary>
    [Fact]
    public void A_transaction_that_is_ended_twice_keeps_its_token() => WithDelays(static (node, own) => new DelayedExpiryScans(node, own).All)
        .MustHold(2);

    [Fact]
    public void A_write_intent_that_arrives_after_its_transaction_ended_is_removed() => WithDelays(static (node, own) => new DelayedWriteIntents(node, own).All)
        .MustHold(1, "hold outlived its record");

    [Fact]
    public void A_consistent_query_has_each_moving_item_once() => ItemRuns.CrowdedIndexes.MustHold(1, "query of by_pr");

    [Fact]
    [Quick]
    public void Indexes_end_up_equal_to_their_table() => ItemRuns.Indexes.MustHold(3, "index added", "query of by_gr", Swept);

    [Fact]
    public void An_index_ends_up_equal_to_its_Paxos_table() => ItemRuns.AgreedIndexes.MustHold(5, Swept);

    [Fact]
    public void An_index_ends_up_equal_to_its_eventual_table() => ItemRuns.EventualIndexes.MustHold(2, Swept);

    [Fact]
    public void Items_keep_their_guarantees_during_membership_changes() => MemberRuns.Items.MustHold(1);

    [Theory]
    [Quick]
    [InlineData(TableMode.Global)]
    [InlineData(TableMode.Agreed)]
    [InlineData(TableMode.Eventual)]
    public void Items_expire_unless_their_TTL_is_extended(TableMode mode) =>
        new ExpiryRun { Mode = mode }.MustHold(1, "item expired", "time moved on");

    private static ItemRun WithDelays(Func<SimulatedNode, Coordinators, Coordinators> delays) => ItemRuns.Transactions with
    {
        Span = TimeSpan.FromSeconds(12),
        Faults = FaultOptions.None,
        Cluster = ItemRuns.Transactions.Cluster with { ClockOffsetMax = TimeSpan.FromSeconds(30), ItemCoordinators = delays },
        Workload = ItemRuns.Transactions.Workload with { TransactionShare = 0.8, Round = TimeSpan.FromMilliseconds(30), ThinkTime = TimeSpan.FromMilliseconds(40) },
    };
}
