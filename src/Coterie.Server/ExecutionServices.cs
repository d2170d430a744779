using Coterie.Cluster.Metadata;
using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Ids;
using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Cql.Execution;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.SystemTables;
using Coterie.Server.Cql.Tracing;
using Microsoft.Extensions.Logging;

namespace Coterie.Server;

/// <summary>What the execution of statements needs of the node. One of each for a node's life.</summary>
internal sealed record ExecutionServices
{
    public required IMetadataView Metadata { get; init; }

    /// <summary>The highest version of the native protocol that clients are offered now.</summary>
    public byte ProtocolVersionMax() => ProtocolVersions.MaximumAt(Metadata.Current.FormatLevel);

    /// <summary>Asks others whether the metadata has changed without this node's having heard of it. True: it had.</summary>
    public required Func<Task<bool>> RefreshMetadata { get; init; }

    public required IMetadataChanger Changer { get; init; }

    public required IReadCoordinator Reads { get; init; }

    public required IWriteCoordinator Writes { get; init; }

    public required IConditionalWriteCoordinator ConditionalWrites { get; init; }

    /// <summary><see cref="Reads"/> and <see cref="Writes"/> once more, if they have met a TRUNCATE.</summary>
    public required TruncationRetry Retry { get; init; }

    /// <summary>The same for conditional writes, which see to it themselves.</summary>
    public required Truncations Truncations { get; init; }

    public required IBatchCoordinator Batches { get; init; }

    public StoredTimestamps StoredTimestamps => new(Reads, Time);

    public LargeRequests Large { get; } = new();

    public required SystemTableReader SystemTables { get; init; }

    public required TraceReader Traces { get; init; }

    public required StatementCompiler Compiler { get; init; }

    public required AccessControl Access { get; init; }

    public required RoleShares Shares { get; init; }

    /// <summary>Null: nobody is asked who he is.</summary>
    public required Logins? Logins { get; init; }

    public required IAuditLog Audit { get; init; }

    /// <summary>For passwords that are set; null where there are none.</summary>
    public required IPasswordHasher? Passwords { get; init; }

    public required PreparedStatements Prepared { get; init; }

    public required HybridClock Clock { get; init; }

    public required IdSource Ids { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>The clock by which values expire if a request brings no time of its own. Null if that is <see cref="Time"/>.</summary>
    public TimeProvider? ExpiryTime { get; init; }

    /// <summary>The time by which values expire for this request, if it is not this node's own.</summary>
    public int? NowSecondsOf(QueryParameters parameters) => parameters.NowInSeconds ?? (int?)ExpiryTime?.GetUtcNow().ToUnixTimeSeconds();

    public required string LocalDatacenter { get; init; }

    public required RequestTimeouts Timeouts { get; init; }

    public required ServerCounters Counters { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Called when an invariant of the node is broken: it stops the node.</summary>
    public required Action<Exception> Fatal { get; init; }

    /// <summary>Cancelled when the node stops.</summary>
    public required CancellationToken Stopping { get; init; }
}
