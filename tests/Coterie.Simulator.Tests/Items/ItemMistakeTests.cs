using Coterie.Coordinator.Routing;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Items;

/// <summary>Proves that the DynamoDB API simulation can fail: the expected check must find each planted mistake.</summary>
public sealed class ItemMistakeTests
{
    private const string NoOrder = "no order of the operations";
    private const string Differs = "differs from its table";

    private static readonly ItemRun Crowded = ItemRuns.Crowded;

    /// <summary>Has no consistent Query, which would spot a missing index entry at once, so the final comparison must find it.</summary>
    private static readonly ItemRun LateReaders = ItemRuns.Indexes with
    {
        Span = TimeSpan.FromSeconds(15),
        Workload = ItemRuns.Indexes.Workload with { ConsistentQueryShare = 0, Round = TimeSpan.FromMilliseconds(250), ThinkTime = TimeSpan.FromMilliseconds(40) },
    };

    [Fact]
    public void A_consistent_read_that_any_replica_answers_is_found() =>
        (ItemRuns.Items with { Workload = ItemRuns.Items.Workload with { ReadsConsistently = false } }).MustBeFound(ItemRuns.Items, 10, NoOrder);

    [Fact]
    public void A_transaction_that_does_not_recheck_its_write_intents_is_found() => With(Crowded, TransactionMistakes.NoSecondLook).MustBeFound(Crowded, 20, NoOrder);

    [Fact]
    public void A_read_that_ignores_a_write_intent_is_found() => With(Crowded, TransactionMistakes.IgnoredHolds).MustBeFound(Crowded, 20, NoOrder);

    [Fact]
    public void A_record_that_is_removed_before_its_items_are_written_is_found() => With(Crowded, TransactionMistakes.RecordRemovedEarly).MustBeFound(Crowded, 20, NoOrder);

    [Fact]
    public void A_token_that_is_forgotten_is_found() => With(Crowded, TransactionMistakes.ForgottenTokens).MustBeFound(Crowded, 10, "was forgotten", "counted twice", NoOrder);

    [Fact]
    public void An_entry_that_is_never_removed_is_found() =>
        With(LateReaders, EntryMistakes.NeverRemoved).MustBeFound(LateReaders, 5, "entries that are not swept");

    [Fact]
    public void An_entry_that_is_written_after_its_item_is_found() => With(LateReaders, EntryMistakes.WrittenLate).MustBeFound(LateReaders, 20, Differs);

    [Fact]
    public void An_entry_removed_while_its_write_is_in_flight_is_found() => With(LateReaders, EntryMistakes.RemovedEarly).MustBeFound(LateReaders, 20, Differs);

    [Theory]
    [InlineData(TableMode.Global)]
    [InlineData(TableMode.Agreed)]
    public void A_removal_that_does_not_ask_whether_the_item_is_still_expired_is_found(TableMode mode) => MustBeFoundInExpiry(mode, ExpiryMistakes.NoCondition);

    [Fact]
    public void A_removal_that_wins_over_a_later_eventual_put_is_found() => MustBeFoundInExpiry(TableMode.Eventual, ExpiryMistakes.StampedByClock);

    /// <summary>Delays expiry scans, so that in each round clients extend the TTL of several items that the scan found.</summary>
    private static void MustBeFoundInExpiry(TableMode mode, Func<SimulatedNode, Coordinators, Coordinators> mistake)
    {
        Searching((node, own) => mistake(node, Late(node, own))).MustBeFound(Searching(Late), 3, "was removed although its time was moved on");

        ExpiryRun Searching(Func<SimulatedNode, Coordinators, Coordinators> coordinators) =>
            new() { Mode = mode, Faults = FaultOptions.None, Cluster = new() { ItemCoordinators = coordinators } };

        static Coordinators Late(SimulatedNode node, Coordinators own) => new DelayedExpiryScans(node, own).All;
    }

    private static ItemRun With(ItemRun run, Func<SimulatedNode, Coordinators, Coordinators> mistake) => run with { Cluster = run.Cluster with { ItemCoordinators = mistake } };
}
