using System.Collections.Immutable;
using System.Net;
using Coterie.Cli.Dev;
using Coterie.Host.Start;
using Coterie.Tools.Lab;
using Coterie.WebConsole;

namespace Coterie.Cli.Lab;

/// <summary>
/// The nodes that the lab starts in a temporary directory, on free loopback addresses. The directory is deleted at the end, unless <see
/// cref="IsKept"/> is set.
/// </summary>
internal sealed class OwnLabCluster : ILabCluster
{
    private const int PlacesTried = 20;

    /// <summary>Added to the default ports if there is only 127.0.0.1, as on macOS. The sums stay below the ephemeral ports.</summary>
    private const int PortShift = 20_000;

    /// <summary>The first address to try. Its range does not overlap the addresses of development clusters.</summary>
    private static readonly IPAddress FirstAddress = IPAddress.Parse("127.0.40.1");

    private readonly ImmutableArray<DevNode> _plan;
    private readonly NodeProcess?[] _processes;
    private readonly NodeFaults _faults;

    private OwnLabCluster(string directory, ImmutableArray<DevNode> plan, NodeFaults faults)
    {
        Directory = directory;
        _plan = plan;
        _faults = faults;
        _processes = new NodeProcess?[plan.Length];
        Nodes = [.. plan.Select(static node => new ConsoleNode(node.Name, node.Cql, node.Admin))];
    }

    public ImmutableArray<ConsoleNode> Nodes { get; }

    public string Directory { get; }

    /// <summary>Whether the nodes' data and logs are kept.</summary>
    public bool IsKept { get; set; }

    /// <exception cref="IOException">The cluster did not start.</exception>
    public static async Task<OwnLabCluster> StartAsync(
        NodeFaults faults, Action<string> say, CancellationToken cancellationToken, int nodes = 3, int datacenters = 1)
    {
        var directory = System.IO.Directory.CreateTempSubdirectory("coterie-lab-").FullName;
        var cluster = new OwnLabCluster(directory, await FreePlanAsync(nodes, datacenters, directory, cancellationToken), faults);
        try
        {
            foreach (var node in cluster._plan)
            {
                DevDirectory.WriteConfiguration(node, cluster._plan, "lab");
            }

            foreach (var node in cluster._plan)
            {
                cluster.Start(node);
            }

            await new ReadyCheck(cluster._plan, cluster.ProcessOf, static _ => { }).RunAsync(cancellationToken);
            var addresses = string.Join(", ", cluster.Nodes.Select(static node => node.Cql));
            say($"{(nodes == 3 ? "three" : nodes)} nodes on {addresses}, in {directory}");
            return cluster;
        }
        catch (Exception e)
        {
            await cluster.DisposeAsync();
            throw e is TimeoutException ? new IOException($"the lab's cluster did not come up: {e.Message}", e) : e;
        }
    }

    public async Task DoAsync(string name, LabAction action, CancellationToken cancellationToken)
    {
        var node = _plan.First(one => one.Name == name);
        var process = _processes[node.Index - 1];
        switch (action)
        {
            case LabAction.Kill when process is not null:
                process.Kill();
                await process.DisposeAsync();
                _processes[node.Index - 1] = null;
                break;
            case LabAction.Start:
                Start(node);
                break;
            case LabAction.Pause or LabAction.Resume:
                var signal = action == LabAction.Pause ? NodeSignal.Stop : NodeSignal.Continue;
                NodeSignals.Send(process?.Id ?? throw new IOException($"{name} is not running"), signal);
                break;
            case LabAction.CutOff or LabAction.Join when PrivateNetwork.IsInside:
                foreach (var other in _plan.Where(other => other.Name != name))
                {
                    await (action == LabAction.CutOff
                        ? PrivateNetwork.CutAsync(node.Cql.Address, other.Cql.Address)
                        : PrivateNetwork.HealAsync(node.Cql.Address, other.Cql.Address));
                }

                break;
            default:
                await _faults.DoAsync(node.Admin, action);
                break;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            // Disposing kills the process: its data is not needed, and a paused node could not drain.
            if (process is not null)
            {
                await process.DisposeAsync();
            }
        }

        if (!IsKept)
        {
            System.IO.Directory.Delete(Directory, recursive: true);
        }
    }

    private static async Task<ImmutableArray<DevNode>> FreePlanAsync(
        int nodes, int datacenters, string directory, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        for (var place = 0; place < PlacesTried; place++)
        {
            var plan = PlanAt(place * 10, nodes, datacenters, directory);
            problems = await DevPorts.ProblemsAsync(plan, cancellationToken);
            if (problems.Count == 0)
            {
                return plan;
            }
        }

        throw new IOException($"no loopback addresses are free for the lab's cluster; the last attempt: {problems[0]}");
    }

    /// <param name="offset">Added to the addresses or, if there is only one address, to the ports.</param>
    private static ImmutableArray<DevNode> PlanAt(int offset, int nodes, int datacenters, string directory)
    {
        if (PortCheck.ProblemWith(new IPEndPoint(FirstAddress, 0)) is null)
        {
            return DevPlan.Create(nodes, datacenters, name: null, DevPlan.Following(FirstAddress, offset), oneAddress: false, directory);
        }

        var plan = DevPlan.Create(nodes, datacenters, name: null, IPAddress.Loopback, oneAddress: true, directory);
        return [.. plan.Select(node => node with { Cql = Shifted(node.Cql), Peer = Shifted(node.Peer), Admin = Shifted(node.Admin) })];

        IPEndPoint Shifted(IPEndPoint address) => new(address.Address, address.Port + PortShift + offset);
    }

    private int? ProcessOf(DevNode node) => _processes[node.Index - 1] is { HasEnded: false } process ? process.Id : null;

    private void Start(DevNode node) => _processes[node.Index - 1] = NodeProcess.Start(node);
}
