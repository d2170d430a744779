using System.Threading.Channels;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Server.Dynamo.Execution;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Server.Dynamo.Background;

/// <summary>The services and cluster state that a <c>TableLoop</c> needs.</summary>
/// <param name="EpochOf">Returns a member's last reported epoch, or null if it has not reported one.</param>
internal sealed record LoopParts(ItemParts Items, IMetadataView Metadata, ILiveness Liveness, NodeId Self, Func<NodeId, Epoch?> EpochOf, TimeProvider Time)
{
    /// <summary>Cancels the node's schema changes when it stops, shortly before its loops are stopped.</summary>
    public required CancellationToken NodeStopping { get; init; }

    /// <summary>The members that share a table's work, in order. If nodes disagree, some work is harmlessly done twice.</summary>
    public List<NodeId> Workers(DynamoTable table) => Liveness.Preferred(
        from node in Metadata.Current.Nodes.Values
        where table.Mode != TableMode.Regional || HasCopiesIn(table, node.Datacenter)
        select node.Id);

    /// <summary>Whether this node should do the work that needs only one.</summary>
    public bool IsFirstWorker(DynamoTable table) => Workers(table) is [var first, ..] && first == Self;

    private static bool HasCopiesIn(DynamoTable table, string datacenter) =>
        table.Keyspace.Replication.FactorsSeenFrom(datacenter).GetValueOrDefault(datacenter) > 0;
}

/// <summary>Periodically visits the DynamoDB tables that need work. If no table needs work, the loop sleeps until the metadata changes.</summary>
internal abstract class TableLoop(LoopParts parts, TimeSpan period) : BackgroundLoop
{
    protected const int RowsAtOnce = 64;

    protected LoopParts Parts => parts;

    protected abstract bool Concerns(DynamoTable table);

    /// <exception cref="DynamoException">The visit failed, and is retried in the next round.</exception>
    protected abstract Task VisitAsync(DynamoTable table);

    protected sealed override async Task RunAsync()
    {
        var changed = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        parts.Metadata.Changed += Wake;
        try
        {
            while (true)
            {
                var tables = parts.Items.Tables.Catalog.Tables.Where(Concerns).ToList();
                foreach (var table in tables)
                {
                    await TryVisitAsync(table);
                }

                await (tables.Count == 0 ? changed.NextAsync(Stopping) : Task.Delay(parts.Time.UntilNext(period), parts.Time, Stopping));
            }
        }
        catch (OperationCanceledException) when (parts.NodeStopping.IsCancellationRequested)
        {
            // The next worker repeats the visit.
        }
        finally
        {
            parts.Metadata.Changed -= Wake;
        }

        void Wake(ClusterMetadata before, ClusterMetadata after) => changed.Writer.TryWrite(true);
    }

    private async Task TryVisitAsync(DynamoTable table)
    {
        try
        {
            Stopping.ThrowIfCancellationRequested();
            await VisitAsync(table);
        }
        catch (Exception e) when (e is DynamoException or MetadataUnavailableException)
        {
            // Replicas are down, or the table is gone.
        }
    }
}
