using System.Collections;
using System.Net;
using Coterie.Host.Configuration;
using Coterie.Repair;
using Coterie.Replica.Merkle;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>
/// A node inside a process that is about something else, a test for one: the parts and the wiring of <c>coterie start</c> without its signals, its console and
/// its exit codes.
/// </summary>
public sealed class EmbeddedNode
{
    private readonly DataDirectory _directory;
    private readonly RunningNode _node;
    private RepairRun? _repair;

    private EmbeddedNode(DataDirectory directory, RunningNode node) => (_directory, _node) = (directory, node);

    /// <summary>Completes when it serves clients.</summary>
    /// <param name="settings">As on the command line: <c>--Key=Value</c>. The environment is not read.</param>
    /// <exception cref="InvalidOperationException">It cannot start as configured: all that is wrong, a line each.</exception>
    public static Task<EmbeddedNode> StartAsync(IEnumerable<string> settings, ILoggerFactory logging, CancellationToken cancellationToken) =>
        StartAsync(settings, rig: null, logging, cancellationToken);

    internal static async Task<EmbeddedNode> StartAsync(IEnumerable<string> settings, TestRig? rig, ILoggerFactory logging, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        var options = HostOptionsReader.Read(file: null, new Hashtable(), settings, problems, out _);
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

    /// <summary>Whether this node takes the one at this peer address for alive.</summary>
    public bool IsAlive(IPEndPoint peer) => _node.IsAlive(peer);

    /// <summary>Answers what is in flight, and ends.</summary>
    public async Task StopAsync()
    {
        try
        {
            _node.SetCables(arePeersOut: false, areClientsOut: false, TimeSpan.Zero);
            await _node.DisposeAsync();
        }
        finally
        {
            _directory.Dispose();
        }
    }

    /// <summary>Breaks all connections at once, as the death of a process does, and ends. What was being written may be found at the next start, or not.</summary>
    public Task KillAsync()
    {
        _node.BreakConnections();
        return StopAsync();
    }

    /// <inheritdoc cref="RunningNode.SetCables"/>
    internal void SetCables(bool arePeersOut, bool areClientsOut, TimeSpan delay) => _node.SetCables(arePeersOut, areClientsOut, delay);

    /// <summary>A hash of the rows here, for each table and each group of ranges that this node keeps. Replicas of a group call it by the same name.</summary>
    internal List<(string Table, UInt128 Group, UInt128 Digest)> Digests() =>
    [
        .. from keyspace in _node.Node.Metadata.Keyspaces.Values
           from ranges in _node.Node.Maps?.For(keyspace.Name)?.Groups ?? []
           where ranges.Contains(_node.Node.Id)
           from table in keyspace.Tables.Values
           select ($"{keyspace.Name}.{table.Name}", ranges.Name, RangeDigest.Of(_node.Engine, table.StorageId, ranges.Ranges)),
    ];

    /// <summary>Begins what <c>coterie repair</c> does, unless the last one is still under way.</summary>
    internal void Repair()
    {
        if (_repair is null or { IsDone: true })
        {
            _repair = new RepairRun(keyspace: null, table: null, dryRun: false);
            _node.Node.Repair?.Begin(_repair);
        }
    }
}
