using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Coterie.Storage;

namespace Coterie.Replica.Ranges;

/// <summary>Reports this node's room for more copies. The sizes are estimated on the I/O pool, since that may wait for the disk.</summary>
public sealed class DiskRoomHandler(IMetadataView metadata, IStorageEngine engine) : IRequestHandler
{
    public void Handle(in Request request) => _ = AnswerAsync(request.Reply);

    private async Task AnswerAsync(ReplyTo reply)
    {
        try
        {
            if (StorageWork<DiskRoom>.TryRun(engine, Measure) is { } measuring)
            {
                var room = await measuring;
                reply.Send(ReplyStatus.Ok, room.ToBytes());
            }
            else
            {
                reply.Send(ReplyStatus.Overloaded, []);
            }
        }
        catch (Exception e) when (e is StorageFailedException or StorageCorruptException or ObjectDisposedException)
        {
            reply.Send(ReplyStatus.Failed, []);
        }
    }

    private DiskRoom Measure() => new(
        engine.IsFull || engine.IsRunningFull ? 0 : engine.FreeBytes ?? long.MaxValue,
        metadata.Current.Keyspaces.Values
            .Where(static keyspace => !keyspace.Provisional.IsEmpty || keyspace.PendingReplication is not null)
            .ToDictionary(static keyspace => keyspace.Name, keyspace => keyspace.Stored().Tables.Values.Sum(BytesOf)));

    private long BytesOf(TableSchema table) =>
        BytesOf(StorageArea.Data, table.StorageId) + table.Indexes.Values.Sum(index => BytesOf(StorageArea.Indexes, index.StorageId));

    private long BytesOf(StorageArea area, StorageId storage)
    {
        var range = KeyRange.Of(storage);
        return engine.ApproximateBytes(area, range.Lower, range.Upper);
    }
}
