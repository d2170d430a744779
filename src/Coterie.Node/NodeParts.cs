using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Server.Access;
using Coterie.Server.Cql.Tracing;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Node;

/// <summary>What a node is made of: the real parts from the host, the simulated ones from the simulator. Their owner disposes them after the node has stopped.</summary>
public sealed record NodeParts
{
    public required TimeProvider Time { get; init; }

    /// <summary>The clock by which values expire where a request brings no time of its own; never behind <see cref="Time"/>. Null: it is <see cref="Time"/>.</summary>
    public TimeProvider? ExpiryTime { get; init; }

    public required INetwork Network { get; init; }

    /// <summary>Where clients come, and where another node's port for them is reached. Null: it is the same.</summary>
    public INetwork? ClientNetwork { get; init; }

    public required IStorageEngine Engine { get; init; }

    public required IdSource Ids { get; init; }

    /// <summary>Seeds the random sources of the node's own parts; used while it is put together only.</summary>
    public required Random Random { get; init; }

    public required ILoggerFactory Logging { get; init; }

    /// <summary>The machine went down while writes were not synced: the end of what this node has acknowledged may not be in the store. See <see cref="SyncMark"/>.</summary>
    public bool MayHaveLostWrites { get; init; }

    /// <summary>Called once at each start, as soon as the node is a member of this cluster; what it does is done before clients are served.</summary>
    public Action<ClusterId>? Joined { get; init; }

    /// <summary>Called with the peer addresses of the other members, at each start and whenever they may have changed. It must not throw.</summary>
    public Action<IReadOnlyList<IPEndPoint>>? PeersChanged { get; init; }

    /// <summary>
    /// Raises the format level of a member's store, and keeps what the store was before; the second level as in <see cref="Cluster.Metadata.IMetadataStore.PrepareAsync"/>. Null: the engine raises it, and nothing is kept, as where there is nothing to keep yet.
    /// </summary>
    public Func<FormatLevel, FormatLevel?, Task>? RaiseFormat { get; init; }

    /// <summary>Answers what other nodes ask for operators (<see cref="Verb.Question"/>). Null: nobody does, as before there were such questions.</summary>
    public IRequestHandler? Questions { get; init; }

    /// <summary>Null: there are no passwords, and nobody can be asked for one.</summary>
    public IPasswordHasher? Passwords { get; init; }

    public IAuditLog Audit { get; init; } = NoAudit.Instance;

    /// <summary>Null: only clients want to know what happened in their requests.</summary>
    public ITraceListener? Traces { get; init; }

    /// <summary>Lets the simulator wrap the coordinators that DynamoDB's API uses.</summary>
    internal Func<Coordinators, Coordinators> ItemCoordinators { get; init; } = static own => own;

    public required NodeOptions Options { get; init; }
}
