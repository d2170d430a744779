using System.Collections.Concurrent;
using System.Collections.Immutable;
using Coterie.Cli.Lab;
using Coterie.Clients.Cql;
using Coterie.Tools.Lab;
using Coterie.WebConsole;
using Coterie.WebConsole.Lab;

namespace Coterie.Cli.Dev;

/// <summary>Lets the web console's lab inject faults into the nodes of a development cluster.</summary>
/// <param name="credentials">Null if the cluster does not require authentication.</param>
internal sealed class DevLab(DevSupervisor supervisor, ImmutableArray<DevNode> plan, CqlCredentials? credentials) : ILabNodes, IDisposable
{
    private readonly NodeFaults _faults = new(NodeFaults.UsualClockStep, credentials);

    /// <summary>The fault that each node simulates, by node index. A restart changes the process id, which ends the fault.</summary>
    private readonly ConcurrentDictionary<int, (int Process, LabProcess State)> _simulated = [];

    public IReadOnlyList<ConsoleNode> Places { get; } = [.. plan.Select(node =>
        new ConsoleNode(node.Name, new CqlServer(node.Cql) { Credentials = credentials }, node.Admin) { DataDirectory = node.Directory })];

    public LabProcess StateOf(string name)
    {
        var node = Node(name);
        var state = supervisor.StateOf(node);
        return state == LabProcess.Running && _simulated.TryGetValue(node.Index, out var fault)
            && fault.Process == supervisor.ProcessOf(node)
            ? fault.State
            : state;
    }

    public async Task DoAsync(string name, LabAction action, CancellationToken cancellationToken)
    {
        var node = Node(name);
        switch (action)
        {
            case LabAction.Kill:
                await supervisor.KillAsync(node);
                break;
            case LabAction.Start:
                await supervisor.StartAgainAsync(node);
                break;
            case LabAction.Pause:
                supervisor.Pause(node);
                break;
            case LabAction.Resume:
                supervisor.Resume(node);
                break;
            default:
                await SimulateAsync(node, action);
                break;
        }
    }

    public void Dispose() => _faults.Dispose();

    private async Task SimulateAsync(DevNode node, LabAction action)
    {
        var process = supervisor.ProcessOf(node) ?? throw new IOException($"{node.Name} is not running");
        await _faults.DoAsync(node.Admin, action);
        var (state, message) = action switch
        {
            LabAction.CutOff => (LabProcess.CutOff, "is cut off from the others"),
            LabAction.Join => (LabProcess.Running, "is reconnected to the others"),
            LabAction.SlowDisk => (LabProcess.SlowDisk, "has a slow disk"),
            LabAction.FixDisk => (LabProcess.Running, "has a fast disk again"),
            LabAction.WrongClock => (LabProcess.WrongClock, "has a wrong clock"),
            _ => (LabProcess.Running, "has the right time again"),
        };
        _simulated[node.Index] = (process, state);
        supervisor.Say($"{node.Name} {message}");
    }

    private DevNode Node(string name) => plan.First(node => node.Name == name);
}
