using System.Net;
using Coterie.Backups.Stores;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Dynamo;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Access;
using Coterie.Host.Admin.AccessKeys;
using Coterie.Host.Admin.History;
using Coterie.Host.Admin.Peers;
using Coterie.Host.Admin.Snapshots;
using Coterie.Host.Backups;
using Coterie.Host.Clocks;
using Coterie.Host.Configuration;
using Coterie.Host.Dynamo;
using Coterie.Host.Network;
using Coterie.Host.Network.Tls;
using Coterie.Host.ObjectStores;
using Coterie.Host.Telemetry;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Threading;
using Coterie.Node;
using Coterie.Node.Runtime;
using Coterie.Replica.Stores;
using Coterie.Server.Access;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>Builds and runs a node and its admin server. This is the only place that wires in the real clock, randomness, sockets and RocksDB.</summary>
internal sealed partial class RunningNode : IAsyncDisposable
{
    /// <summary>How long a node whose join was called off still answers at its admin address, which <c>coterie leave</c> polls.</summary>
    private static readonly TimeSpan AfterCancelledJoin = TimeSpan.FromSeconds(5);

    private readonly BcryptHasher _hasher = new();
    private readonly FirstRole _firstRole;
    private readonly AuditFile? _audit;
    private readonly SocketNetwork _network;
    private readonly IStorageEngine _engine;
    private readonly PeerCable? _peerFaults;
    private readonly Cable? _clientFaults;
    private readonly CoterieNode _node;
    private readonly NodeMeter _meter;
    private readonly NodeTelemetry? _telemetry;
    private readonly PeerAdminHandler _questions;
    private readonly RunList _runs;
    private readonly NodeHistory _history;
    private readonly AdminServer _admin;
    private readonly List<HttpServer> _remote = [];
    private readonly HttpServer? _dynamo;
    private readonly SignatureGate? _signatures;
    private readonly TimeSpan _drainTimeout;
    private readonly Scrubber? _scrubber;
    private readonly RollbackDeclaration? _rollback;
    private readonly SyncMarkFile _mark;
    private readonly DataDirectory _directory;
    private readonly KnownPeers _peers;
    private readonly WatchdogThread _watchdog;
    private readonly ProcessClock _time = new();
    private readonly ILogger _log;
    private ServiceStatusLine? _statusLine;

    private RunningNode(
        HostOptions options, DataDirectory directory, ILoggerFactory logging, TestRig? rig, Action<string>? giveUp,
        StorageCorruptException? compactionDamage)
    {
        var descriptors = DescriptorBudget.Of(
            DescriptorBudget.SystemLimit() - SocketNetwork.DescriptorsOf(options.Cores), servesDynamo: options.Dynamo is not null);
        TimeProvider time = _time;
        _log = logging.CreateLogger<RunningNode>();
        _directory = directory;
        if (directory.MayRejoin(options.RejoinToken))
        {
            LogRejoins(directory.SetLeftStoreAside(time.GetUtcNow()));
            directory.NoteToken(options.RejoinToken);
        }

        if (!directory.HasBeenMember)
        {
            directory.NoteToken(options.RejoinToken);
        }

        _peers = new KnownPeers(directory.PeersPath, options, _log);
        var nodeOptions = NodeSettings.Of(_peers.Options(), descriptors);
        _mark = new SyncMarkFile(directory.SyncMarkPath, options.BootIdFile);
        var mayHaveLostWrites = _mark.Begin(options.Sync);
        var files = rig?.Disk is not null ? null : RocksEngine.Open(
            new RocksOptions
            {
                Path = directory.StorePath,
                MayHaveLostTail = mayHaveLostWrites,
                CompactionDamage = compactionDamage,
                BlockCacheBytes = options.BlockCacheBytes,
                OpenFilesMax = descriptors.OpenTables,
                Cores = options.Cores,
                StoresOnDisk = options.NodesOnDisk,
                Time = time,
            },
            RowMerge.Merge,
            logging.CreateLogger<RocksEngine>());

        // Once more, because a new store is open to all if the data directory could not be closed.
        PrivateFile.Close(options.DataDirectory);
        _engine = files as IStorageEngine ?? new MemoryEngine(rig!.Disk!, time, static () => TimeSpan.Zero, RowMerge.Merge);
        _network = new SocketNetwork(logging, time, descriptors.CqlConnections + descriptors.IncomingPeers, loops: options.Cores);
        _audit = options.AuditFile is { } auditFile ? new AuditFile(auditFile, time, logging.CreateLogger<AuditFile>()) : null;
        var audit = _audit as IAuditLog ?? NoAudit.Instance;
        var certificates = options.Tls.Files is not { } pem ? null
            : new NodeCertificates(pem, time, logging.CreateLogger<NodeCertificates>())
            {
                PeerHosts = () =>
                    options.Tls.Peers < PeerTls.Offered ? [] : PeerNames(nodeOptions).Prepend($"{options.PeerAddress.Address}"),
            };
        INetwork Bound(IPEndPoint? listening) => listening is null ? _network : new BoundNetwork(_network, listening);
        INetwork Secured(INetwork plain, TlsOptions tls) => certificates is null ? plain
            : new TlsNetwork(plain, tls, certificates, options.PeerAddress, time, logging.CreateLogger<TlsNetwork>())
            {
                PeerNames = () => PeerNames(nodeOptions),
            };
        var peerNetwork = Secured(Bound(options.PeerListening), options.Tls);
        var clientNetwork = Secured(Bound(options.CqlListening), options.Tls with { Peers = PeerTls.Off });
        _peerFaults = options.IsLab || rig is not null ? new PeerCable(peerNetwork, options.PeerAddress) : null;
        var farLink = options.IsLab ? new FarLink(_peerFaults!, options.PeerAddress, IsFar) : null;
        _clientFaults = rig is null ? null : new Cable(clientNetwork, options.CqlAddress);
        var traces = options.Telemetry is { } traced ? new TraceQueue(traced.TracesPerSecond) : null;
        _questions = new PeerAdminHandler(logging.CreateLogger<PeerAdminHandler>());
        var disk = new RocksBackupDisk(options.DataDirectory, files, logging.CreateLogger<RocksBackupDisk>());
        var machine = new LabMachine(options, _engine, time);
        _node = new CoterieNode(new NodeParts
        {
            Time = machine.Time,
            ExpiryTime = rig?.Expiry,
            Network = farLink ?? _peerFaults ?? peerNetwork,
            ClientNetwork = _clientFaults ?? clientNetwork,
            LookUp = name => new AddressName(name.Host, name.Port).ResolveAsync(options.LookUp),
            Engine = machine.Engine,
            Ids = new SystemIdSource(),
            Random = new Random(),
            Logging = logging,
            MayHaveLostWrites = mayHaveLostWrites,
            Damage = () => files?.Damaged is { IsCompletedSuccessfully: true, Result: var damage } ? damage : null,
            RaiseFormat = files is null ? null : (level, from) => files.RaiseFormatAfterSnapshotAsync(level, from).AsTask(),
            SnapshotMark = SnapshotMark.In(directory.StorePath),
            RemoveSnapshotMark = () => SnapshotMark.Remove(directory.StorePath),
            FormerMember = directory.FormerMember,
            StoreHeld = directory.NoteFormerMember,
            HasStoreSetAside = () => NodeFiles.StoresSetAside(options.DataDirectory).Count > 0,
            Questions = _questions,
            Backups = new BackupStorage(new ObjectStoreFactory(options.S3).Open, disk)
            {
                CanDecrypt = options.KeyFile is { } keyFile ? key => keyFile.Open(key) is not null : null,
            },
            Passwords = _hasher,
            Audit = audit,
            Traces = traces,
            Joined = cluster => NoteMember(cluster.ToString(), sharesMachine: options.Nodes > 1),
            Confirmed = () => directory.NoteConfirmed(options.RejoinToken),
            PeersChanged = NotePeers,
            Options = nodeOptions with { HasBeenMember = directory.HasBeenMember && !options.FormNewCluster },
        });

        // Backups, restores, signatures and reports go by the node's time, like the node itself.
        time = _node.Time;
        _runs = new RunList(_node);
        _meter = new NodeMeter(_node, _engine, certificates, time);
        _telemetry = traces is null ? null : new NodeTelemetry(options.Telemetry!, traces, _node, _meter, logging.CreateLogger<NodeTelemetry>());
        _history = new NodeHistory(new NodeReader(_node, _engine).Read, time);
        var routes = AdminRoutes.Create(_node, options, _engine, _meter, certificates, _history, time);
        var file = OperatorFile.Create(options.DataDirectory, options.AdminAddress);
        var roles = new RoleSetting(_node, file, _hasher, audit, time);
        _firstRole = new FirstRole(options.FirstRoleFile, options.FirstRoleName, _node, roles, time, logging.CreateLogger<FirstRole>());
        var jobs = AdminRoutes.CreateJobs(_node, options, _engine, options.IsLab ? _peerFaults : null, roles, time);
        jobs[LabLink.Path] = new AdminJob { Begin = new LabLink(farLink).SetAsync };
        new AccessKeyRoutes(_node, file, options.KeyFile, audit, time).AddTo(jobs);
        machine.AddTo(jobs);
        var peers = new PeerAdminProxy(() => _node.Metadata, () => _node.Messenger);
        if (files is not null)
        {
            _scrubber = new Scrubber(files, directory, options.ScrubInterval, options.ScrubBytesPerSecond, time, logging.CreateLogger<Scrubber>());
            new SnapshotRoutes(files).AddTo(routes, jobs);
            _rollback = new RollbackDeclaration(_node, directory.StorePath);
            jobs.Add(RollbackDeclaration.Path, new AdminJob { Begin = _rollback.DeclareAsync });
            new CompactionJobs(_node, files).AddTo(jobs);
            new BackupRoutes(_node, _runs).AddTo(jobs);
            new RestoreRoutes(_node, _runs).AddTo(jobs);
            new TransferRoutes(_node, _runs).AddTo(jobs);
        }

        var service = new AdminEndpoints(routes, jobs);
        _questions.Open(service);
        var token = options.MetricsTokenFile is { } tokenFile ? File.ReadLines(tokenFile).First().Trim() : null;
        if (options.MetricsAddress is { } watched)
        {
            // Without a token, the address is either loopback or the operator has explicitly allowed insecure access.
            var gate = Gate(isLocal: token is null);
            _remote.Add(Remote(watched, new AdminRequests(service.ForMonitoring(), peers: null, gate, allowsAnyHost: token is not null || !IPAddress.IsLoopback(watched.Address), audit: null)));
        }

        // Local commands keep their own socket beside a wildcard, so other machines share neither its rights nor its connection limit.
        var adminSharesPort = options.RemoteAdminAddress?.Covers(options.AdminAddress) ?? false;
        if (options.RemoteAdminAddress is { } remote)
        {
            _remote.Add(Remote(remote, new AdminRequests(service, peers, Gate(isLocal: false), allowsAnyHost: true, audit), adminSharesPort));
        }

        var local = new AdminRequests(service, peers, Gate(isLocal: true), allowsAnyHost: false, audit);
        _admin = new AdminServer(options.AdminAddress, local, descriptors.AdminConnections, logging, adminSharesPort);
        _drainTimeout = options.DrainTimeout;
        if (options.Dynamo is { } dynamo)
        {
            if (options.NeedsLogin)
            {
                _signatures = new SignatureGate(() => _node.Metadata, options.KeyFile!, new SignatureLog(_node.Counters.Server, audit, time, logging.CreateLogger<SignatureGate>()), time);
            }

            if (dynamo.Accepted == AcceptedSettings.All)
            {
                LogAcceptsUnsupported();
            }

            // Kestrel's body limit is above the API's, so that the client receives the API's own error for a large request.
            var secured = dynamo.IsSecured ? certificates : null;
            _dynamo = new HttpServer(
                dynamo.Address, new DynamoRequests(_node, _signatures, dynamo).AnswerAsync, listen => secured?.Serve(listen),
                4L * DynamoLimits.RequestBytesMax, descriptors.DynamoConnections, logging);
            _remote.Add(_dynamo);
        }

        _watchdog = new WatchdogThread(_node.Watchdog, Watchdog.Interval, giveUp, _log);

        HttpServer Remote(IPEndPoint address, AdminRequests requests, bool sharesPort = false) => new(
            address, requests.AnswerAsync, listen => certificates?.Serve(listen, acceptsUserCertificates: true),
            AdminBody.DroppedBytesMax, descriptors.AdminConnections, logging, sharesPort);

        AdminGate Gate(bool isLocal) => new(() => _node.Logins, () => _node.Metadata, options.NeedsLogin, isLocal, file, token);
    }

    /// <summary>Starts the node. Completes when it serves clients; the admin address responds from the beginning.</summary>
    /// <param name="isService">Whether the node reports to the <see cref="ServiceManager"/> of the process.</param>
    /// <param name="giveUp">Terminates the process if the node is stuck. Null if the node does not own the process.</param>
    /// <param name="compactionDamage">See <see cref="RocksOptions.CompactionDamage"/>.</param>
    public static async Task<RunningNode> StartAsync(
        HostOptions options, DataDirectory directory, ILoggerFactory logging, CancellationToken stop, bool isService = false,
        TestRig? rig = null, Action<string>? giveUp = null, StorageCorruptException? compactionDamage = null)
    {
        var (running, wasMember) = (new RunningNode(options, directory, logging, rig, giveUp, compactionDamage), directory.HasBeenMember);
        try
        {
            await running._admin.StartAsync(stop);
            foreach (var remote in running._remote)
            {
                await remote.StartAsync(stop);
            }

            if (isService && ServiceManager.IsListening)
            {
                var node = running._node;
                var report = new ServiceReport(running._time, ServiceManager.Notify);
                running._statusLine = new ServiceStatusLine(() => node.Status, () => wasMember && !AdminRoutes.IsReady(node, options), report);
                node.Supervise(running._statusLine);
            }

            await running._node.StartAsync(stop);
            running._mark.Started(options.Sync);
            running._signatures?.CheckKeyFile();
            if (running._scrubber is { } scrubber)
            {
                running._node.Supervise(scrubber);
            }

            running._node.Supervise(running._firstRole);
            running._node.Supervise(running._history);
            running._telemetry?.Start(options);
            return running;
        }
        catch (Exception failure)
        {
            if (failure is LeftClusterException && !wasMember)
            {
                await Tasks.EndOf(Task.Delay(AfterCancelledJoin, running._time, stop));
            }

            await running.DisposeAsync();
            if (running._node.Failed is
                {
                    IsCompletedSuccessfully: true,
                    Result: UnreadableFormatException or LeftClusterException or SecondClusterException or ReplacedStoreException
                        or OldStoreException or RestartException or StorageFailedException { InnerException: StorageCorruptException },
                })
            {
                // The node stopped itself during startup. Throw that cause instead of the cancellation or timeout that followed.
                throw await running._node.Failed;
            }

            throw;
        }
    }

    /// <summary>Whether this node considers the node at the given peer address alive.</summary>
    public bool IsAlive(IPEndPoint peer) =>
        _node.Liveness is { } liveness && _node.Metadata.Nodes.Values.Any(node => node.PeerAddress.Equals(peer) && liveness.IsAlive(node.Id));

    public CoterieNode Node => _node;

    public IStorageEngine Engine => _engine;

    /// <summary>Sets the injected network faults. Has no effect unless the node has a <see cref="TestRig"/>.</summary>
    public void InjectFaults(bool arePeersOut, bool areClientsOut, TimeSpan delay)
    {
        if ((_peerFaults, _clientFaults) is ({ } peers, { } clients))
        {
            (peers.Delay, clients.Delay) = (delay, delay);
            peers.Set(arePeersOut);
            clients.Set(areClientsOut);
        }
    }

    /// <summary>Aborts all connections permanently. Afterwards the node can only be stopped.</summary>
    public void BreakConnections() => _network.Break();

    /// <returns>The failure, or null after a stop request.</returns>
    public async Task<Exception?> UntilStoppedAsync(CancellationToken stop)
    {
        await Tasks.EndOf(_node.Failed.WaitAsync(stop));
        return _node.Failed.IsCompletedSuccessfully ? await _node.Failed : null;
    }

    /// <summary>Stops accepting clients, answers in-flight requests and stores all accepted writes.</summary>
    public async Task DrainAsync()
    {
        _node.AnnounceStop();
        await (_dynamo?.StopAsync(_drainTimeout) ?? Task.CompletedTask);
        await _node.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await (_statusLine?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _firstRole.DisposeAsync();
        await _history.DisposeAsync();
        foreach (var remote in _remote)
        {
            await remote.DisposeAsync();
        }

        await _admin.DisposeAsync();
        await _runs.DisposeAsync();
        await _node.DisposeAsync();
        await _questions.DisposeAsync();
        await (_telemetry?.DisposeAsync() ?? ValueTask.CompletedTask);
        _meter.Dispose();
        _network.Dispose();
        await (_scrubber?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _engine.DisposeAsync();
        _hasher.Dispose();
        if (_audit is not null)
        {
            await _audit.DisposeAsync();
        }

        NoteStop();
        _watchdog.Dispose();
        if (_node.Failed is { IsCompletedSuccessfully: true, Result: SecondClusterException second })
        {
            // Move the store first. A crash between these steps then leaves a node that waits for an operator, not one that serves the wrong cluster.
            var aside = _directory.SetSecondClusterAside(_time.GetUtcNow());
            _peers.Write([second.Member]);
            LogSecondCluster(aside, second.Member);
        }
        else if (_node.Failed is { IsCompletedSuccessfully: true, Result: OldStoreException })
        {
            if (_rollback is { IsMade: true })
            {
                LogDeclaredStoreKept();
            }
            else
            {
                LogOldStore(_directory.SetOldStoreAside(_time.GetUtcNow()));
            }
        }
    }

    private void NoteMember(string cluster, bool sharesMachine)
    {
        _directory.NoteMember(cluster);
        if (sharesMachine)
        {
            _directory.NoteJoined();
        }
    }

    private void NotePeers(IReadOnlyList<EndPoint> peers) => _peers.Update(peers, _node.Metadata.CountMachines());

    private IEnumerable<string> PeerNames(NodeOptions options) => _node.Metadata.Nodes.Values.Select(static node => node.PeerEndPoint)
        .Concat(options.InitialNodes).Concat(options.FurtherNodes).OfType<MemberName>().Select(static name => name.Host);

    // Records how the node stopped, and only logs a failure to do so. An unrecorded clean stop just costs a repair exchange after the next boot. After an
    // unrecorded store failure the store may be trusted for too long, but its disk is already rejecting writes.
    private void NoteStop()
    {
        try
        {
            _mark.Stopped(isStoreWhole: !_node.Failed.IsCompletedSuccessfully || _node.Failed.Result is not StorageFailedException);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogStopNotNoted(e.Message);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The store of the new cluster, with all writes that it has acknowledged, was set aside as {Aside}. "
            + "This node now rejoins its cluster through {Member}")]
    private partial void LogSecondCluster(string aside, IPEndPoint member);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The store is an earlier copy, as after a restore from a snapshot. It was set aside as {Aside}; "
            + "this node starts with an empty one, and recovers its data from the other replicas")]
    private partial void LogOldStore(string aside);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The old store is kept after all, because a rollback to it was declared")]
    private partial void LogDeclaredStoreKept();

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "DynamoDb:AcceptUnsupportedSettings is true: tables accept and report encryption and point-in-time recovery, "
            + "but neither has any effect. Use this only for development")]
    private partial void LogAcceptsUnsupported();

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This node had left its cluster, and joins it again as a new member. Its old store is now {Aside}, and can be deleted")]
    private partial void LogRejoins(string aside);

    [LoggerMessage(Level = LogLevel.Error, Message = "Could not record the state the store was left in: {Reason}")]
    private partial void LogStopNotNoted(string reason);

    private bool IsFar(IPEndPoint peer) => _node.Metadata is var known && known.MemberAt(peer) is { } id && known.AreFarApart(_node.Id, id);
}
