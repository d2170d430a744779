using Coterie.Cluster;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Formats;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Staleness;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Replica.Stores;
using Coterie.Storage;

namespace Coterie.Node.Runtime;

/// <summary>
/// Wires a node's cluster membership: messaging, metadata, format levels and failure detection. It belongs to one node id, so an attempt to
/// join under another id creates a new instance.
/// </summary>
internal sealed class ClusterRuntime : IAsyncDisposable
{
    /// <summary>The longest downtime after which a node may serve without reaching its peers. Replacing all peers usually takes longer.</summary>
    private static readonly TimeSpan DownAloneMax = TimeSpan.FromHours(3);

    private readonly NodeContext _node;
    private readonly HybridClock _clock;
    private readonly NameResolver _names;
    private readonly Bootstrap _bootstrap;
    private readonly AddressUpdater _addresses;
    private readonly SecondClusterWatch _secondCluster;
    private readonly StoreWitness _witness;
    private readonly TimelineWatch _timelineWatch;
    private readonly Lazy<Task> _stop;
    private readonly CancellationTokenSource _stopping = new();
    private Task _leaving = Task.CompletedTask;
    private volatile string? _isolationReason;

    /// <param name="hasItsData">See <see cref="StoreWatchParts.HasItsData"/>.</param>
    /// <exception cref="Model.MalformedDataException">The stored metadata is damaged.</exception>
    public ClusterRuntime(NodeContext node, NodeId self, HybridClock clock, Func<bool> hasItsData)
    {
        _node = node;
        _clock = clock;
        _stop = new Lazy<Task>(StopAsync);
        Self = self;
        _names = new NameResolver(node.Parts.LookUp, node.Time);
        Messenger = CreateMessenger();
        var lateLiveness = new LateLiveness();
        Metadata = CreateMetadata(lateLiveness);
        Maps = new ReplicaMaps(Metadata, node.Options.Datacenter);
        Formats = new FormatLevelUpgrader(self, Metadata, Metadata, Messenger, node.Options.Formats, node.Time, node.CreateLogger<FormatLevelUpgrader>());
        Search = new MemberSearch(Identity(), Metadata, Messenger, Messenger.AnnouncedAddressOf, node.CreateLogger<MemberSearch>());
        _addresses = new AddressUpdater(
            Settings(), Metadata, Search, _names, CatchUpAsync, node.Time, node.Fail, node.CreateLogger<AddressUpdater>());
        var hellos = new HelloExchange(Settings(), Metadata, Messenger, _names, node.CreateLogger<Bootstrap>())
        {
            IsStandIn = () => node.Store.StandIn.IsActive,
        };
        _bootstrap = new Bootstrap(Settings(), Metadata, hellos, Search, Formats, NewMetadataIo(), node.CreateLogger<Bootstrap>());
        _secondCluster = new SecondClusterWatch(Settings(), Metadata, CreateMessenger, node.Fail, node.CreateLogger<MemberSearch>());
        Liveness = CreateLiveness();
        lateLiveness.Set(Liveness);
        Context = new ClusterContext
        {
            Self = self,
            Messenger = Messenger,
            Metadata = Metadata,
            CatchUpAsync = CatchUpAsync,
            Maps = Maps,
            Liveness = Liveness,

            // The node may have proposed its removal before it stopped, and others may still decide that.
            Gate = new DepartureGate { IsClosed = Metadata.Current.Ring.Departing.Contains(self) },
            Emptied = () => node.Store.StandIn.IsActive ? _witness!.StandIns.Add(self) : _witness!.StandIns,
#pragma warning disable RS0030 // A wall clock that jumps ahead only makes the receipts seem older.
            Receipts = new Receipts(node.Parts.Time),
#pragma warning restore RS0030
            Time = node.Time,
            Ids = node.Parts.Ids,
        };
        Proposals = new RingProposals(self, Metadata, Metadata, Liveness, node.CreateLogger<RingProposals>());
        Ring = new RangeMover(Context, node.Options.Rack, Proposals, node.Options.Ring);
        Drops = new DroppedDataReaper(
            Context, Metadata, () => node.Engine.IsRunningFull && !node.Parts.HasStoreSetAside(), node.Options.Drops,
            node.CreateLogger<DroppedDataReaper>());
        UncheckedWrites = new UncheckedWrites(node.State);
        var storeParts = StoreParts(hasItsData);
        StoreWatch = new OldStoreWatch(storeParts);
        _timelineWatch = new TimelineWatch(storeParts);
        _witness = new StoreWitness(node.State, Metadata, StoreWatch);
        Messenger.Register(_witness, Verb.StorePosition);
        Messenger.Register(Liveness, Verb.Heartbeat);
        Messenger.Register(Liveness.Hearsay, Verb.Hearsay);
        Messenger.Register(hellos, Verb.Hello);
        Messenger.Register(Search, Verb.FindMember);
        var admission = new Admission(Context, Metadata, Search, node.CreateLogger<Admission>())
        {
            IsRollingBack = () => Timeline?.Pending is not null,
            WouldFormAloneAsync = node.Options.WouldFormAloneAsync,
        };
        Messenger.Register(admission, Verb.Join);
        Messenger.Register(Metadata, Verb.MetadataPrepare, Verb.MetadataAccept, Verb.MetadataCommit, Verb.MetadataPull);
        if (node.Parts.Questions is { } questions)
        {
            Messenger.Register(questions, Verb.Question);
        }
    }

    public NodeId Self { get; }

    public ClusterContext Context { get; }

    public Messenger Messenger { get; }

    public MetadataService Metadata { get; }

    /// <summary>The replica placement of all keyspaces, shared by all of the node's components.</summary>
    public ReplicaMaps Maps { get; }

    public MemberSearch Search { get; }

    public FormatLevelUpgrader Formats { get; }

    /// <summary>Proposes ring changes for the components that move ranges.</summary>
    public RingProposals Proposals { get; }

    public RangeMover Ring { get; }

    public DroppedDataReaper Drops { get; }

    public LivenessMonitor Liveness { get; }

    public OldStoreWatch StoreWatch { get; }

    public UncheckedWrites UncheckedWrites { get; }

    /// <summary>The timeline of this node's store; null while the store is empty, and has not resumed an identity.</summary>
    public Timeline? Timeline => _node.Timeline.With(Metadata.Current) ?? (Metadata.HasRecoveredVotes ? null : default(Timeline));

    /// <summary>This node as configured, without tokens. It is available even if the cluster has removed the node.</summary>
    public NodeInfo Own => Settings().Self;

    /// <summary>Why the node has not joined yet, or is waiting for other members. Null if there is no obstacle so far.</summary>
    public string? JoinObstacle => Metadata.Current.IsBootstrapped ? _isolationReason ?? _addresses.Obstacle : _bootstrap.Obstacle;

    /// <summary>Completes when the node is a member. All message handlers must be registered first.</summary>
    /// <exception cref="LostIdentityException">The cluster knows the node at this address by another identity.</exception>
    /// <exception cref="BootstrapException">The node cannot become a member with this configuration.</exception>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        if (Metadata.IsReplaced)
        {
            throw new ReplacedStoreException();
        }

        if (_node.Options.PeerListening is not null && await Messenger.IsAddressTakenAsync())
        {
            throw new IOException($"Cannot advertise {_node.Options.PeerAddress}: another node answers there. A DNS record may be old");
        }

        // A node that has resumed an identity needs the metadata to tell whether it has bound that member's address.
        var mayHaveMoved = _node.Options is not { Name: null, PeerListening: null } && !Metadata.HasRecoveredVotes;
        Messenger.AnswersMembers = _addresses.IsUpToDate && !mayHaveMoved;
        _witness.Load(_node.Store);
        StoreWatch.CloseGate();
        await Messenger.StartAsync(Metadata, new MetadataAddressBook(Metadata, _names), cancellationToken);
        Liveness.Start();
        _node.Start(StoreWatch);
        _node.Start(_witness);
        _node.Start(_timelineWatch);
        var mayFormAlone = !Metadata.Current.IsBootstrapped
            && _node.Options is { FormsNewCluster: false }
                and ({ Joins: false, InitialNodes.Length: 1, FurtherNodes: [] } or { Joins: true, Beside.Length: > 0 });
        await _bootstrap.RunAsync(cancellationToken);
        if (mayFormAlone)
        {
            Messenger.OtherClusterRefused += _secondCluster.OnCaller;
            _node.Start(_secondCluster);
        }

        await StoreWatch.FirstRoundAsync(cancellationToken);
        if (mayHaveMoved)
        {
            await CatchUpAsync();
        }

        NotePeers(Metadata.Current);
        Metadata.StartVoteRecovery(_addresses.MayRunElsewhereAsync);
        await _addresses.UpdateAsync(cancellationToken);
        Messenger.AnswersMembers = true;
        await Formats.RaiseToWrittenAsync(cancellationToken);
    }

    /// <summary>Fetches newer metadata if a peer has shown a later epoch. Completes at once otherwise.</summary>
    public ValueTask CatchUpAsync()
    {
        var (peer, epoch) = Messenger.LatestEpoch;
        return Metadata.CatchUpAsync(peer, epoch);
    }

    /// <summary>
    /// Checks this node's address again with up-to-date metadata. If its member id is registered at another address and replies there, this
    /// node is running on a copy of that member's data.
    /// </summary>
    /// <exception cref="BootstrapException">This node is a duplicate of a running member.</exception>
    public async Task ConfirmAddressesAsync(CancellationToken cancellationToken)
    {
        await CatchUpAsync();
        await _addresses.UpdateAsync(cancellationToken);
        _addresses.Start();
    }

    /// <summary>After a long downtime, waits until a majority of the voters is reachable to confirm that this node is still a member. Fewer voters would not
    /// do, since several removed nodes may return together. After a short downtime, returns at once, so that a node that is cut off or is the last one alive
    /// still serves its data.</summary>
    /// <param name="ceiling">The persisted clock ceiling, which is within seconds of when the node last ran; 0 on the first start.</param>
    public async Task WaitForVotersAsync(long ceiling, CancellationToken cancellationToken)
    {
        var down = ceiling == 0 || _node.Options.ServesAlone ? TimeSpan.Zero : TimeSpan.FromMicroseconds(_node.Time.Microseconds() - ceiling);
        while (down > DownAloneMax && !ReachesMostVoters(Metadata.Current))
        {
            if (_isolationReason is null && StoreWatch.Hold is null)
            {
                _isolationReason = $"it was down for {(int)down.TotalHours} hours and cannot reach a majority of the voters that it knew, "
                    + "so it cannot tell whether it was removed in the meantime. "
                    + "It will serve clients once it reaches them, or if it is started with --ServeAlone=true";
                _node.Log.Lonely(_isolationReason);
            }

            await Task.Delay(_node.Options.Ring.CheckInterval, _node.Time, cancellationToken);
        }

        _isolationReason = null;
    }

    /// <summary>
    /// Waits until this node has tokens, which only a new node lacks. A leaving node does not wait: it may have no tokens, but must serve
    /// the ranges that others have not taken over yet.
    /// </summary>
    /// <exception cref="LeftClusterException">The node was removed while it was down, or before it got tokens.</exception>
    public async Task WaitForTokensAsync(CancellationToken cancellationToken)
    {
        while ((Metadata.Current.Nodes.GetValueOrDefault(Self) ?? throw new LeftClusterException()).Tokens.IsEmpty && !Metadata.Current.Ring.Leaving.Contains(Self))
        {
            await Task.Delay(_node.Options.Ring.CheckInterval, _node.Time, cancellationToken);
        }
    }

    /// <summary>A member's latest known metadata epoch, from its own messages or from gossip; null if unknown.</summary>
    public Epoch? EpochOf(NodeId member) =>
        Messenger.EpochOf(member) is { } direct ? Liveness.EpochOf(member) is { } gossiped && gossiped > direct ? gossiped : direct : Liveness.EpochOf(member);

    /// <summary>Waits for the first round of heartbeats. Until then all peers count as down, so clients would get Unavailable.</summary>
    public async Task FirstRoundAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Liveness.FirstRoundAsync(cancellationToken).WaitAsync(_node.Options.FirstRoundTimeout, _node.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            _node.Log.FirstRoundIncomplete();
        }
    }

    /// <summary>Stops the runtime. All calls await the same stop, since the node may be stopped while it abandons a join attempt.</summary>
    public ValueTask DisposeAsync() => new(_stop.Value);

    private async Task StopAsync()
    {
        _stopping.Cancel();
        await _leaving;
        await _secondCluster.DisposeAsync();
        await _addresses.DisposeAsync();
        await Drops.DisposeAsync();
        await Ring.DisposeAsync();
        await Formats.DisposeAsync();
        await _timelineWatch.DisposeAsync();
        await StoreWatch.DisposeAsync();
        await _witness.DisposeAsync();
        await Liveness.DisposeAsync();
        await Metadata.DisposeAsync();
        await Messenger.DisposeAsync();
    }

    private bool ReachesMostVoters(ClusterMetadata known) =>
        known.Voters.Count(voter => known.MemberAt(voter) is { } member && (member == Self || Liveness.IsAlive(member))) >= ReplicaCounts.Majority(known.Voters.Length);

    private Messenger CreateMessenger() => new(new MessengerParts
    {
        Self = Self,
        Address = _node.Options.PeerAddress,
        Network = _node.Parts.Network,
        Time = _node.Time,
        Random = _node.NextRandom(),
        Logger = _node.CreateLogger<Messenger>(),
        Broken = _node.Fail,
        Timeline = () => Timeline,
        Options = _node.Options.Transport,
        ProgramLevel = _node.Options.Formats.Program,
        HoldsFormatLevel = _node.Options.Formats.Hold,
    });

    /// <summary>Handles membership changes. If this node was removed, it runs a moment longer to tell the peers that do not know yet.</summary>
    private void OnChanged(ClusterMetadata before, ClusterMetadata after)
    {
        if (before.Nodes.ContainsKey(Self) && !after.Nodes.ContainsKey(Self))
        {
            _leaving = LeaveAsync();
        }
        else if (!ReferenceEquals(before.Nodes, after.Nodes))
        {
            NotePeers(after);
            foreach (var node in after.Nodes.Values.Where(static node => node is { Name: not null, HasAddress: true }))
            {
                if (!node.PeerAddress.Equals(before.Nodes.GetValueOrDefault(node.Id)?.PeerAddress))
                {
                    Messenger.Redirect(node.Id, node.PeerAddress);
                }
            }
        }
    }

    private void NotePeers(ClusterMetadata metadata) =>
        _node.Parts.PeersChanged?.Invoke([.. metadata.Nodes.Values.Where(node => node.Id != Self).Select(static node => node.PeerEndPoint)]);

    private async Task LeaveAsync()
    {
        try
        {
            await Task.Delay(_node.Options.Ring.MaxWait, _node.Time, _stopping.Token);
            _node.Fail(new LeftClusterException());
        }
        catch (OperationCanceledException)
        {
            // The node is already stopping.
        }
    }

    private MetadataIo NewMetadataIo() => new(Messenger, _node.Time, _node.NextRandom(), _node.Parts.Ids);

    private MetadataService CreateMetadata(ILiveness liveness)
    {
        var metadata = new MetadataService(
            Identity(),
            Settings().InitialVoters,
            new EngineMetadataStore(_node.Engine, _node.Writer, RaiseStoreFormatAsync),
            NewMetadataIo(),
            liveness,
            _node.CreateLogger<MetadataService>(),
            _node.Options.MetadataLog with { Program = _node.Options.Formats.Program });
        metadata.Broken += _node.Fail;
        metadata.Changed += OnChanged;
        metadata.LogDiffers += Messenger.PeerTimelines.NoteOtherLog;
        return metadata;
    }

    private async Task RaiseStoreFormatAsync(FormatLevel level, FormatLevel? from)
    {
        try
        {
            await (_node.Parts.RaiseFormat is { } raise && Metadata.Current.IsBootstrapped ? raise(level, from) : _node.Engine.RaiseFormatAsync(level).AsTask());
        }
        catch (StorageFailedException failure)
        {
            // The store accepts no more writes. Fail here, because a joining node makes no other write that would reveal it.
            _node.Fail(failure);
            throw;
        }
    }

    private MetadataIdentity Identity() =>
        new(Self, _node.Options.PeerAddress) { ListeningAddress = _node.Options.PeerListening ?? _node.Options.PeerAddress };

    private BootstrapSettings Settings()
    {
        var options = _node.Options;
        var self = new NodeInfo(Self, options.PeerAddress, options.CqlAddress, options.AdminAddress, options.Datacenter, options.Rack, []);
        return new BootstrapSettings(self with { Name = options.Name }, options.ClusterName, options.InitialNodes)
        {
            FurtherNodes = options.FurtherNodes,
            FormsNewCluster = options.FormsNewCluster,
            HasBeenMember = options.HasBeenMember,
            FormerMember = _node.Parts.FormerMember,
            Joins = options.Joins,
            Replaces = options.Replaces,
            Beside = options.Beside,
        };
    }

    private StoreWatchParts StoreParts(Func<bool> hasItsData) => new()
    {
        Cluster = Context,
        Links = Messenger,
        Gate = Messenger.StoreGate,
        PeerTimelines = Messenger.PeerTimelines,
        Store = _node.Store,
        Timeline = _node.Timeline,
        UncheckedWrites = UncheckedWrites,
        Watched = () => Liveness.Watched,
        EpochOf = Messenger.EpochOf,
        IsResuming = () => !Metadata.HasRecoveredVotes,
        Held = () => _node.Parts.StoreHeld?.Invoke(Self),
        HasItsData = hasItsData,
        MayRunElsewhere = _addresses.MayRunElsewhereAsync,
        Stop = _node.Fail,
        Timeout = _node.Options.FirstRoundTimeout,
        Logger = _node.CreateLogger<OldStoreWatch>(),
    };

    private LivenessMonitor CreateLiveness() => new(new LivenessParts
    {
        Self = Self,
        Messenger = Messenger,
        Links = Messenger,
        Metadata = Metadata,
        Clock = _clock,
        StampCeiling = () => _node.Stamps.Ceiling,
        OwnStore = () => _node.Store.Position.Progress,
        StoreHeard = (peer, progress) => _witness.Hear(peer, progress),
        DiskDelay = _node.Disk.Measure,
        Traffic = Messenger.Counters,
        SlowAfter = _node.Options.FailureDetection.SlowAfter ?? (_node.Options.Timeouts.Write / 10),
        Time = _node.Time,
        Logger = _node.CreateLogger<LivenessMonitor>(),
        Options = _node.Options.FailureDetection,
    });
}
