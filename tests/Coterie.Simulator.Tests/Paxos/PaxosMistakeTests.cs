using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Tests.Paxos;

/// <summary>Proves that the Paxos simulation can fail: the expected check must find each planted mistake.</summary>
public sealed class PaxosMistakeTests
{
    /// <summary>The expected violations: a stale read, a write applied over an unexpected value, or a lost acknowledged write.</summary>
    private static readonly string[] Broken =
        ["which had taken effect before", "was to be written where", "is gone", "tells another timestamp", "stamped", "a value that nobody wrote", "that nobody wrote"];

    /// <summary>Many clients contend for few registers while nodes crash and restart.</summary>
    private static readonly PaxosRun Contended = new PaxosRun().Racing() with
    {
        Faults = new() { Kill = 8, KillAll = 4, Cut = 6, Pause = 2, NoSpace = 0, FailSync = 0, Damage = 0, PauseMax = TimeSpan.FromSeconds(1) },
        Workload = new PaxosRun().Workload with { Keys = 2, Clients = 8 },
    };

    /// <summary>All nodes of a healthy cluster crash together, often between the acknowledgement of a fast accept and its commit.</summary>
    private static readonly PaxosRun Crashing = Contended with
    {
        Cluster = Contended.Cluster with { SyncLatencyMax = TimeSpan.FromMilliseconds(40) },
        Faults = FaultOptions.None with { KillAll = 1, Repair = 40, PauseMax = TimeSpan.FromMilliseconds(200) },
        Workload = Contended.Workload with { Keys = 8 },
    };

    [Fact]
    public void An_accepted_proposal_that_is_not_persisted_is_found() =>
        (Crashing with { Cluster = Crashing.Cluster with { Engine = static engine => new ForgottenProposals(engine) } }).MustBeFound(Crashing, 40, Broken);

    [Fact]
    public void A_refused_proposal_counted_as_accepted_is_found() => With(PaxosMistakes.RefusedProposalsCount).MustBeFound(Contended, 40, Broken);

    [Fact]
    public void A_proposer_that_ignores_accepted_proposals_is_found() => With(PaxosMistakes.AcceptedProposalsAreIgnored).MustBeFound(Contended, 40, Broken);

    [Fact]
    public void A_proposal_that_follows_one_missing_on_a_majority_is_found() => With(PaxosMistakes.LaggingReplicasAreIgnored).MustBeFound(Contended, 40, Broken);

    [Fact]
    public void A_request_that_does_not_recognize_its_own_proposal_is_found() => With(PaxosMistakes.ProposalsLoseTheirNames).MustBeFound(Contended, 40, Broken);

    [Fact]
    public void A_promise_sent_before_it_is_durable_is_found() =>
        (Crashing with { Cluster = Crashing.Cluster with { Engine = static engine => new EarlyAcknowledgement(engine) } })
            .MustBeFound(Crashing, 40, Broken);

    [Fact]
    public void A_condition_evaluated_on_a_stale_row_is_found() => WithEngine(static engine => new StaleCache(engine)).MustBeFound(Contended, 100, Broken);

    [Fact]
    public void A_serial_read_that_any_replica_answers_is_found() =>
        (Contended with { Workload = Contended.Workload with { ReadConsistency = RegisterWorkloadOptions.One } }).MustBeFound(Contended, 40, Broken);

    /// <summary>The replica never learns that it lost its disk, so it makes promises as if it had all its Paxos state.</summary>
    [Fact]
    public void A_replica_that_promises_after_an_unnoticed_disk_loss_is_found()
    {
        var run = PaxosRun.LostDisks.Racing() with
        {
            Workload = Contended.Workload,
            Faults = PaxosRun.LostDisks.Faults with { Kill = 8, Cut = 6, Pause = 0, NoSpace = 0, FailSync = 0, Damage = 0 },
        };
        (run with { Cluster = run.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "losses/") } }).MustBeFound(run, 40, Broken);
    }

    /// <summary>With this mistake, a plain read does not wait for the outcome of a proposal that the replica has accepted.</summary>
    [Fact]
    public void An_uncommitted_proposal_overlooked_at_startup_is_found_by_plain_reads()
    {
        var run = Crashing with { Workload = Crashing.Workload with { ReadConsistency = RegisterWorkloadOptions.Quorum } };
        (run with { Cluster = run.Cluster with { Engine = static engine => new OverlookedProposals(engine) } }).MustBeFound(run, 40, Broken);
    }

    [Fact]
    public void A_proposal_accepted_by_replicas_with_different_rows_is_found()
    {
        var run = new MixedWriteRun();
        (run with { Cluster = run.Cluster with { Tampering = static _ => PaxosMistakes.RowsAreNotCompared() } }).MustBeFound(run, 40, "IF v = ");
    }

    private static PaxosRun With(Func<FrameTampering> mistake) => Contended with { Cluster = Contended.Cluster with { Tampering = _ => mistake() } };

    private static PaxosRun WithEngine(Func<IStorageEngine, IStorageEngine> mistake) => Contended with { Cluster = Contended.Cluster with { Engine = mistake } };
}
