using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Mutations;

/// <summary>Raises tables' timestamp ceilings to those in the request, and answers with this replica's once they are durable.</summary>
public sealed class StampCeilingHandler(ClockStamps stamps, LiveTables tables, IStorageWriter writer) : IRequestHandler
{
    public void Handle(in Request request)
    {
        var asked = StampCeilings.Read(request.Body);
        if (asked.Tables.All(static one => one.Ceiling.Microseconds <= 0))
        {
            request.Reply.Send(ReplyStatus.Ok, AnswerTo(asked));
        }
        else if (!writer.TryEnqueue(new Raise(this, asked, request.Epoch, request.Reply)))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private byte[] AnswerTo(StampCeilings asked) =>
        new StampCeilings([.. asked.Tables.Select(one => (one.Table, stamps.GreatestOf(one.Table)))]).ToBytes();

    /// <summary>Adds the raised ceilings to the batch.</summary>
    /// <returns>
    /// Null if the request is refused because it was routed before a range move. The range's new replicas may have fetched the ceilings
    /// already, and would miss the raise.
    /// </returns>
    private List<PendingCeiling>? Adopt(StampCeilings asked, Epoch placed, StorageBatch batch) => placed < tables.LeastPlaced
        ? null
        : [.. asked.Tables.Where(one => tables.Keeps(one.Table)).Select(one => stamps.Adopt(one.Table, one.Ceiling, batch))];

    private sealed class Raise(StampCeilingHandler owner, StampCeilings asked, Epoch placed, ReplyTo reply) : IPendingWrite
    {
        private List<PendingCeiling>? _pending;

        public int Bytes => 64 * asked.Tables.Count;

        public bool MayUseReserve => true;

        public void AppendTo(StorageBatch batch) => _pending = owner.Adopt(asked, placed, batch);

        public void Completed(WriteResult result)
        {
            if (result != WriteResult.Durable || _pending is null)
            {
                reply.Send(result == WriteResult.Durable ? ReplyStatus.Moved : ReplyStatus.Failed, []);
                return;
            }

            _pending.ForEach(static ceiling => ceiling.MadeDurable());
            reply.Send(ReplyStatus.Ok, owner.AnswerTo(asked));
        }
    }
}
