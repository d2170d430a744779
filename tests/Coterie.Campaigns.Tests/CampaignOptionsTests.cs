using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;

namespace Coterie.Campaigns.Tests;

public sealed class CampaignOptionsTests
{
    [Fact]
    public void All_options_are_parsed()
    {
        var options = CampaignOptions.Parse(
            ["--seeds", "5-17", "--workload", "rows,schema", "--hours", "0.5", "--parallel", "3", "--crash-images", "9", "--json"], out var problem);
        Assert.Equal("", problem);
        Assert.Equal((5UL, 17UL, 3, 9, true), (options!.FirstSeed, options.LastSeed, options.Parallel, options.CrashImages, options.IsJson));
        Assert.Equal(TimeSpan.FromMinutes(30), options.TimeLimit);
        Assert.Equal(["rows", "schema"], options.Workloads);
    }

    [Fact]
    public void All_workloads_are_run_unless_one_is_named_but_never_the_canary()
    {
        Assert.Equal(RunCatalog.All, CampaignOptions.Parse([], out _)!.Workloads);
        Assert.Equal(RunCatalog.All, CampaignOptions.Parse(["--workload", "all"], out _)!.Workloads);
        Assert.Contains(RunCatalog.Swarm, RunCatalog.All);
        Assert.DoesNotContain(RunCatalog.Canary, RunCatalog.All);
        Assert.Equal([RunCatalog.Canary], CampaignOptions.Parse(["--workload", RunCatalog.Canary], out _)!.Workloads);
    }

    [Fact]
    public void The_command_of_a_shrunk_failure_gives_its_reduction()
    {
        var command = FoundFailure.Command(RunCatalog.Swarm, 7, new([Feature.Carts, FaultKind.Kill], Halvings: 2)).Split(' ');
        var options = CampaignOptions.Parse(command[1..], out _)!;
        Assert.Equal([Feature.Carts, FaultKind.Kill], options.Reduction.Without.AsEnumerable());
        Assert.Equal((7UL, 2), (options.FirstSeed, options.Reduction.Halvings));
        Assert.Null(CampaignOptions.Parse(["--workload", "rows", "--halve", "1"], out _));
    }

    [Theory]
    [InlineData("--seeds", "9-3")]
    [InlineData("--seeds", "0")]
    [InlineData("--seeds", "many")]
    [InlineData("--seeds", "1-2-3")]
    [InlineData("--workload", "dreams")]
    [InlineData("--workload", "")]
    [InlineData("--with", "Dreams")]
    [InlineData("--with", "CutDatacenter,OneDatacenter")]
    [InlineData("--without", "OneCopy")]
    [InlineData("--halve", "9")]
    [InlineData("--hours", "-1")]
    [InlineData("--parallel", "0")]
    [InlineData("--crash-images", "-5")]
    [InlineData("--what", "1")]
    public void An_invalid_option_is_refused_and_named(string name, string value)
    {
        Assert.Null(CampaignOptions.Parse([name, value], out var problem));
        Assert.Contains($"{name} {value}", problem, StringComparison.Ordinal);
    }
}
