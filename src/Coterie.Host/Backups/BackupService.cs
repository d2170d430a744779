using System.Collections.ObjectModel;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Peers;
using Coterie.Host.ObjectStores;
using Coterie.Model.Metadata;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>Creates the backups that this node coordinates, for commands, the schedule and DynamoDB's API.</summary>
internal sealed class BackupService : IBackupCluster
{
    private readonly CoterieNode _node;
    private readonly PeerAdminProxy _peers;
    private readonly ObjectStoreFactory _stores;
    private readonly BackupOptions _options;
    private readonly BackupTurn _turn;

    public BackupService(CoterieNode node, PeerAdminProxy peers, ObjectStoreFactory stores, BackupOptions options)
    {
        (_node, _peers, _stores, _options) = (node, peers, stores, options);
        _turn = new BackupTurn(this);
    }

    /// <summary>The node's <c>Backup:To</c>, or null if it has none.</summary>
    public string? Address => _options.To;

    public string Cluster => Metadata.ClusterId.ToString();

    public NodeId Self => _node.Id;

    public ClusterMetadata Metadata => _node.Metadata;

    public void AddTo(IDictionary<string, AdminJob> jobs) => jobs.Add(BackupTurn.Path, new AdminJob { Begin = _ => new(_turn.Answer()) });

    /// <exception cref="IOException">The address is invalid.</exception>
    public BackupCatalog CatalogOf(string address) => new(_stores.Open(address));

    /// <exception cref="BackupException">The cluster's format level is too low.</exception>
    public BackupRun NewRun(BackupRequest request, BackupKind kind, IReadOnlyDictionary<string, string>? labels = null)
    {
        var step = new BackupStep(request.To, request.Name, request.Keep);
        if (Metadata.FormatLevel >= BackupManifest.Since)
        {
            step = step with { Kind = kind, KeepDaily = kind == BackupKind.Scheduled ? _options.KeepDaily : 0 };
        }
        else if (kind != BackupKind.Manual || ObjectStoreFactory.IsBucket(request.To))
        {
            throw new BackupException($"below format level {BackupManifest.Since}, only coterie backup --to DIR works: "
                + "coterie format shows what keeps the cluster below it");
        }

        return new BackupRun(step, this, _turn, _node.Time)
        {
            Labels = labels ?? ReadOnlyDictionary<string, string>.Empty,

            // With a schedule, one slow node must not hold up the backups that wait for this one.
            WaitsForAll = step.Kind is null || (kind == BackupKind.Manual && !_options.IsScheduled),
        };
    }

    public bool IsAlive(NodeId member) => _node.Liveness?.IsAlive(member) == true;

    public ValueTask<AdminAnswer> AskAsync(
        NodeId member, string path, byte[] body, TimeSpan timeout, CancellationToken cancellationToken) =>
        _peers.AskAsync(member, path, body, timeout, cancellationToken);
}
