using System.Collections;
using System.Net;
using Coterie.Host.Configuration;
using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Repair;
using Coterie.Replica.Merkle;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>
/// A node embedded in another program, such as a test. It has the components and wiring of <c>coterie start</c>, without the signal
/// handling, console and exit codes.
/// </summary>
public sealed class EmbeddedNode
{
    private readonly DataDirectory _directory;
    private readonly RunningNode _node;
    private RepairRun? _repair;

    private EmbeddedNode(DataDirectory directory, RunningNode node) => (_directory, _node) = (directory, node);

    /// <summary>Starts a node. Completes when the node is serving clients.</summary>
    /// <param name="settings">The settings in command-line form: <c>--Key=Value</c>. The environment is not read.</param>
    /// <exception cref="InvalidOperationException">The node cannot start as configured; the message lists each problem.</exception>
    public static Task<EmbeddedNode> StartAsync(IEnumerable<string> settings, ILoggerFactory logging, CancellationToken cancellationToken) =>
        StartAsync(settings, rig: null, logging, cancellationToken);

    internal static async Task<EmbeddedNode> StartAsync(IEnumerable<string> settings, TestRig? rig, ILoggerFactory logging, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        var options = HostOptionsReader.Read(file: null, new Hashtable(), settings, problems, out _);
        if (options is { Nodes: > 1 })
        {
            throw new InvalidOperationException(NodeHost.OnlyOneNode);
        }

        var directory = options is null ? null : DataDirectory.TryOpen(options, problems);
        if (options is null || directory is null)
        {
            throw new InvalidOperationException(string.Join(Environment.NewLine, problems));
        }

        try
        {
            return new EmbeddedNode(directory, await RunningNode.StartAsync(options, directory, logging, cancellationToken, rig: rig));
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Whether this node considers the node at the given peer address alive.</summary>
    public bool IsAlive(IPEndPoint peer) => _node.IsAlive(peer);

    /// <summary>Stops the node after in-flight requests have been answered.</summary>
    public async Task StopAsync()
    {
        try
        {
            _node.InjectFaults(arePeersOut: false, areClientsOut: false, TimeSpan.Zero);
            await _node.DisposeAsync();
        }
        finally
        {
            _directory.Dispose();
        }
    }

    /// <summary>Stops the node, aborting all connections as a process crash would. In-flight writes may or may not survive.</summary>
    public Task KillAsync()
    {
        _node.BreakConnections();
        return StopAsync();
    }

    /// <inheritdoc cref="RunningNode.InjectFaults"/>
    internal void InjectFaults(bool arePeersOut, bool areClientsOut, TimeSpan delay) => _node.InjectFaults(arePeersOut, areClientsOut, delay);

    internal CoterieNode Node => _node.Node;

    internal ClusterMetadata Metadata => Node.Metadata;

    /// <summary>Returns a digest of the local rows per table and replica group. A group has the same name on all its replicas.</summary>
    internal List<(string Table, UInt128 Group, UInt128 Digest)> Digests() =>
    [
        .. from keyspace in _node.Node.Metadata.Keyspaces.Values
           from ranges in _node.Node.Maps?.For(keyspace.Name)?.Groups ?? []
           where ranges.Contains(_node.Node.Id)
           from table in keyspace.Tables.Values
           select ($"{keyspace.Name}.{table.Name}", ranges.Name, RangeDigest.Of(_node.Engine, table.StorageId, ranges.Ranges)),
    ];

    /// <summary>Starts a repair as <c>coterie repair</c> does, unless the previous one is still running.</summary>
    internal void Repair()
    {
        if (_repair is null or { IsDone: true })
        {
            _repair = new RepairRun(keyspace: null, table: null, dryRun: false);
            _node.Node.Repair?.Begin(_repair);
        }
    }
}
