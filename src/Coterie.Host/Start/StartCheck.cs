using Coterie.Host.Configuration;

namespace Coterie.Host.Start;

/// <summary>The configuration of the nodes that a process is to run, and the problems that keep them from starting.</summary>
internal sealed class StartCheck
{
    private static readonly TimeSpan NetworkPoll = TimeSpan.FromSeconds(1);

    /// <summary>Those of <see cref="Problems"/> that are about a name or an address which the network may still bring.</summary>
    private readonly List<string> _absent = [];

    /// <summary>Reads and checks the configuration alone.</summary>
    public StartCheck(NodeArguments arguments)
    {
        Nodes = [Read(arguments.Number ?? 1)];
        if (arguments.Number is null && Nodes[0].Options is { } first)
        {
            Nodes.AddRange(Enumerable.Range(2, first.Nodes - 1).Select(Read));
            MachineChecks.CheckApart(Nodes.ConvertAll(static node => node.Targets), Problems);
            MachineChecks.CheckNoneForgotten(first.DataDirectory, first.Nodes, Problems);
            MachineChecks.CheckMemory(Nodes.Count, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Problems);
        }

        (HostOptions?, StartTargets) Read(int number) => (
            HostOptionsReader.ReadNode(
                number, arguments.ConfigFile, Environment.GetEnvironmentVariables(), arguments.Settings, Problems, out var targets),
            targets);
    }

    /// <summary>The nodes in order. If the first has problems, the others are not read.</summary>
    public List<(HostOptions? Options, StartTargets Targets)> Nodes { get; }

    public List<string> Problems { get; } = [];

    /// <summary>Whether there are problems, and all of them would end if the network came up.</summary>
    public bool IsWaiting => Problems.Count > 0 && Problems.TrueForAll(_absent.Contains);

    /// <summary>
    /// Checks the configuration and the machine, again and again while only names or addresses are missing. After a power cut the network
    /// may come up late, and systemd never restarts a node that has refused its configuration.
    /// </summary>
    /// <returns>The last check. It <see cref="IsWaiting"/> only after a stop request.</returns>
    public static async Task<StartCheck> WaitForNetworkAsync(NodeArguments arguments, TimeProvider time, CancellationToken stop)
    {
        for (string? shown = null; ; await Task.WhenAny(Task.Delay(NetworkPoll, time, stop)))
        {
            var check = new StartCheck(arguments);
            check.Nodes.ForEach(node => check.CheckMachine(node.Targets));
            if (check.IsWaiting && $"waiting for the network: {string.Join("; ", check.Problems.Distinct())}" is var line && line != shown)
            {
                Console.Error.WriteLine($"coterie: warning: {line}");
                ServiceManager.Status(shown = line);
            }

            if (!check.IsWaiting || stop.IsCancellationRequested)
            {
                return check;
            }
        }
    }

    /// <summary>Prints the problems and the nodes' warnings, and returns the exit code.</summary>
    public int Report()
    {
        var lines = Problems.Union(Nodes.SelectMany(static node => node.Targets.Doubts)).ToList();
        lines.ForEach(static line => Console.Error.WriteLine($"coterie: {line}"));
        foreach (var remark in Nodes[0].Targets.Remarks)
        {
            Console.Error.WriteLine($"coterie: warning: {remark}");
        }

        return lines.Count == 0 ? ExitCodes.Success : ExitCodes.Configuration;
    }

    private void CheckMachine(StartTargets targets)
    {
        _absent.AddRange(targets.Unresolved);
        if (DescriptorBudget.SystemLimit() is var limit && limit < DescriptorBudget.LeastLimit)
        {
            Problems.Add($"the limit on open files (ulimit -n) is {limit}; a node needs at least {DescriptorBudget.LeastLimit}");
        }

        foreach (var (key, address) in MachineChecks.AddressesOf(targets))
        {
            PortCheck.Run(key, address, Problems, _absent);
        }

        DataDirectory.Check(targets, Problems);
    }
}
