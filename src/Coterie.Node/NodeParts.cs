using System.Net;
using Coterie.Backups.Context;
using Coterie.Backups.Stores;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Routing;
using Coterie.Model.Formats;
using Coterie.Server.Access;
using Coterie.Server.Cql.Tracing;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Node;

/// <summary>A node's dependencies: real ones from the host, or simulated ones. The caller disposes of them after the node stops.</summary>
public sealed record NodeParts
{
    /// <summary>The machine's clocks and timers. The node's parts get <see cref="CoterieNode.Time"/> instead.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The clock for TTL expiry if a request supplies no time. It must never be behind the node's time, which is used if it is null.</summary>
    public TimeProvider? ExpiryTime { get; init; }

    public required INetwork Network { get; init; }

    /// <summary>The network for client connections and for reaching other nodes' client ports. Null to use <see cref="Network"/>.</summary>
    public INetwork? ClientNetwork { get; init; }

    public NameLookup LookUp { get; init; } = static _ => Task.FromResult<IPEndPoint?>(null);

    public required IStorageEngine Engine { get; init; }

    public required IdSource Ids { get; init; }

    /// <summary>Seeds the components' random generators. Used only while the node is being wired.</summary>
    public required Random Random { get; init; }

    public required ILoggerFactory Logging { get; init; }

    /// <summary>Whether the machine crashed with unsynced writes, so acknowledged ones may be lost. See <see cref="SyncMark"/>.</summary>
    public bool MayHaveLostWrites { get; init; }

    /// <summary>Returns the first damage that was found in the store; null while there is none. It is called often.</summary>
    public Func<StorageCorruptException?> Damage { get; init; } = static () => null;

    /// <summary>The store's <see cref="Storage.Rocks.SnapshotMark"/>; null if it has none.</summary>
    public string? SnapshotMark { get; init; }

    /// <summary>Called once the store itself says all that its mark did.</summary>
    public Action? RemoveSnapshotMark { get; init; }

    /// <summary>The id that <see cref="StoreHeld"/> has reported, if <see cref="Confirmed"/> has not been called since.</summary>
    public NodeId? FormerMember { get; init; }

    /// <summary>Called with the node's id when its store is held out of service. Must not throw.</summary>
    public Action<NodeId>? StoreHeld { get; init; }

    /// <summary>Whether an earlier store lies beside this one. Deleting that frees space at less cost than discarding dropped data.</summary>
    public Func<bool> HasStoreSetAside { get; init; } = static () => false;

    /// <summary>Called once per start, as soon as the node is a cluster member. It returns before clients are served.</summary>
    public Action<ClusterId>? Joined { get; init; }

    /// <summary>Called once per start, if the node is still a member after it has caught up with the peers that it reaches.</summary>
    public Action? Confirmed { get; init; }

    /// <summary>Called with the other members' names or addresses, at startup and whenever they may have changed. Must not throw.</summary>
    public Action<IReadOnlyList<EndPoint>>? PeersChanged { get; init; }

    /// <summary>
    /// Raises the format level of a member's store after backing it up; for the second argument, see
    /// <see cref="Cluster.Metadata.IMetadataStore.PrepareAsync"/>. If null, the engine raises the level without a backup, as it does before
    /// the node is a member.
    /// </summary>
    public Func<FormatLevel, FormatLevel?, Task>? RaiseFormat { get; init; }

    /// <summary>Handles operator queries from other nodes (<see cref="Verb.Question"/>). If null, the verb is unsupported.</summary>
    public IRequestHandler? Questions { get; init; }

    /// <summary>The object stores and the disk for backups. If null, the node makes and restores none.</summary>
    public BackupStorage? Backups { get; init; }

    /// <summary>The password hasher. Null if passwords are not supported, in which case login cannot be required.</summary>
    public IPasswordHasher? Passwords { get; init; }

    public IAuditLog Audit { get; init; } = NoAudit.Instance;

    /// <summary>Receives request traces. If null, only requests whose clients ask for it are traced.</summary>
    public ITraceListener? Traces { get; init; }

    /// <summary>Lets the simulator wrap the coordinators that DynamoDB's API uses.</summary>
    internal Func<Coordinators, Coordinators> ItemCoordinators { get; init; } = static own => own;

    /// <summary>Lets the simulator wrap the coordinators that the sequencers of feeds use.</summary>
    internal Func<Coordinators, Coordinators> FeedCoordinators { get; init; } = static own => own;

    /// <summary>Lets the simulator wrap the replica that backups copy.</summary>
    internal Func<IBackedUpReplica, IBackedUpReplica> BackedUpReplica { get; init; } = static own => own;

    public required NodeOptions Options { get; init; }
}
