namespace Coterie.Campaigns.Tests;

public sealed class SeedRecordTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Campaigns_that_run_side_by_side_add_up_for_each_build()
    {
        var (one, other) = (Open(), Open());
        one.Add(new("a1", "swarm", 1, HasPassed: true));
        other.Add(new("a1", "swarm", 1, HasPassed: true));
        other.Add(new("a1", "rows", 1, HasPassed: true));
        one.Add(new("b2", "swarm", 9, HasPassed: false));

        Assert.Equal(
            ["a1: 2 seeds passed, 1 of them of the swarm; none failed", "b2: 0 seeds passed, 0 of them of the swarm; 1 failed: swarm 9"],
            Open().Tally().Select(static build => build.ToString()).Order());
        Assert.Equal(9UL, Open().HighestSeed);
    }

    /// <summary>Runs are deterministic, so a seed with both outcomes shows a fault of its own.</summary>
    [Fact]
    public void A_failure_is_not_erased_by_a_later_pass_on_the_same_build()
    {
        Open().Add(new("a1", "swarm", 1, HasPassed: false));
        Open().Add(new("a1", "swarm", 1, HasPassed: true));
        Assert.False(Open().HasPassed("a1", "swarm", 1));
    }

    [Fact]
    public void A_line_that_was_cut_short_does_not_count()
    {
        File.WriteAllText(Path.Combine(_directory.FullName, "killed.tsv"), "a1\tswarm\t1\tpassed\na1\tswarm\t2\tpas");
        Assert.Equal((true, false), (Open().HasPassed("a1", "swarm", 1), Open().HasPassed("a1", "swarm", 2)));
        Assert.Empty(Open().Tally().Single().Failed);
    }

    private SeedRecord Open() => new(_directory.FullName);
}
