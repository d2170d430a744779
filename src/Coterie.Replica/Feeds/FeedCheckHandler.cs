using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Feeds;

/// <summary>Tells a sequencer which pending writes are in this replica's table (<see cref="FeedCheckReply"/>). It reads no disk.</summary>
public sealed class FeedCheckHandler(FeedOutboxes outboxes, HorizonIndex horizons) : IRequestHandler
{
    public void Handle(in Request request)
    {
        FeedOffer asked;
        try
        {
            asked = FeedOffer.Read(request.Body);
        }
        catch (MalformedDataException)
        {
            request.Reply.Send(ReplyStatus.Failed, []);
            return;
        }

        if (outboxes.Find(asked.Feed, asked.Shard) is not var (outbox, table))
        {
            request.Reply.Send(ReplyStatus.Stale, []);
            return;
        }

        request.Reply.Send(ReplyStatus.Ok, new FeedCheckReply([.. asked.Rows.Select(row => BoundOf(row.Key))]).ToBytes());

        CreationTime BoundOf(byte[] key) =>
            outbox.IsApplied(key) ? FeedCheckReply.Applied : horizons.CompleteBefore(table, DataKey.TokenOf(key));
    }
}
