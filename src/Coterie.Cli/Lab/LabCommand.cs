using System.CommandLine;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Model.Consistency;
using Coterie.Tools.Workloads;

namespace Coterie.Cli.Lab;

/// <summary><c>coterie lab</c>: measures how a fault affects a leaderless and a leader-based keyspace.</summary>
internal static class LabCommand
{
    private const int NodesLeast = 3;
    private const int ClockStepSecondsMax = 3_650 * 86_400;

    /// <summary>The length of the warm-up, as a multiple of the calm time.</summary>
    private const int WarmUpCalms = 5;

    private static readonly Defaults ShortFaults = new(Rounds: 10, Rate: 200, Calm: 5, Down: 4, HasReads: false);

    /// <summary>These faults last three times as long as a cluster may take to notice them.</summary>
    private static readonly Defaults LongFaults = new(Rounds: 3, Rate: 100, Calm: 3, Down: 15, HasReads: true);

    public static Command Create() => new("lab", "Inject faults while writing to a cluster, and compare leaderless with leader-based")
    {
        CreateFault(
            "all", "Give the leader each kind of fault in turn, and compare the costs", fault: null, LongFaults with { Rounds = 1 }),
        CreateFault("failover", "Repeatedly kill the leader and bring it back", LabFaultKind.Kill, ShortFaults),
        CreateFault("pause", "Repeatedly pause the leader for a few seconds (SIGSTOP)", LabFaultKind.Pause, ShortFaults),
        CreateFault(
            "partition",
            "Repeatedly cut the leader off from the other nodes, but not from clients; runs in its own network namespace",
            LabFaultKind.Partition,
            ShortFaults),
        CreateFault("slow-disk", "Repeatedly make each sync of the leader take three seconds", LabFaultKind.SlowDisk, LongFaults),
        CreateFault("wrong-clock", "Repeatedly step the leader's wall clock, and correct it", LabFaultKind.WrongClock, LongFaults),
        RegionsLabCommand.Create(),
    };

    private static Command CreateFault(string name, string description, LabFaultKind? fault, Defaults defaults)
    {
        var workload = new Option<WorkloadKind>("--workload")
        {
            Description = "plain, carts (sets and maps by user) or events (by device and day, with a time to live)",
            DefaultValueFactory = static _ => WorkloadKind.Plain,
        };
        var rounds = new Option<int>("--rounds")
        {
            Description = "How many times to inject a fault", HelpName = "N", DefaultValueFactory = _ => defaults.Rounds,
        };
        var rate = new Option<double>("--rate")
        {
            Description = "Writes per second to each of the two keyspaces, and conditional writes per second to the leaderless one",
            HelpName = "R",
            DefaultValueFactory = _ => defaults.Rate,
        };
        var calm = new Option<double>("--calm")
        {
            Description = "Seconds before each fault", HelpName = "S", DefaultValueFactory = _ => defaults.Calm,
        };
        var down = new Option<double>("--down")
        {
            Description = "Seconds that each fault lasts", HelpName = "S", DefaultValueFactory = _ => defaults.Down,
        };
        var contact = new Option<string>("--contact")
        {
            Description = "The admin address of a node of a cluster on this machine (default: start a new cluster)",
            HelpName = "HOST[:PORT]",
            Hidden = fault == LabFaultKind.Partition,
        };
        var reads = new Option<string>("--register-reads")
        {
            Description = "The consistency level for reading the leader-based keyspace's registers. "
                + "Their history must be linearizable; at ONE it will not be",
            HelpName = "LEVEL",
            DefaultValueFactory = static _ => "QUORUM",
        };
        var svg = new Option<string>("--svg") { Description = "Also draw the timeline into this file", HelpName = "FILE" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var step = new Option<long>("--clock-step")
        {
            Description = "Seconds that the wrong clock is ahead; negative for behind",
            HelpName = "S",
            DefaultValueFactory = static _ => (long)NodeFaults.UsualClockStep.TotalSeconds,
        };
        var command = new Command(name, description) { workload, rounds, rate, calm, down, reads, json };
        if (fault is not null)
        {
            command.Add(contact);
            command.Add(svg);
        }

        if (fault is null || fault == LabFaultKind.WrongClock)
        {
            command.Add(step);
        }

        command.SetAction((result, cancellationToken) =>
        {
            if (!ConsistencyLevelNames.TryParse(result.GetValue(reads)!, out var level))
            {
                return ProblemAsync($"--register-reads must be one of: {ConsistencyLevelNames.All}");
            }

            if (result.GetValue(step) is < -ClockStepSecondsMax or > ClockStepSecondsMax)
            {
                return ProblemAsync($"--clock-step must be from -{ClockStepSecondsMax} to {ClockStepSecondsMax}");
            }

            var settings = new LabSettings(
                fault,
                result.GetValue(workload),
                result.GetValue(rounds),
                result.GetValue(rate),
                TimeSpan.FromSeconds(result.GetValue(calm)),
                TimeSpan.FromSeconds(result.GetValue(down)),
                result.GetValue(contact),
                level,
                result.GetValue(svg),
                result.GetValue(json),
                defaults.HasReads,
                TimeSpan.FromSeconds(result.GetValue(step)));
            return RunAsync(settings);
        });
        return command;
    }

    private static string? Problem(LabSettings settings) =>
        settings.Rounds is < 1 or > 1_000 ? "--rounds must be from 1 to 1000"
        : settings.Rate is not (>= 1 and <= 20_000) ? "--rate must be from 1 to 20000"
        : settings.Calm.TotalSeconds is < 0.1 or > 600 ? "--calm must be from 0.1 to 600"
        : settings.Down.TotalSeconds is < 0.1 or > 600 ? "--down must be from 0.1 to 600"
        : settings.Fault == LabFaultKind.Partition && settings.Contact is not null
            ? "partition needs the lab's own network, and an existing cluster is not in it: leave out --contact"
        : null;

    private static async Task<int> ProblemAsync(string problem)
    {
        await Console.Error.WriteLineAsync($"coterie: {problem}");
        return ExitCodes.Usage;
    }

    private static async Task<int> RunAsync(LabSettings settings)
    {
        if (Problem(settings) is { } problem)
        {
            return await ProblemAsync(problem);
        }

        if (settings.Svg is { } file && Path.GetDirectoryName(Path.GetFullPath(file)) is { } directory && !Directory.Exists(directory))
        {
            return await ProblemAsync($"--svg: there is no directory {directory}");
        }

        if (settings.Fault == LabFaultKind.Partition && !PrivateNetwork.IsInside)
        {
            await Console.Error.WriteLineAsync($"coterie: {await PrivateNetwork.EnterAsync(Environment.GetCommandLineArgs()[1..])}");
            return ExitCodes.Unavailable;
        }

        using var signals = new StopSignals();
        using var faults = new NodeFaults(settings.ClockStep);
        var output = new LabOutput(settings.Json);
        try
        {
            await using var cluster = await ClusterAsync(settings, faults, output.Progress, signals.Token);
            if (cluster.Nodes.Length < NodesLeast)
            {
                throw new IOException($"the cluster has {cluster.Nodes.Length} nodes; the lab needs {NodesLeast}, for three copies of each row");
            }

            var isRight = await MeasureAsync(cluster, settings, output, signals.Token);
            if (!isRight && cluster is OwnLabCluster own)
            {
                own.IsKept = true;
                await Console.Error.WriteLineAsync($"coterie: the nodes' data and logs are kept in {own.Directory}");
            }

            return isRight ? ExitCodes.Success : ExitCodes.Failure;
        }
        catch (Exception e) when (e is IOException or CqlErrorException or FormatException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"coterie: {e.Message}");
            return e is FormatException ? ExitCodes.Usage : e is IOException ? ExitCodes.Unavailable : ExitCodes.Failure;
        }
        catch (OperationCanceledException) when (signals.Token.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync("coterie: stopped early; nothing was verified");
            return ExitCodes.Failure;
        }
    }

    /// <returns>Whether every run passed its checks.</returns>
    private static async Task<bool> MeasureAsync(ILabCluster cluster, LabSettings settings, LabOutput output, CancellationToken stop)
    {
        if (settings.Fault is null && !await WarmUpAsync(cluster, settings, output, stop))
        {
            Console.Error.WriteLine("coterie: the writes of the warm-up failed verification, before any fault");
            return false;
        }

        var runs = new List<LabReport>();
        foreach (var fault in settings.Fault is { } one ? [one] : LabFaultKind.All)
        {
            runs.Add(await new FailoverLab(cluster, fault, settings, output.Progress).RunAsync(stop));
        }

        if (settings.Fault is null)
        {
            output.Show(new LabSummary(runs));
        }
        else
        {
            output.Show(runs[0]);
        }

        if (settings.Svg is { } path)
        {
            await File.WriteAllTextAsync(path, LabPicture.Render(runs[0]), stop);
        }

        return runs.All(static run => run.IsRight);
    }

    /// <summary>Runs the load without a fault. Otherwise only the first fault would meet nodes that are busy with the JIT.</summary>
    private static async Task<bool> WarmUpAsync(ILabCluster cluster, LabSettings settings, LabOutput output, CancellationToken stop)
    {
        output.Progress("warming up");
        var noFault = settings with { Rounds = 0, Calm = settings.Calm * WarmUpCalms };
        return (await new FailoverLab(cluster, LabFaultKind.Kill, noFault, static _ => { }).RunAsync(stop)).IsRight;
    }

    private static async Task<ILabCluster> ClusterAsync(
        LabSettings settings, NodeFaults faults, Action<string> say, CancellationToken stop) => settings.Contact is { } contact
        ? await ForeignLabCluster.FindAsync(await Contact.ResolveAsync(contact, DevPlan.AdminPort, stop), faults, stop)
        : await OwnLabCluster.StartAsync(faults, say, stop);

    /// <summary>The settings that differ between the subcommands. Times are in seconds.</summary>
    private sealed record Defaults(int Rounds, double Rate, double Calm, double Down, bool HasReads);
}
