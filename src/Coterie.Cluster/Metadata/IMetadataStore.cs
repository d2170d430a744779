using Coterie.Model.Formats;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Durable storage for the Paxos acceptor and learner, in the node's own storage engine and through its single writer. Keys are short names
/// (<c>"paxos/&lt;epoch&gt;"</c>, <c>"log/&lt;epoch&gt;"</c>); callers encode the values.
/// </summary>
public interface IMetadataStore
{
    /// <summary>Returns the value, or null if the key is absent.</summary>
    byte[]? Get(string key);

    /// <summary>Completes when the value is durable. Promises and accepts must not be acknowledged before that.</summary>
    /// <exception cref="System.IO.IOException">The value could not be made durable; the caller must not reply.</exception>
    Task PutAsync(string key, ReadOnlyMemory<byte> value);

    /// <summary>Atomically stores the value and deletes the given keys.</summary>
    /// <exception cref="System.IO.IOException">The change could not be made durable.</exception>
    Task ReplaceAsync(string key, ReadOnlyMemory<byte> value, IReadOnlyList<string> deleted);

    /// <summary>
    /// Must be called before data of this format level is stored. Saves a backup beside the store, and marks the store so that programs
    /// that cannot read the level refuse it.
    /// </summary>
    /// <param name="level">The format level that the store must have.</param>
    /// <param name="from">
    /// The cluster's current level, if the backup must be taken now (one from a failed earlier upgrade is stale); null if the store was
    /// already prepared for this attempt.
    /// </param>
    /// <exception cref="System.IO.IOException">The store could not be prepared; no data of the level may be stored.</exception>
    Task PrepareAsync(FormatLevel level, FormatLevel? from);
}
