using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Collections;

/// <summary>Tests maps and sets in clusters under faults. Each element must equal the merge of all writes to it.</summary>
public sealed class CollectionTests
{
    private static readonly CollectionRun Faulty = new();

    [Fact]
    public void Without_faults_collections_hold_the_written_elements() =>
        new CollectionRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(8) }.MustHold(4);

    [Fact]
    [Quick]
    public void Under_faults_no_element_is_lost_and_none_comes_back() =>
        Faulty.MustHold(15, "repair sent", "crash lost unsynced batches");

    [Fact]
    public void A_merge_that_forgets_the_deletion_of_a_collection_is_found() =>
        (Faulty with { Cluster = new() { Merge = WrongMerge.ClearsAreForgotten } }).MustBeFound(Faulty, 10, "misses", "brings back", "replicas differ");
}
