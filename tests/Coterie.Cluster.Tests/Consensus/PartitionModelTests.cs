using System.Globalization;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Explores all interleavings of a few attempts on three replicas. Even ballots have a prepare phase; odd ones skip it.</summary>
public sealed class PartitionModelTests
{
    private const int StatesMax = 3_000_000;

    [Theory]
    [InlineData(10L, 20L, 30L)]
    [InlineData(10L, 21L, 30L)]
    [InlineData(11L, 21L, 30L)]
    public void Commits_form_one_sequence_and_any_majority_makes_progress(params long[] attempts) => MustHold(new PartitionModel(3, attempts));

    /// <summary>The replica that lost its store gets its rows back, and rebuilds its Paxos state from all other replicas.</summary>
    [Theory]
    [Integration]
    [InlineData(11L, 20L, 30L)]
    [InlineData(11L, 21L, 30L)]
    public void Commits_form_one_sequence_when_a_store_is_lost(params long[] attempts) =>
        MustHold(new PartitionModel(3, attempts) { LosesStore = true, AsksForProgress = false, AsksForFates = false });

    /// <summary>The largest search.</summary>
    [Fact]
    [Long]
    public void Commits_form_one_sequence_when_a_store_is_lost_and_no_ballot_is_fast() => Commits_form_one_sequence_when_a_store_is_lost(10, 20, 30);

    [Fact]
    public void The_model_detects_a_replica_that_loses_its_store_and_does_not_recover_pending_proposals() =>
        Assert.NotNull(new PartitionModel(3, 11, 20) { LosesStore = true, ForgetsPendingProposals = true, AsksForProgress = false, AsksForFates = false }.FindViolation(StatesMax));

    private static void MustHold(PartitionModel model)
    {
        var wrong = model.FindViolation(StatesMax);
        TestContext.Current.TestOutputHelper?.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{model.States.Count} states"));
        Assert.True(wrong is null, wrong);
    }
}
