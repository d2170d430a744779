using System.Threading.Channels;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Time;

namespace Coterie.Server.Dynamo.Items;

/// <summary>What a loop over tables needs to know of its cluster.</summary>
/// <param name="EpochOf">The epoch that a member has; null: nothing was heard of it.</param>
internal sealed record LoopParts(ItemParts Items, IMetadataView Metadata, ILiveness Liveness, NodeId Self, Func<NodeId, Epoch?> EpochOf, TimeProvider Time)
{
    /// <summary>The members that this node takes for up, in their order. Nodes that disagree about it do some work twice, which does no harm.</summary>
    public List<NodeId> Alive() => [.. Metadata.Current.Nodes.Keys.Where(node => node == Self || Liveness.IsAlive(node))];
}

/// <summary>Looks after some tables of items at intervals. While there is no such table it has no timer, and only a change of the metadata wakes it.</summary>
internal abstract class TableLoop(LoopParts parts, TimeSpan period) : BackgroundLoop
{
    protected const int RowsAtOnce = 64;

    protected LoopParts Parts => parts;

    protected abstract bool Concerns(DynamoTable table);

    /// <exception cref="DynamoException">It is tried again in the next round.</exception>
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
