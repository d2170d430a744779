using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Text;
using Coterie.Host.Admin;
using Coterie.Tools.Lab;
using Coterie.WebConsole;
using Coterie.WebConsole.Lab;

namespace Coterie.Cli.Lab;

/// <summary>
/// An existing cluster on this machine, found through one node's admin address. A killed node is restarted with its old command line,
/// unless its supervisor has already restarted it. The new process outlives the lab.
/// </summary>
internal sealed class ForeignLabCluster : ILabCluster
{
    private const string WithParent = "--exit-with-parent";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly AdminClient _admin = new();
    private readonly Dictionary<ConsoleNode, string[]> _commands = [];
    private readonly Dictionary<ConsoleNode, int> _paused = [];
    private readonly NodeFaults _faults;

    private ForeignLabCluster(ImmutableArray<ConsoleNode> nodes, NodeFaults faults) => (Nodes, _faults) = (nodes, faults);

    public ImmutableArray<ConsoleNode> Nodes { get; }

    /// <exception cref="IOException">The contact node does not respond.</exception>
    public static async Task<ForeignLabCluster> FindAsync(IPEndPoint contact, NodeFaults faults, CancellationToken cancellationToken)
    {
        using var admin = new AdminClient();
        var report = await admin.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        return new ForeignLabCluster([.. report.Nodes.Where(static node => node.HasAddress).Select(static node =>
            new ConsoleNode(node.CqlAddress, IPEndPoint.Parse(node.CqlAddress), IPEndPoint.Parse(node.AdminAddress)))], faults);
    }

    public async Task DoAsync(string name, LabAction action, CancellationToken cancellationToken)
    {
        var node = Nodes.First(one => one.Name == name);
        switch (action)
        {
            case LabAction.Kill:
                await KillAsync(node, cancellationToken);
                break;
            case LabAction.Start:
                await StartAsync(node, cancellationToken);
                break;
            case LabAction.Pause:
                _paused[node] = await ProcessAsync(node, cancellationToken);
                NodeSignals.Send(_paused[node], NodeSignal.Stop);
                break;
            case LabAction.Resume when _paused.Remove(node, out var process):
                NodeSignals.Send(process, NodeSignal.Continue);
                break;
            default:
                await _faults.DoAsync(node.Admin, action);
                break;
        }
    }

    public ValueTask DisposeAsync()
    {
        foreach (var process in _paused.Values)
        {
            NodeSignals.Send(process, NodeSignal.Continue);
        }

        _admin.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task KillAsync(ConsoleNode node, CancellationToken cancellationToken)
    {
        var process = await ProcessAsync(node, cancellationToken);
        _commands[node] = CommandLine(process);
        NodeSignals.Send(process, NodeSignal.Kill);
        while (CommandLine(process).Length > 0)
        {
            await Task.Delay(Pause, cancellationToken);
        }
    }

    private async Task StartAsync(ConsoleNode node, CancellationToken cancellationToken)
    {
        if (await LabLeaders.ReportAsync(_admin, node, cancellationToken) is not null)
        {
            return;
        }

        // The shell appends the node's output to the log next to its configuration, if there is one.
        var command = _commands[node].Where(static argument => argument != WithParent).ToArray();
        var configuration = Array.IndexOf(command, "--config") is >= 0 and var at && at + 1 < command.Length ? command[at + 1] : null;
        var log = configuration is null ? null : Path.Combine(Path.GetDirectoryName(Path.GetFullPath(configuration))!, "coterie.log");
        var output = File.Exists(log) ? log : "/dev/null";
        using var process = Process.Start("/bin/sh", ["-c", "exec \"$@\" </dev/null >>\"$0\" 2>&1", output, .. command]);
    }

    /// <summary>Reads a process's command line. The result is empty if the process does not exist or is a zombie.</summary>
    private static string[] CommandLine(int process)
    {
        try
        {
            var text = Encoding.UTF8.GetString(File.ReadAllBytes($"/proc/{process}/cmdline"));
            return text.Split('\0', StringSplitOptions.RemoveEmptyEntries);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private async Task<int> ProcessAsync(ConsoleNode node, CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new IOException("killing or pausing the nodes of an existing cluster needs Linux: leave out --contact");
        }

        var process = (await _admin.GetAsync(node.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).ProcessId;
        return CommandLine(process).Any(static argument => argument.Contains("coterie", StringComparison.OrdinalIgnoreCase))
            ? process
            : throw new IOException($"{node.Name} reports process {process}, but no such node is running on this machine: "
                + "run the lab on the nodes' machine");
    }
}
