using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Answers;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging;

namespace Coterie.Backups.Context;

/// <summary>The dependencies that a node provides to backups, restores, imports and exports.</summary>
internal sealed record BackupContext : IBackupCluster
{
    public required ClusterContext Cluster { get; init; }

    public required BackupOptions Options { get; init; }

    public required BackupStorage Storage { get; init; }

    public required KnownBackups Known { get; init; }

    public required IBackedUpReplica Replica { get; init; }

    public required IMetadataChanger Changer { get; init; }

    /// <inheritdoc cref="MetadataService.ConfirmAsync"/>
    public required Func<string, Task> ConfirmMetadataAsync { get; init; }

    public required IWriteCoordinator Writes { get; init; }

    /// <summary>Runs an operation of DynamoDB's API with an operator's rights. The result is null if the node is not serving.</summary>
    public required Func<string, byte[], Task<DynamoAnswer?>> AskDynamoAsync { get; init; }

    public required Func<bool> IsServing { get; init; }

    public required ILogger Logger { get; init; }

    public NodeId Self => Cluster.Self;

    public ClusterMetadata Metadata => Cluster.Metadata.Current;

    public string ClusterId => Metadata.ClusterId.ToString();

    public IMessenger Messenger => Cluster.Messenger;

    public ILiveness Liveness => Cluster.Liveness;

    public TimeProvider Time => Cluster.Time;

    public IdSource Ids => Cluster.Ids;

    public BackupPins Pins => new(Ids, Time);

    /// <summary>The members that back up to this node's <see cref="BackupOptions.To"/>, in the order of their ids.</summary>
    public IEnumerable<NodeId> MembersOfAddress =>
        Metadata.Nodes.Keys.Where(member => Options.Scope == BackupScope.Cluster || !Cluster.IsFar(member));

    /// <summary>The only data centre that is backed up to this address; null if the whole cluster is.</summary>
    public string? DatacenterAt(string address) =>
        Options.Scope == BackupScope.Datacenter && Options.IsAt(address) ? Metadata.Nodes.GetValueOrDefault(Self)?.Datacenter : null;

    /// <exception cref="IOException">The address is invalid.</exception>
    public BackupCatalog CatalogOf(string address) => new(Storage.OpenStore(address));

    public async Task CatchUpAsync() => await Cluster.CatchUpAsync();

    public bool IsAlive(NodeId member) => Liveness.IsAlive(member);

    public TimeSpan RandomPartOf(TimeSpan time) => time * (Ids.NextGuid().ToByteArray()[0] / 256.0);

    public async ValueTask<NodeQuestionReply> AskAsync(
        NodeId member, string path, byte[] body, TimeSpan timeout, CancellationToken cancellationToken) =>
        (await PeerQuestions.AskAsync(Messenger, Metadata, member, new NodeQuestion(path, body), timeout, cancellationToken)).Reply;
}
