using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>Asks each voter for its metadata epoch, with a timeout.</summary>
internal sealed class VoterSurvey(IMessenger messenger, ILogger logger)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <param name="metadata">The metadata that names the voters, which may include this node.</param>
    public async Task<IReadOnlyList<VoterAnswer>> AskAsync(ClusterMetadata metadata, CancellationToken cancellationToken)
    {
        var voters = new VotersByIdentity(messenger, metadata);
        var body = MetadataMessages.JustEpoch(metadata.Epoch.Next);
        return await Task.WhenAll(metadata.Voters.Select(async voter => Read(voter, await voters.AskAsync(voter, Verb.MetadataPull, body, AnswerTimeout, cancellationToken))));
    }

    /// <summary>Returns the voters that abstain because they lost their stores. Empty for two voters or fewer: no voter need abstain then, because every quorum
    /// includes the voter that kept its store.</summary>
    public async Task<ImmutableSortedSet<NodeId>> ForgottenAsync(ClusterMetadata metadata, CancellationToken cancellationToken) => metadata.Voters.Length <= 2
        ? []
        : [.. (await AskAsync(metadata, cancellationToken)).Where(static answer => answer.HasForgotten).Select(answer => metadata.MemberAt(answer.Voter)).OfType<NodeId>()];

    private VoterAnswer Read(IPEndPoint voter, in ReplyQueue.Reply reply)
    {
        try
        {
            return new VoterAnswer(
                voter,
                reply.Status == ReplyStatus.Ok
                    ? MetadataMessages.ReadSnapshot(reply.Body)?.Epoch ?? MetadataMessages.ReadEntries(reply.Body).Current
                    : null,
                reply.Status == ReplyStatus.Failed);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused(voter.ToString(), problem.Message);
            return new VoterAnswer(voter, null, HasForgotten: false);
        }
    }
}

/// <param name="Applied">The voter's applied epoch; null if it did not report one.</param>
/// <param name="HasForgotten">Whether the voter refused the request, as it does after losing its votes.</param>
internal readonly record struct VoterAnswer(IPEndPoint Voter, Epoch? Applied, bool HasForgotten);
