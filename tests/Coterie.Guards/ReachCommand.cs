using Coterie.Guards.Injected;

namespace Coterie.Guards;

/// <summary>Runs seeds of the swarm, and reports the branches that none of them took.</summary>
internal sealed class ReachCommand(GuardOptions options, ScratchCopy copy, CancellationToken stopping)
{
    /// <returns>The exit status.</returns>
    public async Task<int> RunAsync()
    {
        var branches = copy.BranchesIn(options.Paths);
        using var worker = new Worker(ScratchCopy.Build("Coterie.Campaigns"));
        string[] arguments = ["--workload", "swarm", "--no-shrink", "--seeds", options.Seeds, "--parallel", $"{options.Parallel}"];
        var run = await worker.RunAsync(Switches.None, arguments, double.MaxValue, stopping);
        if (run.Ending != Ending.Passed)
        {
            throw new GuardsException($"The swarm did not pass.\n{string.Join('\n', run.Output)}");
        }

        var taken = run.Branches.ToHashSet();
        foreach (var branch in branches.Where(branch => !taken.Contains(branch.Number)))
        {
            Console.WriteLine(branch.IsGuard ? $"guard:  {branch}" : $"branch: {branch}");
        }

        foreach (var path in options.Paths)
        {
            var own = branches.FindAll(branch => branch.IsIn(path));
            Console.WriteLine($"{path}: {Share(own)} branches taken, {Share(own.FindAll(static branch => branch.IsGuard))} guards fired");
        }

        return 0;

        string Share(List<Branch> some) => $"{some.Count(branch => taken.Contains(branch.Number))} of {some.Count}";
    }
}
