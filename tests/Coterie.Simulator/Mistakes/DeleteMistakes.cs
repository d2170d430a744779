using System.Text;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes about purge horizons, simulated by tampering with anti-entropy messages.</summary>
public static class HorizonMistakes
{
    /// <summary>The horizon follows the most advanced replica pair instead of the slowest, so it ignores a replica that is down.</summary>
    public static FrameTampering SlowPairsAreIgnored() => new(static (verb, header, body) =>
        verb != Verb.TreeBegin ? (header, body)
        : header.Kind == PeerFrameKind.Request ? (header, Raised(ExchangeRequest.Read(body)).ToBytes())
        : header.Code == (byte)ReplyStatus.Ok ? (header, Raised(ReplyOf(body)).ToBytes())
        : (header, body));

    /// <summary>Two replicas apply one range's horizon to every range that they share, even a range that they only just began to share.</summary>
    public static FrameTampering HorizonsAreOfNodes()
    {
        var furthest = new Dictionary<StorageId, CreationTime>();
        var asked = new Dictionary<ulong, StorageId>();
        return new((verb, header, body) =>
        {
            if (verb != Verb.TreeBegin)
            {
                return (header, body);
            }

            if (header.Kind == PeerFrameKind.Request)
            {
                var request = ExchangeRequest.Read(body);
                asked[header.RequestId] = request.Table;
                return request.Cuts is null ? (header, body) : (header, (request with { Horizon = Furthest(request.Table, request.Horizon) }).ToBytes());
            }

            return asked.Remove(header.RequestId, out var table) && header.Code == (byte)ReplyStatus.Ok && ReplyOf(body) is var reply
                ? (header, (reply with { Horizon = Furthest(table, reply.Horizon) }).ToBytes())
                : (header, body);
        });

        CreationTime Furthest(StorageId table, CreationTime horizon)
        {
            var known = furthest.GetValueOrDefault(table);
            return furthest[table] = known.CompareTo(horizon) > 0 ? known : horizon;
        }
    }

    private static ExchangeRequest Raised(ExchangeRequest request) =>
        request.Cuts is { } cuts ? request with { Horizon = Furthest(cuts, request.Horizon) } : request;

    private static ExchangeReply Raised(ExchangeReply reply) => reply with { Horizon = Furthest(reply.Cuts, reply.Horizon) };

    // The body starts with flags, then the replica count in one byte.
    private static ExchangeReply ReplyOf(byte[] body) => ExchangeReply.Read(body, body[1]);

    private static CreationTime Furthest(PairCuts cuts, CreationTime horizon) => new(Math.Max(horizon.Milliseconds, cuts.ToArray().Max()));
}

/// <summary>Planted mistake: a replica that lost writes is persisted as complete after an exchange with just one peer.</summary>
public sealed class OneExchangeForAll(IStorageEngine inner) : WrappedEngine(inner)
{
    private static readonly byte[] Prefix = Encoding.UTF8.GetBytes("deletes/");

    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var changed = new StorageBatch();
        foreach (var item in batch)
        {
            if (item.Area == StorageArea.Local && item.Operation == BatchOperation.Put && item.Key.StartsWith(Prefix))
            {
                changed.Put(item.Area, item.Key, Believed(GroupState.Read(item.Value)).ToBytes());
            }
            else
            {
                Append(changed, item);
            }
        }

        return Inner.CommitAsync(changed);
    }

    private static GroupState Believed(GroupState state) =>
        state.Exchanged.IsEmpty ? state : state with { Deletes = state.Deletes.Completed(), Exchanged = [] };
}
