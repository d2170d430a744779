using Coterie.Cluster;
using Coterie.Cluster.Drops;
using Coterie.Cluster.Formats;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Storage;

namespace Coterie.Node.Runtime;

/// <summary>
/// One identity's place in the cluster: the messages to the others, the metadata, the formats, and who is alive. One for each attempt to join; the next
/// attempt, under another identity, begins with a new one.
/// </summary>
internal sealed class ClusterRuntime : IAsyncDisposable
{
    /// <summary>As a rule it takes longer to replace all other members.</summary>
    private static readonly TimeSpan DownAloneMax = TimeSpan.FromHours(3);

    private readonly NodeContext _node;
    private readonly HybridClock _clock;
    private readonly Formation _formation;
    private readonly AddressKeeper _addresses;
    private readonly SecondClusterWatch _secondCluster;
    private readonly Lazy<Task> _stop;
    private readonly CancellationTokenSource _stopping = new();
    private Task _leaving = Task.CompletedTask;
    private volatile string? _loneliness;

    /// <exception cref="Model.MalformedDataException">What the store holds of the metadata is damaged.</exception>
    public ClusterRuntime(NodeContext node, NodeId self, HybridClock clock)
    {
        _node = node;
        _clock = clock;
        _stop = new Lazy<Task>(StopAsync);
        Self = self;
        Messenger = CreateMessenger();
        var lateLiveness = new LateLiveness();
        Metadata = CreateMetadata(lateLiveness);
        Maps = new ReplicaMaps(Metadata, node.Options.Datacenter);
        Formats = new FormatKeeper(self, Metadata, Metadata, Messenger, node.Options.Formats, node.Time, node.CreateLogger<FormatKeeper>());
        Search = new MemberSearch(Identity(), Metadata, Messenger, Messenger.ToldBy, node.CreateLogger<MemberSearch>());
        _addresses = new AddressKeeper(Settings(), Metadata, Search, CatchUpAsync, node.Time, node.Fail, node.CreateLogger<AddressKeeper>());
        _formation = new Formation(Settings(), Metadata, Search, Formats, Messenger, node.Time, node.NextRandom(), node.Parts.Ids, node.CreateLogger<Formation>());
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
            Time = node.Time,
            Ids = node.Parts.Ids,
        };
        Proposals = new RingProposals(self, Metadata, Metadata, Liveness, node.CreateLogger<RingProposals>());
        Ring = new RingKeeper(Context, node.Options.Rack, Proposals, node.Options.Ring);
        Drops = new DropKeeper(Context, Metadata, () => node.Engine.IsRunningFull, node.Options.Drops, node.CreateLogger<DropKeeper>());
        Messenger.Register(Liveness, Verb.Heartbeat);
        Messenger.Register(Liveness.Hearsay, Verb.Hearsay);
        Messenger.Register(_formation, Verb.Hello);
        Messenger.Register(Search, Verb.FindMember);
        Messenger.Register(new Admission(Metadata, Search, node.CreateLogger<Admission>()), Verb.Join);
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

    /// <summary>Of all keyspaces, for all parts of the node.</summary>
    public ReplicaMaps Maps { get; }

    public MemberSearch Search { get; }

    public FormatKeeper Formats { get; }

    /// <summary>For whoever moves ranges.</summary>
    public RingProposals Proposals { get; }

    public RingKeeper Ring { get; }

    public DropKeeper Drops { get; }

    public LivenessMonitor Liveness { get; }

    /// <summary>This node as it is configured, without tokens: who it is even when the cluster has gone on without it.</summary>
    public NodeInfo Own => Settings().Self;

    /// <summary>Why the node is not a member yet, or waits for another one; null: it is, or nothing is in its way so far.</summary>
    public string? JoinObstacle => Metadata.Current.IsFormed ? _loneliness : _formation.Obstacle;

    /// <summary>Completes when the node is a member. Whatever answers messages is registered before.</summary>
    /// <exception cref="LostIdentityException">The cluster knows the node at this address by another identity.</exception>
    /// <exception cref="FormationException">It never will be a member, as configured.</exception>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        Messenger.AnswersMembers = _addresses.IsSettled;
        await Messenger.StartAsync(Metadata, new MetadataAddressBook(Metadata), cancellationToken);
        Liveness.Start();
        var formsAlone = !Metadata.Current.IsFormed && _node.Options is { Joins: false, InitialNodes.Length: 1, FormsNewCluster: false };
        await _formation.RunAsync(cancellationToken);
        if (formsAlone)
        {
            Messenger.OtherClusterRefused += _secondCluster.OnCaller;
            _node.Start(_secondCluster);
        }

        NotePeers(Metadata.Current);
        Metadata.Recall();
        await _addresses.SettleAsync(cancellationToken);
        Messenger.AnswersMembers = true;
        await Formats.RaiseToWrittenAsync(cancellationToken);
    }

    /// <summary>Gets what a peer has shown to know of the metadata before this node. Done at once if there is nothing.</summary>
    public ValueTask CatchUpAsync()
    {
        var (peer, epoch) = Messenger.LatestEpoch;
        return Metadata.CatchUpAsync(peer, epoch);
    }

    /// <summary>
    /// What this node knows of the metadata may be old, and the cluster may have the member that it is at another address by now: where that member answers, this
    /// node runs on a copy of its data.
    /// </summary>
    /// <exception cref="FormationException">It does.</exception>
    public async Task ConfirmAddressesAsync(CancellationToken cancellationToken)
    {
        await CatchUpAsync();
        await _addresses.SettleAsync(cancellationToken);
        _addresses.Start();
    }

    /// <summary>
    /// Completes when most voters are reached, who know whether this one still is a member: a few that were removed may have come back together. At once if this node was not down for long: then it may be the last that lives, or cut off, and serves what it has.
    /// </summary>
    /// <param name="ceiling">Of its stamps, before it gives any: until then it ran, within seconds. 0: this is its first start.</param>
    public async Task AwaitCompanyAsync(long ceiling, CancellationToken cancellationToken)
    {
        var down = ceiling == 0 || _node.Options.ServesAlone ? TimeSpan.Zero : TimeSpan.FromMicroseconds(_node.Time.Microseconds() - ceiling);
        while (down > DownAloneMax && !ReachesMostVoters(Metadata.Current))
        {
            if (_loneliness is null)
            {
                _loneliness = $"it was down for {(int)down.TotalHours} hours and cannot reach a majority of the voters that it knew, so it cannot tell whether it was removed in the meantime. It will serve clients once it reaches them, or if it is started with --ServeAlone=true";
                _node.Log.Lonely(_loneliness);
            }

            await Task.Delay(_node.Options.Ring.LookInterval, _node.Time, cancellationToken);
        }

        _loneliness = null;
    }

    /// <summary>Completes when this node keeps its share of the ranges: at once, unless it is new. Who leaves may have no share any more, and answers for what others have not taken yet.</summary>
    /// <exception cref="LeftClusterException">It has been removed while it was down, or before it had a share.</exception>
    public async Task SettleInAsync(CancellationToken cancellationToken)
    {
        while ((Metadata.Current.Nodes.GetValueOrDefault(Self) ?? throw new LeftClusterException()).Tokens.IsEmpty && !Metadata.Current.Ring.Leaving.Contains(Self))
        {
            await Task.Delay(_node.Options.Ring.LookInterval, _node.Time, cancellationToken);
        }
    }

    /// <summary>How far a member has the metadata, as it last said itself or as others say; null: nothing was heard of it.</summary>
    public Epoch? EpochOf(NodeId member) =>
        Messenger.EpochOf(member) is { } said ? Liveness.EpochOf(member) is { } told && told > said ? told : said : Liveness.EpochOf(member);

    /// <summary>A node that has no opinion of its peers takes them for down, and would answer its first clients with Unavailable.</summary>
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

    /// <summary>Any number of calls wait for the same stop: the node may be stopped while an attempt to join is given up.</summary>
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
        Options = _node.Options.Transport,
        Formats = _node.Options.Formats,
    });

    /// <summary>Others keep this node's ranges. It goes on for a moment, to tell so whoever has not heard of it yet.</summary>
    private void OnChanged(ClusterMetadata before, ClusterMetadata after)
    {
        if (before.Nodes.ContainsKey(Self) && !after.Nodes.ContainsKey(Self))
        {
            _leaving = LeaveAsync();
        }
        else if (!ReferenceEquals(before.Nodes, after.Nodes))
        {
            NotePeers(after);
        }
    }

    private void NotePeers(ClusterMetadata metadata) =>
        _node.Parts.PeersChanged?.Invoke([.. metadata.Nodes.Values.Where(node => node.Id != Self).Select(static node => node.PeerAddress)]);

    private async Task LeaveAsync()
    {
        try
        {
            await Task.Delay(_node.Options.Ring.Patience, _node.Time, _stopping.Token);
            _node.Fail(new LeftClusterException());
        }
        catch (OperationCanceledException)
        {
            // It stops already.
        }
    }

    private MetadataService CreateMetadata(ILiveness liveness)
    {
        var metadata = new MetadataService(
            Identity(),
            Settings().InitialVoters,
            new EngineMetadataStore(_node.Engine, _node.Writer, RaiseStoreFormatAsync),
            Messenger,
            liveness,
            _node.Time,
            _node.NextRandom(),
            _node.Parts.Ids,
            _node.CreateLogger<MetadataService>(),
            _node.Options.MetadataLog with { Program = _node.Options.Formats.Program });
        metadata.Broken += _node.Fail;
        metadata.Changed += OnChanged;
        return metadata;
    }

    private async Task RaiseStoreFormatAsync(FormatLevel level, FormatLevel? from)
    {
        try
        {
            await (_node.Parts.RaiseFormat is { } raise && Metadata.Current.IsFormed ? raise(level, from) : _node.Engine.RaiseFormatAsync(level).AsTask());
        }
        catch (StorageFailedException failure)
        {
            // The store takes nothing any more, and a node that is only joining has written nothing else that would tell.
            _node.Fail(failure);
            throw;
        }
    }

    private MetadataIdentity Identity() => new(Self, _node.Options.PeerAddress);

    private FormationSettings Settings()
    {
        var options = _node.Options;
        var self = new NodeInfo(Self, options.PeerAddress, options.CqlAddress, options.AdminAddress, options.Datacenter, options.Rack, []);
        return new FormationSettings(self, options.ClusterName, options.InitialNodes) { HasBeenMember = options.HasBeenMember, Joins = options.Joins, Replaces = options.Replaces };
    }

    private LivenessMonitor CreateLiveness() => new(new LivenessParts
    {
        Self = Self,
        Messenger = Messenger,
        Links = Messenger,
        Metadata = Metadata,
        Clock = _clock,
        StampCeiling = () => _node.Stamps.Ceiling,
        Time = _node.Time,
        Logger = _node.CreateLogger<LivenessMonitor>(),
        Options = _node.Options.FailureDetection,
    });
}
