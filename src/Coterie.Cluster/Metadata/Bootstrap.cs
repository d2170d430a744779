using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Formats;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Makes a node without metadata a member: it resumes a lost identity, joins a cluster, or bootstraps one. That last needs every configured
/// peer to answer that it has never been a member. One entry then commits the initial nodes, their tokens and a random cluster id. Any of
/// them may propose it; Paxos decides only one.
/// </summary>
public sealed class Bootstrap(
    BootstrapSettings settings, MetadataService metadata, HelloExchange hellos, MemberSearch search, FormatLevelUpgrader formats,
    MetadataIo io, ILogger<Bootstrap> logger)
{
    /// <summary>The timeout of a join request. It is long enough for the metadata change that admits the node.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The pause between hello rounds. Scaled up in a large cluster, where every node contacts the voters.</summary>
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How often a node logs that it is waiting for an operator.</summary>
    private static readonly TimeSpan WarningPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The first listed node proposes at once; the others wait this long per list position. This only reduces contention and is not needed
    /// for safety.
    /// </summary>
    private static readonly TimeSpan ProposalStagger = TimeSpan.FromMilliseconds(300);

    private readonly MetadataService _metadata = metadata;
    private readonly OncePerPeriod<string> _warnings = new(WarningPause, kindsMax: 16, io.Time);
    private IPEndPoint? _foreignCaller;
    private string _lastMissing = "";
    private int _round;

    /// <summary>The latest reason why this node has not joined yet; null if there is none so far.</summary>
    public string? Obstacle { get; private set; }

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
        var resolved = hellos.CurrentSettings();
        var targets = resolved.HelloTargets(++_round);
        var answers = await hellos.AskAsync(resolved, targets, cancellationToken);
        if (!answers.Exists(IsMember) && UnlistedCaller(resolved) is { } caller && await MayListThisNodeAsync(caller))
        {
            targets = targets.Add(caller);
        }

        if (_metadata.Current.IsBootstrapped)
        {
            return;
        }

        if (settings.AllNodes.Any(static node => node is MemberName))
        {
            // Old DNS records lead to the wrong nodes and make equal lists differ, so waiting can resolve these problems.
            answers.RemoveAll(answer => Warn(BootstrapChecks.Problems(resolved, [answer])));
        }

        // A member that lags may have missed this node's new address. So a denial is final only if no other member can contradict it.
        var hasPlace = answers.Exists(static answer => answer.Hello.HasPlaceForReceiver);
        if (hasPlace || answers.Count < targets.Length)
        {
            answers.RemoveAll(answer => BootstrapChecks.Denial(resolved, answer.Address, answer.Hello) is { } denial
                && (hasPlace || Warn([denial])));
        }

        ThrowIfAny(BootstrapChecks.Problems(resolved, answers));
        if (BootstrapChecks.LostIdentity(answers) is { } lost)
        {
            if (await MayResumeAsync(lost, [.. resolved.AllNodes.Union(targets).OfType<IPEndPoint>()], cancellationToken))
            {
                throw new LostIdentityException(lost, answers.Max(static answer => answer.Hello.Level), hellos.LatestTimeline(answers));
            }
        }
        else if (answers.Find(IsMember).Address is { } member)
        {
            // The cluster exists. Catch up if it was bootstrapped while this node was away; if it was bootstrapped without this node, join
            // it.
            if (settings.Joins || !await _metadata.CatchUpFromAsync(member, cancellationToken))
            {
                await TryJoinAsync(member, cancellationToken);
            }
        }
        else if (!settings.Joins && !ReportFormer(resolved, answers) && answers.Count == Math.Max(targets.Length, resolved.AllNodes.Length - 1))
        {
            await ProposeAsync(resolved, answers, formed, cancellationToken);
        }
        else
        {
            ReportMissing(resolved, targets, answers);
        }

        // A member of another cluster may be calling an address that this node has inherited. Until that is known, it must answer too.
        async Task<bool> MayListThisNodeAsync(IPEndPoint address)
        {
            var answer = await hellos.AskAsync(resolved, [address], cancellationToken);
            if (answer is [{ Hello: var hello }] && (hello.MemberThere is null || hello.ClusterName != settings.ClusterName))
            {
                _foreignCaller = address;
                return false;
            }

            answers.AddRange(answer);
            return true;
        }
    }

    private static bool IsMember((IPEndPoint Address, HelloMessage Hello) answer) => answer.Hello.ClusterId != ClusterId.None;

    /// <summary>Members keep connecting to a peer that has lost its store, and so reveal a cluster that no configured node knows.</summary>
    private IPEndPoint? UnlistedCaller(BootstrapSettings resolved) =>
        !settings.FormsNewCluster && hellos.CallingMember is { } caller && !resolved.AllNodes.Contains(caller) && !caller.Equals(_foreignCaller)
            ? caller
            : null;

    /// <summary>Whether the member runs nowhere else. False if a named node must wait, as a new pod does while the old one runs.</summary>
    /// <exception cref="BootstrapException">The member runs elsewhere, and this node has no name.</exception>
    private async Task<bool> MayResumeAsync(NodeId member, List<IPEndPoint> peers, CancellationToken cancellationToken)
    {
        // A node at the member's own address already has some evidence that the member is gone. A name gives none.
        var isNamed = settings.Self.Name is not null;
        for (var round = 0; round < (isNamed ? MemberSearch.RoundsOfSilence : 1); round++)
        {
            var (there, reached) = await search.FindElsewhereAsync(member, peers, cancellationToken);
            if (there is not null)
            {
                var problem = AddressUpdater.DuplicateMemberMessage(member, there, settings.Self.PeerAddress);
                Obstacle = isNamed ? $"a member with its name still runs at {there}" : throw new BootstrapException(problem);
                Warn([problem]);
                return false;
            }

            if (isNamed && reached == 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Asks a member to admit this node.</summary>
    /// <exception cref="BootstrapException">The node can never join with its current configuration.</exception>
    private async Task TryJoinAsync(IPEndPoint member, CancellationToken cancellationToken)
    {
        var reply = await io.Messenger.IntroduceAsync(
            settings.Self, member, Verb.Join, node => Admission.Encode(node, settings.Replaces, settings.Beside), JoinTimeout, cancellationToken);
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

    private async Task ProposeAsync(
        BootstrapSettings resolved, List<(IPEndPoint Address, HelloMessage Hello)> answers, Task formed, CancellationToken cancellationToken)
    {
        var place = resolved.InitialNodes.IndexOf(settings.Self.PeerAddress);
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
        var founders = resolved.InitialNodes.Select(address => known[(IPEndPoint)address]).ToList();
        var level = formats.LevelOfNew(founders.Select(static node => node.Id));
        var byName = founders.ToLookup(static node => node.Name);
        var nodes = TokenAllocation.Even(
            [.. founders.Select(node => level >= MemberName.Since && byName[node.Name].Count() == 1 ? node : node with { Name = null })]);
        try
        {
            var form = new FormCluster(new ClusterId(io.Ids.NextGuid()), settings.ClusterName, nodes) { FormatLevel = level };
            await _metadata.ChangeAsync(form, cancellationToken);
        }
        catch (MetadataUnavailableException problem)
        {
            logger.ProposingFailed(problem.Message);
        }
    }

    /// <returns>Whether there is any problem.</returns>
    private bool Warn(List<string> problems)
    {
        foreach (var problem in problems.Where(_warnings.IsFirst))
        {
            logger.FormationWaits(problem);
        }

        return problems.Count > 0;
    }

    /// <returns>Whether any node is a former member.</returns>
    private bool ReportFormer(BootstrapSettings resolved, List<(IPEndPoint Address, HelloMessage Hello)> answers)
    {
        var former = BootstrapChecks.FormerMembers(resolved, answers);
        if (former.Count > 0 && _warnings.IsFirst(nameof(former)))
        {
            logger.FormsNoCluster(string.Join(", ", former));
        }

        return former.Count > 0;
    }

    private void ReportMissing(
        BootstrapSettings resolved, ImmutableArray<EndPoint> targets, List<(IPEndPoint Address, HelloMessage Hello)> answers)
    {
        var configured = resolved.AllNodes.Zip(settings.AllNodes).ToLookup(static pair => pair.First, static pair => pair.Second);

        // If several names lead to one address, all but one of them are missing.
        var answered = answers.Select(static answer => answer.Address).Where(address => configured[address].Count() < 2);

        // Peers do not answer either while a name is unresolved, so such names alone are the cause.
        var absent = targets.Any(static target => target is MemberName) && !settings.Joins ? targets.OfType<MemberName>() : targets.Except(answered);
        var missing = string.Join(", ", absent.SelectMany(target => configured[target].DefaultIfEmpty(target)));
        if (missing.Length == 0 && settings.Joins)
        {
            missing = "a member of the cluster: all nodes in Join are empty, and only InitialNodes can form a new one";
        }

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
