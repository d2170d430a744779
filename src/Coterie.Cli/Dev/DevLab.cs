using System.Collections.Concurrent;
using System.Collections.Immutable;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Tools.Lab;
using Coterie.WebConsole;
using Coterie.WebConsole.Lab;

namespace Coterie.Cli.Dev;

/// <summary>Lets the web console's lab inject faults into the nodes of a development cluster.</summary>
/// <param name="credentials">Null if the cluster does not require authentication.</param>
internal sealed class DevLab(DevSupervisor supervisor, ImmutableArray<DevNode> plan, CqlCredentials? credentials) : ILabNodes, IDisposable
{
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(5), credentials);

    /// <summary>The process id of each node that is cut off from its peers, by node index. A restart changes the process id, which ends the cut-off.</summary>
    private readonly ConcurrentDictionary<int, int> _cutOff = [];

    public IReadOnlyList<ConsoleNode> Places { get; } = [.. plan.Select(node =>
        new ConsoleNode(node.Name, new CqlServer(node.Cql) { Credentials = credentials }, node.Admin) { DataDirectory = node.Directory })];

    public LabProcess StateOf(string name)
    {
        var node = Node(name);
        var state = supervisor.StateOf(node);
        return state == LabProcess.Running && _cutOff.TryGetValue(node.Index, out var process) && process == supervisor.ProcessOf(node)
            ? LabProcess.CutOff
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
            case LabAction.CutOff:
                var process = supervisor.ProcessOf(node) ?? throw new IOException($"{name} is not running");
                await InjectFaultsAsync(node, isOut: true);
                _cutOff[node.Index] = process;
                supervisor.Say($"{name} is cut off from the others");
                break;
            case LabAction.Join:
                await InjectFaultsAsync(node, isOut: false);
                _cutOff.TryRemove(node.Index, out _);
                supervisor.Say($"{name} is reconnected to the others");
                break;
        }
    }

    public void Dispose() => _admin.Dispose();

    private Task<CableState> InjectFaultsAsync(DevNode node, bool isOut) => _admin.PostAsync(
        node.Admin, "/lab/cable", new CableState(isOut), RepairJson.Default.CableState, RepairJson.Default.CableState,
        CancellationToken.None);

    private DevNode Node(string name) => plan.First(node => node.Name == name);
}
