using System.Net;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Snapshots;

namespace Coterie.Cli.Snapshots;

/// <summary>The snapshot request to send to each node: take, clear or list.</summary>
/// <param name="Path">The URL path in the node's admin API.</param>
/// <param name="Name">The snapshot's name, or null to list all snapshots.</param>
internal sealed record SnapshotTask(string Path, string? Name)
{
    private const string TakePath = "/snapshot";
    private const string ClearPath = "/snapshot/clear";

    public static SnapshotTask List { get; } = new("/api/snapshots", null);

    public bool IsTake => Path == TakePath;

    public bool IsClear => Path == ClearPath;

    public static SnapshotTask Take(string name) => new(TakePath, name);

    public static SnapshotTask Clear(string name) => new(ClearPath, name);

    public async Task<NodeSnapshots> AskAsync(AdminClient client, IPEndPoint contact, PeerReport node, CancellationToken cancellationToken)
    {
        var target = new AdminTarget(contact, node);
        try
        {
            var report = Name is null
                ? await client.GetAsync(target, Path, SnapshotJson.Default.SnapshotsReport, cancellationToken)
                : await client.PostAsync(target, Path, new SnapshotRequest(Name), SnapshotJson.Default.SnapshotRequest, SnapshotJson.Default.SnapshotsReport, cancellationToken);
            return new NodeSnapshots(node.CqlAddress, null, report.Snapshots);
        }
        catch (AdminRefusedException refused)
        {
            return new NodeSnapshots(node.CqlAddress, refused.Reason, []);
        }
        catch (IOException unreachable)
        {
            return new NodeSnapshots(node.CqlAddress, unreachable.Message, []);
        }
    }
}

/// <summary>One node's response to a snapshot request.</summary>
/// <param name="Node">The node's CQL address.</param>
/// <param name="Problem">The error message, or null on success.</param>
/// <param name="Snapshots">The snapshot that was taken, or all snapshots of the node.</param>
internal sealed record NodeSnapshots(string Node, string? Problem, IReadOnlyList<SnapshotReport> Snapshots);
