using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Ring;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// This node's part in the metadata log: stores decided entries, votes if it is a voter, proposes changes and serves lagging nodes. There
/// is no leader: entry e + 1 is one Paxos instance among the voters of epoch e, and any node may propose. See
/// <c>docs/decisions/0001-metadata-log.md</c>.
/// </summary>
public sealed class MetadataService : IMetadataView, IMetadataChanger, IEpochGate, IRequestHandler, IAsyncDisposable
{
    private static readonly TimeSpan RecallPause = TimeSpan.FromSeconds(1);

    /// <summary>How long a voter tries to commit the loss of its votes before proposing a takeover, which is the last resort.</summary>
    private static readonly TimeSpan TakeOverDelay = TimeSpan.FromMinutes(1);

    private readonly MetadataIdentity _self;
    private readonly VoterSurvey _voters;
    private readonly ILiveness _liveness;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly MetadataLog _log;
    private readonly MetadataCatchUp _catchUp;
    private readonly MetadataRefresh _refresh;
    private readonly MetadataProposer _proposer;
    private readonly MetadataAnnouncer _announcer;
    private readonly MetadataVoter _voter;
    private readonly VoterRecovery _recovery;
    private Task _recalling = Task.CompletedTask;
    private readonly CancellationTokenSource _stopping = new();

    private int _waiting;
    private volatile bool _skipsTakeOverDelay;

    /// <summary>Replays the log from the store.</summary>
    /// <param name="initialVoters">The first entry's voters, as far as their addresses are configured. Ignored once it exists.</param>
    /// <exception cref="MalformedDataException">The log in the store is damaged; the message names the entry.</exception>
    public MetadataService(
        MetadataIdentity self,
        ImmutableArray<IPEndPoint> initialVoters,
        IMetadataStore store,
        MetadataIo io,
        ILiveness liveness,
        ILogger<MetadataService> logger,
        MetadataLogOptions? options = null)
    {
        Check.That(initialVoters.Length <= Limits.VotersMax);
        _self = self;
        _voters = new VoterSurvey(io.Messenger, logger);
        _liveness = liveness;
        _time = io.Time;
        _logger = logger;
        _log = new MetadataLog(self.Id, store, ClusterMetadata.Empty with { Voters = initialVoters }, options ?? new MetadataLogOptions());
        _log.Broken += problem =>
        {
            _logger.LogBroken(problem);
            Broken?.Invoke(problem);
        };
        _catchUp = new MetadataCatchUp(_log, io.Messenger, self, io.Time, logger, _stopping.Token);
        _refresh = new MetadataRefresh(_log, _catchUp, self, liveness, io.Time, _stopping.Token);
        _recovery = new VoterRecovery(store);
        _proposer = new MetadataProposer(
            self.Id, _log, _catchUp, new Distances(this, liveness), io, logger, () => _recovery.HasLostStore, _stopping.Token);
        _announcer = new MetadataAnnouncer(io.Messenger, liveness, io.Time);
        _voter = new MetadataVoter(self, _log, _catchUp, new DurableAcceptor(store), _recovery, liveness, logger);
        _log.Changed += (_, _) => StopIfReplaced();
    }

    public ClusterMetadata Current => _log.Current;

    Epoch IEpochGate.Current => _log.Current.Epoch;

    Epoch IEpochGate.LeastPlaced => _log.Current.Ring.LeastPlaced;

    Guid IEpochGate.EntryAt(Epoch epoch) => _log.IdAt(epoch);

    /// <summary>Whether an empty node has taken this member's identity since this store last had it.</summary>
    public bool IsReplaced => _recovery.IsReplaced(_self.Id, _log.Current);

    /// <summary>Whether this node has resumed an identity without binding its address, so that the earlier process may still run.</summary>
    public bool MustFencePredecessor => _recovery.HasLostStore && Current.FormatLevel >= MemberName.Since
        && Current.Nodes.GetValueOrDefault(_self.Id) is { } known && !known.PeerAddress.Equals(_self.ListeningAddress);

    /// <summary>Whether this process has recorded that it replaces the member's earlier one, which can then do no more harm.</summary>
    public bool HasFencedPredecessor { get; private set; }

    // A replacement sends no data requests before it has applied the entry, and the node that it replaced stops when it applies it.
    bool IEpochGate.IsFenced(NodeId sender, Epoch sent) =>
        IsReplaced || (sender != _self.Id && IsGivenUp(sender, sent))
        || (sent < Current.Epoch && sent < Current.Nodes.GetValueOrDefault(sender)?.ReplacedAt);

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add => _log.Changed += value;
        remove => _log.Changed -= value;
    }

    /// <inheritdoc cref="MetadataVoter.LogDiffers"/>
    public event Action<NodeId>? LogDiffers
    {
        add => _voter.LogDiffers += value;
        remove => _voter.LogDiffers -= value;
    }

    /// <summary>Raised when the node must be stopped: consensus is violated, the format is unreadable, or it was replaced.</summary>
    public event Action<Exception>? Broken;

    /// <summary>Raised when <see cref="HasRecoveredVotes"/> has become true.</summary>
    public event Action? VotesRecovered;

    public ValueTask CatchUpAsync(NodeId from, Epoch target) =>
        _log.Current.Epoch >= target ? ValueTask.CompletedTask : _catchUp.ToAsync(from, target);

    /// <summary>Pulls all entries from this address. Returns false if there was no reply or they could not be applied.</summary>
    public Task<bool> CatchUpFromAsync(IPEndPoint from, CancellationToken cancellationToken) => _catchUp.FromAsync(from, cancellationToken);

    /// <summary>Installs the metadata received from the cluster that admitted this node.</summary>
    /// <exception cref="IOException">The metadata could not be made durable.</exception>
    internal Task JoinAsync(ClusterMetadata metadata) => _log.JumpAsync(metadata);

    /// <summary>Fetches every acknowledged change that this node has missed. Call it before saying that something does not exist.</summary>
    /// <param name="answer">The answer according to the present metadata, for the error's message.</param>
    /// <exception cref="MetadataUnavailableException">No majority of the voters has answered.</exception>
    public async Task ConfirmAsync(string? answer = null)
    {
        if (await _refresh.AskSharedAsync() is { IsMajority: false } count)
        {
            var known = answer is null ? "" : $". As far as it knows: {answer}";
            throw new MetadataUnavailableException($"This node may have missed changes, because {count}{known}") { Unconfirmed = count };
        }
    }

    /// <summary>Call before a node that lost its store resumes its id. The node then abstains from epochs in which it may already have voted.</summary>
    public static Task ForgetAsync(IMetadataStore store) => VoterRecovery.BeginAsync(store);

    /// <summary>Like <see cref="ForgetAsync"/>, for an earlier copy of a store. Call it before this service is created.</summary>
    public static Task MarkVotesOutdatedAsync(IMetadataStore store) => VoterRecovery.BeginOutdatedAsync(store);

    /// <summary>
    /// Whether this node sees most of its data centre, which is one of several. Without most voters, it then still says that something
    /// exists, so that applications can start. A node that is cut off alone refuses instead. See docs/decisions/0048-regions.md.
    /// </summary>
    public bool IsInWorkingDatacenter => _log.Current is var metadata
        && metadata.Nodes.Values.DistinctBy(static node => node.Datacenter).Count() > 1
        && MemberMajority.IsSeenBeside(_self.Id, metadata, _liveness);

    /// <summary>False while this node has lost its votes and does not yet know from which epoch it may vote again.</summary>
    public bool HasRecoveredVotes => !_recovery.IsUnresolved;

    /// <inheritdoc cref="VoterRecovery.LostAt"/>
    public Epoch? VotesLostAt => _recovery.LostAt;

    /// <summary>Lets a voter that has lost its votes propose a takeover at once, because an operator has confirmed the loss.</summary>
    public void SkipTakeOverDelay() => _skipsTakeOverDelay = true;

    /// <summary>If this node lost its votes, starts finding out from which epoch it may vote again. Call once, as a member.</summary>
    /// <param name="mayRunElsewhere">Whether another process may answer as this member. Such a process is never fenced off.</param>
    public void StartVoteRecovery(Func<CancellationToken, Task<bool>> mayRunElsewhere)
    {
        if (_recovery.IsUnresolved)
        {
            _recalling = RecoverVotesAsync(mayRunElsewhere);
        }
    }

    public void Handle(in Request request) => _voter.Handle(request);

    public async Task<ChangeResult> ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        if (!_log.Current.IsBootstrapped && change is not FormCluster)
        {
            throw new MetadataUnavailableException("the cluster is not formed yet: not all nodes of the initial list have been reached");
        }

        if (_stopping.IsCancellationRequested)
        {
            throw new MetadataUnavailableException("this node is stopping");
        }

        if (change.LeastLevel > _log.Current.FormatLevel && change is not FormCluster)
        {
            var refusal = $"This needs format level {change.LeastLevel}, and the cluster uses {_log.Current.FormatLevel}: "
                + $"it rises when all nodes run {change.LeastLevel.FirstVersion} or later, by itself or with coterie format raise";
            return new ChangeResult(new ChangeOutcome(_log.Current, false, ChangeRefusal.Invalid, refusal), null);
        }

        var before = _log.Current;
        var dated = change.At(_time.GetUtcNow(), before.FormatLevel);
        if (AbsentQuorums.Against(before, dated, _liveness.IsAlive) is { } absent)
        {
            return new ChangeResult(new ChangeOutcome(before, false, ChangeRefusal.Invalid, AbsentQuorums.Refusal(absent)), null);
        }

        if (Interlocked.Increment(ref _waiting) > Limits.MetadataChangesWaitingMax)
        {
            Interlocked.Decrement(ref _waiting);
            throw new MetadataUnavailableException($"{Limits.MetadataChangesWaitingMax} metadata changes are already waiting on this node");
        }

        try
        {
            if (change is TakeOver taking)
            {
                change = taking with { Forgotten = await _voters.ForgottenAsync(_log.Current, cancellationToken) };
            }

            var (outcome, entry) = await _proposer.DecideAsync(change.At(_time.GetUtcNow(), _log.Current.FormatLevel), cancellationToken);
            var warning = entry is null ? null : await AnnounceAsync(outcome.Metadata, entry, change, cancellationToken);
            if (warning is not null && change is DroppingChange { Target: var target })
            {
                // DynamoDB's protocol cannot carry a warning.
                _logger.DropUnconfirmed(change.GetType().Name, target, warning);
            }

            // Nodes that were cut off a moment ago are noticed only while the change is announced.
            return warning is not null && outcome.Changed && AbsentQuorums.Against(before, dated, _liveness.IsHealthy) is { } late
                ? throw new MetadataUnavailableException(AbsentQuorums.TooLate(late))
                : new ChangeResult(outcome, warning);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>
    /// Makes a client's change of the schema or the roles. Unlike <see cref="ChangeAsync"/>, it proposes nothing without a majority, and
    /// adds no entry for a change that has no effect.
    /// </summary>
    /// <exception cref="MetadataUnavailableException">No majority of the voters has answered.</exception>
    public async Task<ChangeResult> ChangeSchemaAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        if (await _refresh.AskAsync(Epoch.Zero) is { IsMajority: false } before)
        {
            return OutcomeOfRepeatedCreate(change) is { } known
                ? new ChangeResult(known, $"It exists as far as this data centre knows, which may have missed changes, because {before}")
                : throw new MetadataUnavailableException($"Nothing was changed, because {before}") { Unconfirmed = before };
        }

        // A change without an effect may repeat one that has not reached all nodes, so it announces the last entry again.
        var current = _log.Current;
        var result = OutcomeIfNoEffect(current, change) is { } outcome && _log.Entry(current.Epoch) is { } last
            ? new ChangeResult(outcome, await AnnounceAsync(current, last, change, cancellationToken))
            : await ChangeAsync(change, cancellationToken);

        // The announcement does not wait for nodes that are considered dead, and those may be the majority.
        return await _refresh.AskAsync(result.Outcome.Metadata.Epoch) is { IsMajority: false } after
            ? throw new MetadataUnavailableException($"{after}. The change may still take effect")
            : result;
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        await _proposer.StoppedAsync();
        await _recalling;
        await _refresh.AskSharedAsync();
        await _catchUp.StoppedAsync();
        await _voter.DisposeAsync();
        _log.Dispose();
        _stopping.Dispose();
    }

    /// <summary>The outcome of creating what exists, if <see cref="IsInWorkingDatacenter"/>; otherwise null.</summary>
    private ChangeOutcome? OutcomeOfRepeatedCreate(MetadataChange change)
    {
        return IsInWorkingDatacenter
            && (change is MadeBy owned ? owned.Change : change) is CreateKeyspace or CreateTable or CreateIndex or CreateType or CreateRole
            && OutcomeIfNoEffect(_log.Current, change) is { Refusal: ChangeRefusal.None or ChangeRefusal.TableExists } outcome
            ? outcome
            : null;
    }

    /// <summary>The outcome of a change that would leave everything but the epoch as it is; otherwise null.</summary>
    private ChangeOutcome? OutcomeIfNoEffect(ClusterMetadata metadata, MetadataChange change)
    {
        if (change.LeastLevel > metadata.FormatLevel)
        {
            return null;
        }

        // An ALTER counts as a change even if it sets the values that are there, so compare the results.
        var outcome = MetadataTransition.Apply(metadata, change.At(_time.GetUtcNow(), metadata.FormatLevel));
        var after = outcome.Metadata with { Epoch = metadata.Epoch };
        var isSame = !outcome.Changed || MetadataCodec.Encode(after).AsSpan().SequenceEqual(MetadataCodec.Encode(metadata));
        return isSame ? outcome with { Metadata = metadata } : null;
    }

    /// <summary>Whether the sender has been removed. Below format level 11, a node that has left may still hand over hints.</summary>
    private bool IsGivenUp(NodeId sender, Epoch sent) => Current is var metadata
        && (metadata.FormatLevel >= FinishLeaving.Level || TakeOver.IsBetween(sent, metadata.Epoch))
        && (!metadata.Nodes.ContainsKey(sender) || metadata.Ring.Gone.Contains(sender));

    private void StopIfReplaced()
    {
        if (IsReplaced)
        {
            Broken?.Invoke(new ReplacedStoreException());
        }
    }

    private async Task RecoverVotesAsync(Func<CancellationToken, Task<bool>> mayRunElsewhere)
    {
        var applied = new Dictionary<IPEndPoint, Epoch>();
        var began = _time.GetTimestamp();
        try
        {
            while (_recovery.IsUnresolved)
            {
                var mustWait = MustFencePredecessor && await mayRunElsewhere(_stopping.Token);
                if (!mustWait && await LossAsync(applied, _time.GetElapsedTime(began) >= TakeOverDelay) is { } until)
                {
                    HasFencedPredecessor = until > 0 && Current.Nodes.GetValueOrDefault(_self.Id)?.ReplacedAt.Value == until;
                    await ResolveAsync(until);
                    VotesRecovered?.Invoke();
                    _logger.Recalled(until);
                    StopIfReplaced();
                }
                else
                {
                    await Task.Delay(RecallPause, _time, _stopping.Token);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping, and abstains until its next start.
        }
    }

    /// <summary>Stores the epoch from which this node may vote again. It waits for space if the disk is full.</summary>
    private async Task ResolveAsync(long until)
    {
        while (_recovery.IsUnresolved)
        {
            try
            {
                await _recovery.ResolveAsync(until);
            }
            catch (IOException)
            {
                await Task.Delay(RecallPause, _time, _stopping.Token);
            }
        }
    }

    /// <summary>The last epoch in which this node may have voted before it lost its store; null if that cannot be determined yet.</summary>
    private async Task<long?> LossAsync(Dictionary<IPEndPoint, Epoch> applied, bool mayTakeOver)
    {
        if (_log.Current.FormatLevel < MembershipChange.Since)
        {
            foreach (var answer in await _voters.AskAsync(_log.Current, _stopping.Token))
            {
                if (answer.Applied is { } epoch)
                {
                    applied[answer.Voter] = epoch;
                }
            }

            return VoterRecovery.Until(_log.Current, _self.NameIn(_log.Current), applied);
        }

        // A named member's recorded address may change before the entry is decided, so the entry itself compares the two.
        var mayFence = MustFencePredecessor || (_recovery.HasLostStore && _log.Current.Nodes.GetValueOrDefault(_self.Id)?.Name is not null);
        var loss = new LoseVotes(_self.Id, mayFence ? _self.ListeningAddress : null);
        if (await DecidedAtAsync(loss) is { } lost)
        {
            return lost;
        }

        // This node may have learned an entry and stopped before it announced it. The others cannot vote on the next epoch without that
        // entry, and cannot pull it from a node that has not recovered its votes.
        var metadata = _log.Current;
        if (_log.Entry(metadata.Epoch) is { } last)
        {
            await AnnounceAsync(metadata, last, change: null, _stopping.Token);
        }

        // An operator who has accepted an old store has confirmed its loss already.
        mayTakeOver |= _skipsTakeOverDelay || !_recovery.HasLostStore;
        return mayTakeOver ? await DecidedAtAsync(new TakeOver([], []) { Loss = mayFence ? loss : null }) : null;
    }

    private async Task<long?> DecidedAtAsync(MembershipChange change)
    {
        try
        {
            return await ChangeAsync(change, _stopping.Token) is { Outcome: { Refusal: ChangeRefusal.None, Metadata.Epoch: var epoch } } ? epoch.Value : null;
        }
        catch (MetadataUnavailableException)
        {
            return null;
        }
    }

    private Task<string?> AnnounceAsync(ClusterMetadata metadata, byte[] entry, MetadataChange? change, CancellationToken cancellationToken)
    {
        var others = metadata.Nodes.Values.Where(node => node.Id != _self.Id).ToList();
        return _announcer.AnnounceAsync(metadata.Epoch, entry, others, change, cancellationToken);
    }
}
