using System.Net;
using Coterie.Backups.Stores;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Coordinator.Hints;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Node;
using Coterie.Replica.Damage;
using Coterie.Replica.Stores;
using Coterie.Replica.Tables;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Storage;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Cluster;

/// <summary>One machine of the cluster: its disk outlives its processes, each of which runs a real <see cref="CoterieNode"/>.</summary>
public sealed class SimulatedNode
{
    internal const int PeerPort = 7000;
    private const int CqlPort = 9042;
    private const int AdminPort = 9180;

    private readonly Simulation _simulation;
    private readonly SimulatedClusterOptions _options;
    private readonly SimulatedLog _log;
    private readonly Probes _probes;
    private readonly SeededRandom _random;
    private readonly Action<SimulatedNode> _left;
    private readonly SimulatedIdSource _ids;
    private readonly List<MemoryDisk> _storesSetAside = [];

    // The sync marker stored next to the data, and the machine's boot counter.
    private SyncMark? _mark;
    private int _boot;

    // The id that the host keeps next to a store that is held.
    private NodeId? _formerMember;
    private bool _hasForeignDisk;
    private bool _joins;
    private bool _hasHadOtherDisk;
    private MemoryDisk? _earlierCopy;
    private BadBlock? _badBlock;
    private (ClusterMetadata? Metadata, bool IsAtRest) _rest;
    private ClusterMetadata _lastMetadata = ClusterMetadata.Empty;

    // The configured initial nodes. Null means all nodes at their original addresses.
    private IReadOnlyList<IPEndPoint>? _initialNodes;

    internal SimulatedNode(Simulation simulation, SimulatedClusterOptions options, SimulatedLog log, Probes probes, int number, Action<SimulatedNode> left)
    {
        _left = left;
        _simulation = simulation;
        _options = options;
        _log = log;
        _probes = probes;
        Number = number;
        Space = new DiskSpace(probes);
        Name = options.HasNames ? NameOf(number) : null;
        Program = options.Program;
        Datacenter = options.DatacenterOf(number);
        Rack = options.RackOf(number);
        _random = simulation.RandomStream($"n{number}");
        _ids = new SimulatedIdSource(simulation.RandomStream($"n{number} ids"));
        var clock = new SimulatedClock
        {
            DriftPpm = options.DriftPpmMax * ((_random.NextDouble() * 2) - 1),
            Offset = options.ClockOffsetMax * ((_random.NextDouble() * 2) - 1),
        };
        Machine = new SimulatedMachine(simulation, $"n{number}", number, AddressOf(number), clock);
    }

    /// <summary>Why the last process was refused, for example for a foreign disk or an outdated version. Null if it was not.</summary>
    public string? Refused { get; private set; }

    public int Number { get; }

    /// <summary>The name that the next process is configured with, if any.</summary>
    public MemberName? Name { get; set; }

    public SimulatedMachine Machine { get; }

    public MemoryDisk Disk { get; private set; } = new();

    public SlowDisk SlowDisk { get; } = new();

    public DiskSpace Space { get; }

    /// <summary>The lasting damage of the present disk; null if it has none.</summary>
    public BadBlock? BadBlock => _badBlock?.Disk == Disk ? _badBlock : null;

    /// <summary>Whether the present disk is an earlier copy, which may serve until a peer notices that.</summary>
    public bool HasEarlierCopy => _earlierCopy == Disk;

    /// <summary>The number of times that the node has lost its whole disk.</summary>
    public int StoresLost { get; private set; }

    /// <summary>The old and damaged stores that the node has set aside. Each also counts in <see cref="StoresLost"/>.</summary>
    public IReadOnlyList<MemoryDisk> StoresSetAside => _storesSetAside;

    /// <summary>Whether the next process is configured to use a store that was found to be old.</summary>
    public bool AcceptsOldDisk { get; set; }

    /// <summary>Whether an operator moves an old store away if it is held only for the writes that it took.</summary>
    public bool GivesUpUncheckedWrites { get; set; }

    /// <summary>
    /// Whether another disk was lost after this one was reverted. The two nodes can then wait for each other, so an operator moves the
    /// old store away if it stays held.
    /// </summary>
    public Func<bool> IsAnotherDiskLost { get; set; } = static () => false;

    public string Datacenter { get; internal set; }

    /// <summary>The rack that the next process is configured with.</summary>
    public string Rack { get; set; }

    /// <summary>Whether the configuration has <c>InitialNodes</c>. False stands for the same list under the key <c>Join</c>.</summary>
    public bool MayFormCluster { get => !_joins && Number <= _options.Nodes; set => _joins = !value; }

    /// <summary>The peer address of the dead node that this one replaces when it joins, or null if it replaces none.</summary>
    public IPEndPoint? Replaces { get; set; }

    /// <summary>The first node of this node's physical machine, or null if that is this node.</summary>
    public SimulatedNode? Beside { get; init; }

    /// <summary>True if the node was asked to leave. It may still stay, if the request was refused or cancelled.</summary>
    public bool WasToldToLeave { get; set; }

    /// <summary>True if the node has been or is about to be removed permanently, even if it runs again.</summary>
    public bool WasGivenUp { get; set; }

    /// <summary>The node's cluster metadata, or the last that it had if it is down.</summary>
    public ClusterMetadata LastMetadata => Node?.Metadata is { IsBootstrapped: true } current ? current : _lastMetadata;

    /// <summary>The maximum duration of a sync while the disk is slow. Null uses the cluster's options.</summary>
    public TimeSpan? SyncLatencyMax { get; set; }

    /// <summary>The format level of the software version that the next process runs.</summary>
    public FormatLevel Program { get; set; }

    /// <summary>The store's mark of <c>coterie snapshot</c> or <c>coterie declare-rollback</c>, until the node has removed it.</summary>
    public string? SnapshotMark { get; set; }

    /// <summary>The running node, or null while the machine is down.</summary>
    public CoterieNode? Node { get; private set; }

    /// <summary>The node's storage engine, or null while the machine is down.</summary>
    public IStorageEngine? Engine { get; private set; }

    /// <summary>The store under the engine's wrappers, for a checker whose reads must not be counted or changed.</summary>
    public IStorageReader? Store { get; private set; }

    public IPEndPoint Cql => new(Machine.Address, CqlPort);

    public IPEndPoint Peer => new(Machine.Address, PeerPort);

    /// <summary>True if the test expects that the node may be refused because another node has taken its place.</summary>
    public bool MayBeRefused { get; set; }

    /// <summary>True if the process exists but the node in it has stopped itself or failed to start.</summary>
    public bool HasStopped { get; private set; }

    /// <summary>The time of the last start.</summary>
    public TimeSpan StartedAt { get; private set; }

    public bool IsServing => Node is { IsServing: true };

    /// <summary>True if the node is serving and has recovered all data that it lost.</summary>
    public bool IsWhole
    {
        get
        {
            var isWhole = false;
            Machine.Process?.Inspect(() => isWhole = BadBlock is null && Node is { IsServing: true, HasRecoveredVotes: true } node
                && node.Ranges!.Held().TrueForAll(static range => range.State == RangeState.Complete || range.IsLeaderBased)
                && node.Incomplete == 0 && node.Groups.All(static member => member is { IsPassive: false, IsClosed: false }));
            return isWhole;
        }
    }

    /// <summary>Whether the node serves, is still a member, and knows of no move that is under way.</summary>
    /// <remarks>
    /// Membership counts because a node that has left runs on for some seconds. The result is cached until the metadata changes, since
    /// it is read after every step.
    /// </remarks>
    public bool IsAtRest
    {
        get
        {
            if (Node is not { IsServing: true, Metadata: var metadata } node)
            {
                return false;
            }

            if (!ReferenceEquals(_rest.Metadata, metadata))
            {
                _rest = (metadata, metadata.Nodes.ContainsKey(node.Id) && HasNoMove(metadata));
            }

            // A node that has started in another rack proposes that only a moment later, and then ranges move.
            return _rest.IsAtRest && metadata.Nodes[node.Id].Rack == Rack;
        }
    }

    public static IPEndPoint PeerOf(int number) => new(AddressOf(number), PeerPort);

    public static MemberName NameOf(int number) => new($"n{number}.test", PeerPort);

    public void Start()
    {
        if (Name is not null)
        {
            _simulation.Network.Dns.Publish(Name, Machine.Address);
        }

        (HasStopped, Refused, StartedAt) = (false, null, _simulation.Now);
        BadBlock?.Forget();
        _simulation.Network.Place(Machine.Address, Datacenter);
        var process = Machine.Start();
        process.Post(() => _ = RunAsync(process));
    }

    /// <summary>Clears the machine's disk faults and unfreezes its clock.</summary>
    public void HealMachine()
    {
        SyncLatencyMax = null;
        SlowDisk.SyncDelay = SlowDisk.ReadDelay = TimeSpan.Zero;
        Disk.IsDamaged = BadBlock is { } block ? block.Fails : null;
        Disk.NoSpace = false;
        Space.Capacity = null;
        Disk.FailNextSync = false;
        Machine.Clock.Thaw();
    }

    /// <summary>
    /// Kills the process or, with <paramref name="silent"/>, cuts the machine's power. Power loss drops a random part of the unsynced
    /// writes. A kill drops only writes that were not yet passed to the operating system.
    /// </summary>
    public void Crash(bool silent)
    {
        Machine.Crash(silent);
        _boot += silent ? 1 : 0;
        _probes.Hit("crash lost unsynced batches", Disk.Crash(_random, isMachineDown: silent));
        CollectProbes();
        _lastMetadata = LastMetadata;
        Node = null;
        (Engine, Store) = (null, null);
    }

    /// <summary>Kills the process, if there is one.</summary>
    public void Kill()
    {
        if (Machine.Process is not null)
        {
            Crash(silent: false);
        }
    }

    /// <summary>Sets the address and the initial nodes of the next process.</summary>
    public void MoveTo(IPAddress address, IEnumerable<IPAddress> nodes)
    {
        Machine.Address = address;
        _initialNodes = [.. nodes.Select(static node => new IPEndPoint(node, PeerPort))];
    }

    /// <summary>Crashes the machine if it runs, and replaces its disk with an empty one.</summary>
    public void LoseStore()
    {
        if (Machine.Process is not null)
        {
            Crash(silent: true);
        }

        (Disk, SnapshotMark, _formerMember) = (new MemoryDisk { IsCold = Disk.IsCold }, null, null);
        StoresLost++;
    }

    /// <summary>Restarts the node with an empty store, and keeps the other files of its data directory.</summary>
    public void MoveStoreAway()
    {
        Kill();
        (Disk, SnapshotMark) = (new MemoryDisk { IsCold = Disk.IsCold }, null);
        StoresLost++;
        Start();
    }

    /// <summary>Damages keys of the present disk for good.</summary>
    public void Damage(StorageArea area, KeyRange keys)
    {
        _badBlock = new BadBlock(Disk, area, keys);
        Disk.IsDamaged = _badBlock.Fails;
    }

    public void DeleteStoresSetAside() => _storesSetAside.Clear();

    /// <summary>Copies the durable state, as a snapshot of the volume does. The node may be running.</summary>
    public DiskCopy CopyDisk() => new(Number, Disk.Copy(), _mark, LastMetadata);

    /// <summary>Puts an earlier copy of the disk back while the node is down. The copy can be reused.</summary>
    /// <param name="isMachineDown">Whether the machine reboots, so that a copy with unsynced writes counts as having lost them.</param>
    public void RestoreDisk(DiskCopy copy, bool isMachineDown = true)
    {
        Check.That(Node is null && copy.Node == Number, "a node gets its own disk back, while it is down");
        var restored = copy.Store.Copy();
        restored.IsCold = Disk.IsCold;
        (Disk, _mark, SnapshotMark, _formerMember) = (restored, copy.Mark, null, null);
        (_lastMetadata, _earlierCopy) = (copy.Metadata, restored);
        _hasHadOtherDisk = true;
        _boot += isMachineDown ? 1 : 0;
    }

    /// <summary>Makes a snapshot of <c>coterie snapshot</c> the store while the node is down, as the manual's rollback does.</summary>
    public void RestoreSnapshot(DiskCopy snapshot, string name)
    {
        RestoreDisk(snapshot);
        SnapshotMark = name;
    }

    /// <summary>Crashes the machine and swaps in another disk, to simulate an operator's mistake or to undo one.</summary>
    /// <returns>The previous disk.</returns>
    public MemoryDisk ChangeDisk(MemoryDisk other)
    {
        Crash(silent: true);
        var own = Disk;
        Disk = other;
        _hasForeignDisk = !_hasForeignDisk;
        _hasHadOtherDisk = true;
        return own;
    }

    /// <summary>Adds the node's counters to the probes. Called once per process, when it ends or when the run ends.</summary>
    internal void CollectProbes()
    {
        if (Node is { } node)
        {
            NodeProbes.Collect(node, _probes);
        }
    }

    private static bool HasNoMove(ClusterMetadata metadata) =>
        metadata.Ring is { IsMoving: false, Leaving.IsEmpty: true, Racks.IsEmpty: true }
        && metadata.Stored.Values.All(static keyspace => keyspace.PendingReplication is null)
        && !ProvisionalFactors.Due(metadata).Any()
        && metadata.Ring.Leaders?.Groups.Values.Any(static roster => roster.IsMoving) != true;

    // The second byte holds the high bits of the number, because clients use the third byte (10.0.x.y).
    private static IPAddress AddressOf(int number) => new([10, (byte)(number >> 8), 0, (byte)number]);

    private async Task RunAsync(SimulatedProcess process)
    {
        try
        {
            var options = _options.Configure(Options());
            options = options with { Formats = options.Formats with { Program = Program } };
            var mode = options.Writer.Sync;
            _mark = SyncMark.AtStart(_mark, Boot, mode);
            if (_mark is { HasLost: true })
            {
                _probes.Hit("start after unsynced writes were lost");
            }

            var memory = new MemoryEngine(Disk, process.Time, DrawSyncLatency, _options.Merge, Program);
            Store = memory;
            var engine = Engine = _options.Engine(Space.Wrap(SlowDisk.Wrap(memory, process.Time)));
            var node = Node = new CoterieNode(Parts(process, engine, options));
            if (GivesUpUncheckedWrites)
            {
                _ = MoveHeldStoreAwayAsync(node, process.Time);
            }

            await node.StartAsync(CancellationToken.None);
            _mark = SyncMark.Started(Boot, mode);
            var failure = await node.Failed;
            _mark = SyncMark.Stopped(_mark, isStoreWhole: failure is not StorageFailedException);
            if (failure is UnreadableFormatException)
            {
                Refused = failure.Message;
            }
            else if (MayBeRefused && failure is BootstrapException or ReplacedStoreException)
            {
                Refused = failure.Message;
            }
            else if (failure is LeftClusterException)
            {
                // Like the host, wait for the stop, which hands the last hints and batches over.
                await node.StopAsync();
                Leave();
            }
            else if (failure is OldStoreException or RestartException or DamagedStoreException)
            {
                RestartAfter(failure);
                return;
            }
            else if (failure is not StorageFailedException)
            {
                _simulation.Fail($"n{Number} stopped itself: {failure}");
            }
        }
        catch (Exception) when (Node is { Failed: { IsCompletedSuccessfully: true, Result: OldStoreException or RestartException } })
        {
            RestartAfter(await Node.Failed);
            return;
        }
        catch (Exception) when (Node is { Failed: { IsCompletedSuccessfully: true, Result: UnreadableFormatException unreadable } })
        {
            Refused = unreadable.Message;
        }
        catch (Exception) when (MayBeRefused && Node is { Failed: { IsCompletedSuccessfully: true, Result: ReplacedStoreException replaced } })
        {
            Refused = replaced.Message;
        }
        catch (Exception exception) when (exception is LeftClusterException || exception.Message.Contains(new LeftClusterException().Message, StringComparison.Ordinal)
            || Node is { Failed: { IsCompletedSuccessfully: true, Result: LeftClusterException } })
        {
            // If the node finds out during startup that it has left, it stops itself, and startup throws a cancellation.
            Leave();
        }
        catch (BootstrapException exception) when (WasToldToLeave && StoresLost > 0 && exception.Message.Contains("formed without this node", StringComparison.Ordinal))
        {
            // The node was removed while its disk was empty, so it does not know that it was a member.
            Leave();
        }
        catch (BootstrapException exception) when (WasToldToLeave && !MayBeRefused && LastMetadata.MemberAt(Peer) is null
            && exception.Message.Contains($"no node {Replaces} that could be replaced", StringComparison.Ordinal))
        {
            // The node replaced another and was removed before it had learned of its admission. Its second request is rightly refused.
            Leave();
        }
        catch (Exception exception) when (exception is IOException or StorageFailedException or StorageFullException or OperationCanceledException)
        {
            // The disk refused writes, or the node stopped itself during startup. It stays down until it is restarted.
            _log.Add($"{_simulation.Now} n{Number} did not start: {exception.Message}");
        }
        catch (Exception exception) when ((_hasForeignDisk || MayBeRefused) && exception is BootstrapException or ReplacedStoreException)
        {
            Refused = exception.Message;
        }
        catch (Exception exception) when (exception is BrokenInvariantException or MalformedDataException or BootstrapException or ReplacedStoreException or NullReferenceException)
        {
            _simulation.Fail($"n{Number} did not start: {exception}");
        }

        HasStopped = true;
    }

    private async Task MoveHeldStoreAwayAsync(CoterieNode node, TimeProvider time)
    {
        const int PatienceSeconds = 30;
        var heldSeconds = 0;
        while (node.StoreHold?.Kind != StoreHoldKind.OldAndReplaceable && !(heldSeconds > PatienceSeconds && IsAnotherDiskLost()))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time);
            heldSeconds = node.StoreHold is null ? 0 : heldSeconds + 1;
        }

        _probes.Hit("old store moved away by the operator");
        SetStoreAside();
    }

    private void RestartAfter(Exception failure)
    {
        if (failure is OldStoreException)
        {
            SetStoreAside();
            return;
        }

        if (failure is DamagedStoreException)
        {
            _probes.Hit("damaged store set aside");
            _storesSetAside.Add(Disk);
            MoveStoreAway();
            return;
        }

        _probes.Hit("restart on another timeline");
        Crash(silent: false);
        Start();
    }

    /// <summary>Restarts the node with an empty store, as the host does after it has found an old one.</summary>
    private void SetStoreAside()
    {
        if (!_hasHadOtherDisk)
        {
            _simulation.Fail($"n{Number} took its store for an old one, but its disk never went back: {Node!.StoreHold?.Reason}");
        }

        _probes.Hit("old store set aside");
        _storesSetAside.Add(Disk);
        MoveStoreAway();
    }

    /// <summary>Stops the node and removes it from the simulated cluster permanently.</summary>
    private void Leave()
    {
        _log.Add($"{_simulation.Now} n{Number} has left");
        Crash(silent: false);
        _left(this);
    }

    private string Boot => _boot.ToString(System.Globalization.CultureInfo.InvariantCulture);

    private NodeParts Parts(SimulatedProcess process, IStorageEngine engine, NodeOptions options) => new()
    {
        Time = process.Time,
        Network = process.Network,
        LookUp = name => _simulation.Network.Dns.LookUpAsync(name, Number, process.Time),
        Engine = _options.NoticesOldDisks ? engine : new EverNewStore(engine, _simulation.Now),
        Ids = _ids,
        Random = _random,
        Logging = new SimulatedLogging(_simulation, _log, _probes, Machine.Name),
        MayHaveLostWrites = _options.NoticesLoss && _mark is { HasLost: true },
        Damage = () => BadBlock?.Found,
        SnapshotMark = _options.NoticesRollbacks ? SnapshotMark : null,
        RemoveSnapshotMark = () => SnapshotMark = null,
        HasStoreSetAside = () => _storesSetAside.Count > 0,
        FormerMember = _formerMember,
        StoreHeld = member => _formerMember = member,
        Confirmed = () => _formerMember = null,
        Passwords = new SimulatedRole(),
        ItemCoordinators = own => _options.ItemCoordinators(this, own),
        FeedCoordinators = own => _options.FeedCoordinators(this, own),
        Backups = _options.Backups is { } backups ? StorageOf(backups, process, engine) : null,
        Questions = _options.Backups is null ? null : new StepHandler(this, process, _options.Backups.Asked),
        BackedUpReplica = own => _options.Backups!.Replica(own),
        Options = options,
    };

    private BackupStorage StorageOf(SimulatedBackups backups, SimulatedProcess process, IStorageEngine engine) => new(
        address => backups.Store(backups.Bucket.Open(address, process, _random)),
        new SimulatedBackupDisk(engine, process.Time, _random, () => DrawCheckpointDelay(backups), backups.CheckpointDuration(Number)));

    private TimeSpan DrawCheckpointDelay(SimulatedBackups backups) =>
        backups.CheckpointDelayMin(Number) + _random.Between(TimeSpan.Zero, backups.CheckpointDelayMax(Number));

    private NodeOptions Options() => new()
    {
        // Simulated loads are too light to make leaves hot otherwise.
        Leaves = new() { HotRepeats = 1 },

        // The clocks of clients and nodes are up to an hour apart.
        AllowsAnyTimestamp = true,
        ClusterName = "simulated",
        Name = Name,
        PeerAddress = Peer,
        CqlAddress = Cql,
        AdminAddress = new IPEndPoint(Machine.Address, AdminPort),
        Datacenter = Datacenter,
        Rack = Rack,
        NeedsLogin = _options.NeedsLogin,
        Hints = HintOptions.Default with { Window = _options.HintWindow },
        InitialNodes = Name is not null
            ? [.. Enumerable.Range(1, _options.Nodes).Select(NameOf)]
            : [.. _initialNodes ?? Enumerable.Range(1, _options.Nodes).Select(PeerOf)],
        AcceptsOldDisk = AcceptsOldDisk,
        Joins = !MayFormCluster,
        Replaces = Replaces?.ToString() ?? "",
        Beside = Beside?.Peer.ToString() ?? "",
    };

    private TimeSpan DrawSyncLatency() => _random.Between(TimeSpan.FromMicroseconds(50), SyncLatencyMax ?? _options.SyncLatencyMax);
}
