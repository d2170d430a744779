using Coterie.Cluster.Metadata;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Replica.RaftGroups;

namespace Coterie.Replica.Recovery;

/// <summary>Answers with this node's <see cref="StoreReport"/>. The request says whether an operator has confirmed a takeover.</summary>
/// <param name="lastLoss">As in <see cref="GroupParts.LastLoss"/>.</param>
public sealed class StoreSurveyHandler(MetadataService metadata, GroupMembers members, long lastLoss) : IRequestHandler
{
    private volatile bool _isWithdrawn;

    /// <summary>Whether this node is about to set its store aside. It then gives no report, so that no peer relies on that store.</summary>
    public bool IsWithdrawn
    {
        get => _isWithdrawn;
        set => _isWithdrawn = value;
    }

    public void Handle(in Request request)
    {
        if (IsWithdrawn)
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        if (request.Body is not [0 or 1])
        {
            throw new MalformedDataException("a survey of stores that is not one flag");
        }

        if (request.Body is [1])
        {
            metadata.SkipTakeOverDelay();
        }

        var (epoch, copies) = members.Copies();
        var report = new StoreReport(epoch, metadata.VotesLostAt, lastLoss, copies) { HasUnreadableLog = members.HasUnreadableLog };
        request.Reply.Send(ReplyStatus.Ok, report.ToBytes());
    }
}
