using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Ring;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// This node's part in the metadata log: keeps what is decided, votes if it is a voter, proposes changes, and brings whoever is behind
/// up to date. There is no leader: entry e + 1 is one instance of Paxos among the voters that the metadata of epoch e names, and any
/// node may propose. See <c>docs/decisions/0001-metadata-log.md</c>.
/// </summary>
public sealed class MetadataService : IMetadataView, IMetadataChanger, IEpochGate, IRequestHandler, IAsyncDisposable
{
    private static readonly TimeSpan RecallPause = TimeSpan.FromSeconds(1);

    /// <summary>How long those who have lost their votes, and cannot have that decided, leave the metadata alone before all members take over: rows come back first.</summary>
    private static readonly TimeSpan RowsFirst = TimeSpan.FromMinutes(1);

    private readonly MetadataIdentity _self;
    private readonly VoterSurvey _voters;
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

    /// <summary>Replays the log from the store.</summary>
    /// <param name="initialVoters">The first of the initial list: who votes on the first entry. Of no meaning once there is one.</param>
    /// <param name="random">For pauses; used by this service alone.</param>
    /// <exception cref="MalformedDataException">The log in the store is damaged; the message names the entry.</exception>
    public MetadataService(
        MetadataIdentity self,
        ImmutableArray<IPEndPoint> initialVoters,
        IMetadataStore store,
        IMessenger messenger,
        ILiveness liveness,
        TimeProvider time,
        Random random,
        IdSource ids,
        ILogger<MetadataService> logger,
        MetadataLogOptions? options = null)
    {
        Check.That(initialVoters.Length is > 0 and <= Limits.VotersMax);
        _self = self;
        _voters = new VoterSurvey(messenger, logger);
        _time = time;
        _logger = logger;
        _log = new MetadataLog(self.Id, store, ClusterMetadata.Empty with { Voters = initialVoters }, options ?? new MetadataLogOptions());
        _log.Broken += problem =>
        {
            _logger.LogBroken(problem);
            Broken?.Invoke(problem);
        };
        _catchUp = new MetadataCatchUp(_log, messenger, self, time, logger, _stopping.Token);
        _refresh = new MetadataRefresh(_log, _catchUp, self, time, _stopping.Token);
        _proposer = new MetadataProposer(self.Id, _log, _catchUp, messenger, time, random, ids, logger, _stopping.Token);
        _announcer = new MetadataAnnouncer(messenger, liveness, time);
        _recovery = new VoterRecovery(store);
        _voter = new MetadataVoter(self, _log, _catchUp, new DurableAcceptor(store), _recovery, liveness, logger);
    }

    public ClusterMetadata Current => _log.Current;

    Epoch IEpochGate.Current => _log.Current.Epoch;

    Epoch IEpochGate.LeastPlaced => _log.Current.Ring.LeastPlaced;

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add => _log.Changed += value;
        remove => _log.Changed -= value;
    }

    /// <summary>Whoever owns the node must stop it: agreement is broken, or the cluster uses a format that this program cannot read.</summary>
    public event Action<Exception>? Broken;

    public ValueTask CatchUpAsync(NodeId from, Epoch target) =>
        _log.Current.Epoch >= target ? ValueTask.CompletedTask : _catchUp.ToAsync(from, target);

    /// <summary>Pulls all that the node at this address has. False: it did not answer, or cannot be followed.</summary>
    public Task<bool> CatchUpFromAsync(IPEndPoint from, CancellationToken cancellationToken) => _catchUp.FromAsync(from, cancellationToken);

    /// <summary>A cluster has taken this node in, and has given it this metadata.</summary>
    /// <exception cref="IOException">It could not be made durable.</exception>
    internal Task JoinAsync(ClusterMetadata metadata) => _log.JumpAsync(metadata);

    /// <summary>Asks the voters whether the metadata has changed without this node's having heard of it. True: it had.</summary>
    public async Task<bool> RefreshAsync()
    {
        var before = _log.Current;
        await _refresh.RunAsync();
        return !ReferenceEquals(before, _log.Current);
    }

    /// <summary>
    /// Called before a node that has lost its store takes up its identity again: as a voter it takes no part in what it may have forgotten.
    /// </summary>
    /// <exception cref="IOException">It could not be made durable: the identity must not be taken.</exception>
    public static Task ForgetAsync(IMetadataStore store) => VoterRecovery.BeginAsync(store);

    /// <summary>False while this node has forgotten its votes and does not know yet from when on it may vote again.</summary>
    public bool HasRecalled => !_recovery.IsUnresolved;

    /// <summary>If this node has forgotten its votes: asks the other voters, until enough have answered, from when on it votes again. Once, when it is a member.</summary>
    public void Recall()
    {
        if (_recovery.IsUnresolved)
        {
            _recalling = RecallAsync();
        }
    }

    public void Handle(in Request request) => _voter.Handle(request);

    public async Task<ChangeResult> ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        if (!_log.Current.IsFormed && change is not FormCluster)
        {
            throw new MetadataUnavailableException("the cluster is not formed yet: not all nodes of the initial list have been reached");
        }

        if (_stopping.IsCancellationRequested)
        {
            throw new MetadataUnavailableException("this node is stopping");
        }

        if (change.LeastLevel > _log.Current.FormatLevel && change is not FormCluster)
        {
            var refusal = $"This needs format level {change.LeastLevel}, and the cluster uses {_log.Current.FormatLevel}: it rises when all nodes run {change.LeastLevel.FirstVersion} or later, by itself or with coterie format raise";
            return new ChangeResult(new ChangeOutcome(_log.Current, false, ChangeRefusal.Invalid, refusal), null);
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
            return new ChangeResult(outcome, entry is null ? null : await AnnounceAsync(outcome.Metadata, entry, change is RoleChange { TakesAway: true }, cancellationToken));
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        await _proposer.StoppedAsync();
        await _recalling;
        await _refresh.RunAsync();
        await _catchUp.StoppedAsync();
        await _voter.DisposeAsync();
        _log.Dispose();
        _stopping.Dispose();
    }

    private async Task RecallAsync()
    {
        var applied = new Dictionary<IPEndPoint, Epoch>();
        var began = _time.GetTimestamp();
        try
        {
            while (_recovery.IsUnresolved)
            {
                if (await LossAsync(applied, _time.GetElapsedTime(began) >= RowsFirst) is { } until)
                {
                    await _recovery.ResolveAsync(until);
                    _logger.Recalled(until);
                }
                else
                {
                    await Task.Delay(RecallPause, _time, _stopping.Token);
                }
            }
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            // Stopping, or the store takes nothing: it abstains until the next start.
        }
    }

    /// <summary>Up to which epoch this node may have taken part in decisions before it lost its store; null: it cannot be told yet.</summary>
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

        if (await DecidedAtAsync(new LoseVotes(_self.Id)) is { } lost)
        {
            return lost;
        }

        // This node may have learned an entry and stopped before it announced it. The others cannot vote on the next epoch without that
        // entry, and cannot pull it from a node that has not recovered its votes.
        var metadata = _log.Current;
        if (_log.Entry(metadata.Epoch) is { } last)
        {
            await AnnounceAsync(metadata, last, takesAway: false, _stopping.Token);
        }

        return mayTakeOver ? await DecidedAtAsync(new TakeOver([], [])) : null;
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

    private Task<string?> AnnounceAsync(ClusterMetadata metadata, byte[] entry, bool takesAway, CancellationToken cancellationToken)
    {
        var others = metadata.Nodes.Values.Where(node => node.Id != _self.Id).ToList();
        return _announcer.AnnounceAsync(metadata.Epoch, entry, others, takesAway, cancellationToken);
    }
}
