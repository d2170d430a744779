using Coterie.Model.Metadata;

namespace Coterie.Cluster.Metadata.View;

/// <summary>This node's current copy of the cluster metadata. Reading it never blocks or allocates.</summary>
public interface IMetadataView
{
    ClusterMetadata Current { get; }

    /// <summary>Raised in order after each new epoch is applied, with the old and the new metadata. Handlers must be short.</summary>
    event Action<ClusterMetadata, ClusterMetadata>? Changed;
}

/// <summary>Changes the metadata by Paxos among the voters. Any node may call it; there is no leader.</summary>
public interface IMetadataChanger
{
    /// <summary>
    /// Commits the change, applies it locally, announces it, and waits up to 5 s for all live nodes to apply it.
    /// <see cref="ChangeResult.Warning"/> names those that have not, and also the dead ones if missing this change is harmful.
    /// </summary>
    /// <exception cref="MetadataUnavailableException">No majority of voters answered in time. The change may still be decided later.</exception>
    Task<ChangeResult> ChangeAsync(MetadataChange change, CancellationToken cancellationToken);

    /// <summary>Commits an entry without an effect, so that this node's metadata has every change that was proposed earlier.</summary>
    /// <remarks>
    /// A command that resumes an interrupted one calls this before it plans. Reading from the voters is not enough: they may have accepted
    /// a change that only the next proposal would complete. No keyspace has an empty name, and every format level can store this entry.
    /// </remarks>
    /// <exception cref="MetadataUnavailableException">No majority of voters answered in time.</exception>
    Task<ChangeResult> DecideEarlierChangesAsync(CancellationToken cancellationToken) =>
        ChangeAsync(new AlterKeyspace("", IfExists: true, null, null, null), cancellationToken);
}

/// <summary>The outcome of a metadata change, with a warning for the client if some nodes have not applied it yet.</summary>
public sealed record ChangeResult(ChangeOutcome Outcome, string? Warning);

/// <summary>Thrown when a majority of the metadata log's voters cannot be reached.</summary>
public sealed class MetadataUnavailableException(string message) : Exception(message)
{
    /// <summary>Set if the request ended before anything was proposed, so that another node may be tried.</summary>
    public VoterCount? Unconfirmed { get; init; }
}
