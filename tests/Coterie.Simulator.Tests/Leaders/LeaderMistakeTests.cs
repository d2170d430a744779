using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Proves that the simulation of leader-based keyspaces can fail: the expected check must find each mistake.</summary>
public sealed class LeaderMistakeTests
{
    private const string TooOld = "which had taken effect before";
    private const string Gone = "is gone";
    private const string Differ = "replicas differ";

    /// <summary>The checker's message if a conditional write was applied over a value other than the one it expected.</summary>
    private const string Displaced = "was to be written where";

    /// <summary>The checker's message if a value that was read is missing at the end, so that its timestamp cannot be read back.</summary>
    private const string Unlearnt = "tells another timestamp";

    /// <summary>Frequent kills, which cause elections and make nodes lose any state that they did not persist.</summary>
    private static readonly LeaderRun Elections = new() { Faults = new() { Kill = 8, KillAll = 4, Pause = 0, NoSpace = 0, FailSync = 0, Damage = 0, PauseMax = TimeSpan.FromSeconds(1) } };

    [Fact]
    [Quick]
    public void A_strong_read_that_any_member_answers_is_found()
    {
        var asItShouldBe = new LeaderRun();
        (asItShouldBe with { Workload = asItShouldBe.Workload with { ReadConsistency = RegisterWorkloadOptions.One } }).MustBeFound(asItShouldBe, 10, TooOld);
    }

    [Fact]
    public void An_acknowledgement_before_the_sync_is_found() =>
        WithEngine(static engine => new EarlyAcknowledgement(engine)).MustBeFound(Elections, 20, TooOld, Gone, Unlearnt, Differ, Displaced, "Broken invariant");

    [Fact]
    public void A_vote_that_is_not_persisted_is_found() =>
        WithEngine(static engine => new ForgottenVotes(engine)).MustBeFound(Elections, 60, "two leaders", "Broken invariant", TooOld, Gone, Displaced);

    /// <summary>The member never learns that it lost its disk, so it votes and acknowledges as if it had all its data.</summary>
    [Fact]
    public void A_member_that_votes_after_an_unnoticed_disk_loss_is_found()
    {
        var run = LeaderRun.LostDisks with { Faults = LeaderRun.LostDisks.Faults with { Kill = 8, Cut = 6, Pause = 0, NoSpace = 0, FailSync = 0, Damage = 0 } };
        (run with { Cluster = run.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "losses/") } })
            .MustBeFound(run, 100, TooOld, Gone, Unlearnt, Differ, Displaced, "two leaders", "Broken invariant");
    }

    /// <summary>Every row gets a new hash, so the leader takes all compare-and-sets for independent.</summary>
    [Fact]
    public void Comparisons_of_one_row_that_share_a_turn_are_found()
    {
        var run = new LeaderRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(3) };
        run = run with { Workload = run.Workload with { Clients = 12, ConditionalShare = 0.8, ThinkTime = TimeSpan.FromMilliseconds(5) } };
        var rows = 0UL;
        var mistaken = run.Cluster with
        {
            Configure = options =>
                run.Cluster.Configure(options) with { Groups = new() { RowHash = _ => Interlocked.Increment(ref rows) } },
        };
        (run with { Cluster = mistaken }).MustBeFound(run, 10, Displaced);
    }

    private static LeaderRun WithEngine(Func<IStorageEngine, IStorageEngine> mistake) => Elections with { Cluster = Elections.Cluster with { Engine = mistake } };
}
