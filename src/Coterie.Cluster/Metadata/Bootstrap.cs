using System.Net;
using Coterie.Cluster.Formats;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Bootstraps a cluster from nodes that share an initial list. Sends hellos until all have replied, then commits one entry with the nodes,
/// their tokens and a random cluster id. Any node may propose it; Paxos decides only one. A node that already has the entry, from its store
/// or a peer, does nothing. No cluster is created if any node has been a member of one before.
/// </summary>
public sealed class Bootstrap(
    BootstrapSettings settings, MetadataService metadata, MemberSearch search, FormatLevelUpgrader formats, MetadataIo io, ILogger<Bootstrap> logger)
    : IRequestHandler
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The timeout of a join request. It is long enough for the metadata change that admits the node.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The pause between hello rounds. Scaled up in a large cluster, where every node contacts the voters.</summary>
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How often a node logs that it is waiting for an operator.</summary>
    private static readonly TimeSpan FormerReportPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The first listed node proposes at once; the others wait this long per list position. This only reduces contention and is not needed
    /// for safety.
    /// </summary>
    private static readonly TimeSpan ProposalStagger = TimeSpan.FromMilliseconds(300);

    private readonly MetadataService _metadata = metadata;
    private readonly OncePerPeriod<bool> _formerReports = new(FormerReportPause, kindsMax: 1, io.Time);
    private string _lastMissing = "";
    private int _round;

    /// <summary>The latest reason why this node has not joined yet; null if there is none so far.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Answers <see cref="Verb.Hello"/>.</summary>
    public void Handle(in Request request)
    {
        try
        {
            var hello = HelloMessage.Read(request.Body);
            request.Reply.Send(ReplyStatus.Ok, OwnHello(hello.Node).ToBytes());
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused(request.From.ToString(), problem.Message);
            request.Reply.Send(ReplyStatus.Failed, default);
        }
    }

    /// <summary>Completes when the cluster is formed and this node is a member of it.</summary>
    /// <exception cref="BootstrapException">The node can never join with its current configuration.</exception>
    /// <exception cref="LostIdentityException">The node is a member that lost its store; it must restart under its old id.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!_metadata.Current.IsBootstrapped)
        {
            ThrowIfAny([.. settings.Problems()]);
            var source = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var formed = AwaitedAsync(source.Task);
            void OnChanged(ClusterMetadata before, ClusterMetadata after) => source.TrySetResult();
            _metadata.Changed += OnChanged;
            try
            {
                while (!_metadata.Current.IsBootstrapped)
                {
                    await OneRoundAsync(formed, cancellationToken);
                    await PauseAsync(RoundPause * Math.Max(1, settings.InitialNodes.Length / WatchPlan.FullMeshMax), formed, cancellationToken);
                }
            }
            finally
            {
                _metadata.Changed -= OnChanged;
            }
        }

        var metadata = _metadata.Current;
        ThrowIfAny(BootstrapChecks.MembershipProblems(settings, metadata));
        logger.Formed(metadata.ClusterName, metadata.ClusterId.ToString(), metadata.Nodes.Count);
    }

    private async Task OneRoundAsync(Task formed, CancellationToken cancellationToken)
    {
        var answers = await GreetAllAsync(cancellationToken);
        if (_metadata.Current.IsBootstrapped)
        {
            return;
        }

        ThrowIfAny(BootstrapChecks.Problems(settings, answers));
        if (BootstrapChecks.LostIdentity(answers) is { } lost)
        {
            var (there, _) = await search.FindElsewhereAsync(lost, settings.InitialNodes, cancellationToken);
            throw there is null ? new LostIdentityException(lost) : new BootstrapException(AddressUpdater.DuplicateMemberMessage(lost, there, settings.Self.PeerAddress));
        }

        var member = answers.FirstOrDefault(answer => answer.Hello.ClusterId != ClusterId.None);
        if (member.Hello is not null)
        {
            // The cluster exists. Catch up if it was bootstrapped while this node was away; if it was bootstrapped without this node, join
            // it.
            if (settings.Joins || !await _metadata.CatchUpFromAsync(member.Address, cancellationToken))
            {
                await TryJoinAsync(member.Address, cancellationToken);
            }
        }
        else if (settings.Joins)
        {
            ReportMissing(answers);
        }
        else if (BootstrapChecks.FormerMembers(settings, answers) is { Count: > 0 } former)
        {
            ReportFormer(former);
            ReportMissing(answers);
        }
        else if (answers.Count == settings.InitialNodes.Length - 1)
        {
            await ProposeAsync(answers, formed, cancellationToken);
        }
        else
        {
            ReportMissing(answers);
        }
    }

    /// <summary>Asks a member to admit this node.</summary>
    /// <exception cref="BootstrapException">The node can never join with its current configuration.</exception>
    private async Task TryJoinAsync(IPEndPoint member, CancellationToken cancellationToken)
    {
        var reply = await io.Messenger.AskAsync(member, Verb.Join, Admission.Encode(settings.Self with { Tokens = [] }, settings.Replaces), JoinTimeout, cancellationToken);
        if (reply.Status != ReplyStatus.Ok)
        {
            return;
        }

        try
        {
            var (metadata, problem, isFinal) = Admission.Read(reply.Body);
            if (metadata is not null)
            {
                await _metadata.JoinAsync(metadata);
            }
            else if (isFinal)
            {
                throw new BootstrapException(problem);
            }
            else if (problem != _lastMissing)
            {
                _lastMissing = problem;
                Obstacle = $"{member} does not take it in: {problem}";
                logger.CannotJoin(member.ToString(), problem);
            }
        }
        catch (Exception problem) when (problem is MalformedDataException or IOException)
        {
            logger.RequestRefused(member.ToString(), problem.Message);
        }
    }

    private async Task<List<(IPEndPoint Address, HelloMessage Hello)>> GreetAllAsync(CancellationToken cancellationToken)
    {
        var body = OwnHello(null).ToBytes();
        var peers = settings.HelloTargets(++_round);
        var replies = await Task.WhenAll(
            peers.Select(peer => io.Messenger.AskAsync(peer, Verb.Hello, body, AnswerTimeout, cancellationToken)));
        var answers = new List<(IPEndPoint, HelloMessage)>();
        for (var i = 0; i < replies.Length; i++)
        {
            if (replies[i].Status == ReplyStatus.Ok && TryDecode(replies[i].Body) is { } hello)
            {
                answers.Add((peers[i], hello));
            }
        }

        return answers;
    }

    private HelloMessage? TryDecode(byte[] body)
    {
        try
        {
            return HelloMessage.Read(body);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused("a peer's hello", problem.Message);
            return null;
        }
    }

    private async Task ProposeAsync(List<(IPEndPoint Address, HelloMessage Hello)> answers, Task formed, CancellationToken cancellationToken)
    {
        var place = settings.InitialNodes.IndexOf(settings.Self.PeerAddress);
        if (place > 0)
        {
            await PauseAsync((ProposalStagger * place) + (ProposalStagger * io.Random.NextDouble()), formed, cancellationToken);
        }

        if (_metadata.Current.IsBootstrapped)
        {
            return;
        }

        var known = answers.ToDictionary(answer => answer.Address, answer => answer.Hello.Node);
        known[settings.Self.PeerAddress] = settings.Self;
        var nodes = TokenAllocation.Even([.. settings.InitialNodes.Select(address => known[address])]);
        try
        {
            var form = new FormCluster(new ClusterId(io.Ids.NextGuid()), settings.ClusterName, nodes) { FormatLevel = formats.LevelOfNew(nodes.Select(static node => node.Id)) };
            await _metadata.ChangeAsync(form, cancellationToken);
        }
        catch (MetadataUnavailableException problem)
        {
            logger.ProposingFailed(problem.Message);
        }
    }

    private HelloMessage OwnHello(NodeInfo? receiver)
    {
        var metadata = _metadata.Current;
        var knows = receiver is not null && metadata.Nodes.ContainsKey(receiver.Id);
        var there = receiver is null ? null : metadata.Nodes.Values.FirstOrDefault(node => node.PeerAddress.Equals(receiver.PeerAddress));
        var hasBeenMember = settings.HasBeenMember && !metadata.IsBootstrapped;
        return new HelloMessage(
            settings.Self with { Tokens = [] }, metadata.ClusterId, settings.ClusterName, settings.ListHash, knows, there?.Id, hasBeenMember);
    }

    private void ReportFormer(List<IPEndPoint> former)
    {
        if (_formerReports.IsFirst(true))
        {
            logger.FormsNoCluster(string.Join(", ", former));
        }
    }

    private void ReportMissing(List<(IPEndPoint Address, HelloMessage Hello)> answers)
    {
        var missing = string.Join(", ", settings.HelloTargets(_round).Except(answers.Select(answer => answer.Address)));
        if (missing.Length > 0 && missing != _lastMissing)
        {
            _lastMissing = missing;
            Obstacle = $"it waits for {missing}";
            logger.WaitingFor(missing);
        }
    }

    /// <summary>Waits for the given time, or until the cluster is bootstrapped.</summary>
    private async Task PauseAsync(TimeSpan pause, Task formed, CancellationToken cancellationToken)
    {
        try
        {
            await formed.WaitAsync(pause, io.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The pause is over.
        }
    }

    /// <summary>Wraps a task so that <c>WaitAsync</c> does not continue on the thread pool.</summary>
    private static async Task AwaitedAsync(Task task) => await task;

    private static void ThrowIfAny(List<string> problems)
    {
        if (problems.Count > 0)
        {
            throw new BootstrapException(problems);
        }
    }
}
