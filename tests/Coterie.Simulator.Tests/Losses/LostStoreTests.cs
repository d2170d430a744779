using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Losses;

/// <summary>When nodes lose their stores, no quorum returns stale rows or a stale schema, and all data is recovered.</summary>
public sealed class LostStoreTests
{
    private const string Lies = "a quorum gives";
    private static readonly LostStoreRun OfAQuorum = new();

    [Fact]
    public void Registers_stay_linearizable_while_nodes_lose_their_stores() =>
        RegisterRuns.LostStores.MustHold(5, "fault: emptied", "read refused by an incomplete replica");

    [Fact]
    public void Voters_that_lose_their_stores_lose_no_acknowledged_change() =>
        SchemaRun.LostStores.MustHold(5, "fault: emptied");

    [Fact]
    [Quick]
    public void A_wiped_replica_and_one_that_missed_the_write_do_not_form_a_quorum() =>
        OfAQuorum.MustHold(10, "quorum without the witness refused");

    [Fact]
    [Quick]
    public void An_incomplete_node_that_answers_reads_is_found() =>
        (OfAQuorum with { Cluster = OfAQuorum.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "losses/") } })
            .MustBeFound(OfAQuorum, 10, Lies);

    [Fact]
    public void An_incomplete_node_that_answers_reads_is_found_under_constant_load() =>
        (RegisterRuns.LostStores with { Cluster = RegisterRuns.LostStores.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "losses/") } })
            .MustBeFound(RegisterRuns.LostStores, 80, "which had taken effect before");

    [Fact]
    public void An_incomplete_node_that_counts_one_exchange_for_all_is_found() =>
        (OfAQuorum with { Cluster = OfAQuorum.Cluster with { Engine = static engine => new OneExchangeForAll(engine) } })
            .MustBeFound(OfAQuorum, 10, Lies);

    [Fact]
    public void A_voter_unaware_that_it_lost_its_state_is_found() =>
        (OfAQuorum with { Cluster = OfAQuorum.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "metadata/amnesia") } })
            .MustBeFound(OfAQuorum, 10, "stopped itself", "metadata differ", "is lost");
}
