using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Hints;

/// <summary>Tests hinted handoff: a node receives the writes it missed, and no write acknowledged at ANY is lost.</summary>
public sealed class HintTests
{
    private static readonly HintRun OneDown = new();

    [Fact]
    [Quick]
    public void A_node_that_was_down_becomes_equal_by_hints_alone() =>
        OneDown.MustHold(15, "hint stored", "hint replayed", "hint replay unanswered", "mutation missed");

    [Fact]
    public void Writes_acknowledged_at_ANY_are_eventually_applied() =>
        HintRun.Any.MustHold(15, "hint stored", "hint replayed");

    [Fact]
    [Quick]
    public void A_hint_that_is_forgotten_is_found() =>
        (OneDown with { Cluster = new() { Engine = static engine => new ForgottenHints(engine, losesHints: true) } })
            .MustBeFound(OneDown, 5, "replicas differ", "still wait");

    [Fact]
    public void Hints_that_are_switched_off_are_found() =>
        (OneDown with { Cluster = new() { HintWindow = TimeSpan.Zero } })
            .MustBeFound(OneDown, 5, "replicas differ");

    [Fact]
    public void A_hint_that_is_replayed_as_if_it_were_new_is_found() =>
        (OneDown with { Cluster = new() { Tampering = static _ => ReplayMistakes.ReplaysAreNew() } }).MustBeFound(OneDown, 5, "replicas differ");

    [Fact]
    public void A_hint_acknowledged_before_it_is_durable_is_found()
    {
        // Use slow syncs: with fast disks, few hints are still unsynced when power is lost.
        var slow = HintRun.Any with { Cluster = new() { SyncLatencyMax = TimeSpan.FromMilliseconds(100) } };
        (slow with { Cluster = slow.Cluster with { Engine = static engine => new EarlyHints(engine) } }).MustBeFound(slow, 40, "is gone");
    }
}
