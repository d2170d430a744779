using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistakes that give a replica a receipt to which it has no right. Each changes the frames to one node.</summary>
public static class ReceiptMistakes
{
    /// <summary>An exchange gives receipts, although a replica has sent no mark or has withdrawn it. For groups of three.</summary>
    public static FrameChange MarksAreNotNeeded => static (verb, header, body) => (verb, header.Kind) switch
    {
        (Verb.TreeEnd, PeerFrameKind.Request) when ExchangeRequest.Read(body) is { PeerMark: null } end =>
            (header, (end with { PeerMark = 0 }).ToBytes()),
        (Verb.TreeBegin, _) when IsOk(header) && ExchangeReply.Read(body, members: 3) is { Mark: null } begun =>
            (header, (begun with { Mark = 0 }).ToBytes()),
        (Verb.TreeBarrier, _) when IsOk(header) => (header, []),
        _ => (header, body),
    };

    /// <summary>A receipt has the time of the exchange's end.</summary>
    public static FrameChange DatedAtTheEnd(SimulatedNode receiver)
    {
        var ends = new Dictionary<ulong, ExchangeRequest>();
        return (verb, header, body) =>
        {
            if (verb == Verb.TreeEnd && header.Kind == PeerFrameKind.Request)
            {
                ends[header.RequestId] = ExchangeRequest.Read(body);
            }
            else if (IsOk(header) && ends.Remove(header.RequestId, out var end) && receiver.Node?.Deletes is { } deletes
                && deletes.Index.GroupOf(end.Table, end.Group) is { } group)
            {
                deletes.Exchanges.Receipts.Add(end.Table, group, end.Peer, deletes.Exchanges.Receipts.Now, mark: 0);
            }

            return (header, body);
        };
    }

    /// <summary>A table that was once idle keeps its mark, so its receipts are renewed after further writes.</summary>
    public static FrameChange MarksNeverChange()
    {
        var first = new Dictionary<uint, long>();
        return (verb, header, body) =>
        {
            if (verb != Verb.TreeMarks || !IsOk(header))
            {
                return (header, body);
            }

            var marks = TableMarks.Read(body);
            marks.Tables.ToList().ForEach(pair => first.TryAdd(pair.Key, pair.Value));
            return (header, (marks with { Tables = first }).ToBytes());
        };
    }

    /// <summary>A node gives its marks to one that has earlier metadata.</summary>
    public static FrameChange EpochsAreNotCompared(SimulatedNode receiver) => (verb, header, body) =>
        verb == Verb.TreeMarks && header.Kind == PeerFrameKind.Request && receiver.Node is { } running
            ? (header with { Epoch = running.Metadata.Epoch }, body)
            : (header, body);

    private static bool IsOk(PeerFrameHeader header) => header.Kind == PeerFrameKind.Reply && header.Code == (byte)ReplyStatus.Ok;
}
