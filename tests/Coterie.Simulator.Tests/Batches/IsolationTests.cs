using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Batches;

/// <summary>A page shows a single-partition batch whole or not at all, also where replicas omit rows or stop at a limit.</summary>
public sealed class IsolationTests
{
    [Fact]
    [Quick]
    public void An_add_wins_read_shows_whole_batches() => IsolationRun.AddWins.MustHold(10, "digest mismatch");

    [Fact]
    public void A_filtered_read_shows_whole_batches() => IsolationRun.Filtered.MustHold(10, "digest mismatch");

    [Fact]
    public void An_index_read_shows_whole_batches() => IsolationRun.Indexed.MustHold(10, "digest mismatch");

    [Fact]
    public void Read_repair_never_leaves_a_deletion_without_its_insertion() =>
        (IsolationRun.AddWins with { RepairsOnRead = true }).MustHold(10, "repair sent");

    [Theory]
    [InlineData("add-wins", "LIMIT 1")]
    [InlineData("indexed", "LIMIT 1")]
    [InlineData("ordinary", "LIMIT 1")]
    [InlineData("ordinary", "PER PARTITION LIMIT 1")]
    public void A_short_read_shows_whole_batches(string kind, string limit) =>
        (WithoutFaults(kind) with { Limit = limit }).MustSucceed(5, requestsMin: 200);

    [Theory]
    [InlineData("add-wins")]
    [InlineData("filtered")]
    [InlineData("indexed")]
    public void Disputed_rows_that_are_read_from_a_later_state_are_found(string kind)
    {
        var run = WithoutFaults(kind);
        (run with { Cluster = new() { Engine = static engine => new IgnoredSnapshots(engine) } }).MustBeFound(run, 10, "part of a batch");
    }

    private static IsolationRun WithoutFaults(string kind)
    {
        var run = kind switch
        {
            "add-wins" => IsolationRun.AddWins,
            "filtered" => IsolationRun.Filtered,
            "indexed" => IsolationRun.Indexed,
            _ => IsolationRun.AddWins with { IsAddWins = false },
        };
        return run with { Faults = FaultOptions.None, RepairsOnRead = true, Span = TimeSpan.FromSeconds(3) };
    }
}
