using System.Runtime.InteropServices;

namespace Coterie.Clients.Events;

/// <summary>Streams of events with consecutive versions. <see cref="EventStore{T}"/> keeps them in Coterie.</summary>
/// <remarks>Writing to an erased stream, or reading its events, throws <see cref="StreamErasedException"/>.</remarks>
/// <typeparam name="T">The base type of the events.</typeparam>
public interface IEventStore<T>
{
    /// <summary>Appends events to a stream, all or none. It needs a majority of the replicas.</summary>
    /// <param name="stream">The stream's name. A stream begins with its first append.</param>
    /// <param name="events">From 1 to <see cref="EventStore{T}.EventsMax"/> events.</param>
    /// <param name="expectedVersion">The stream's version, or 0 for a new stream. Null appends after any version.</param>
    /// <param name="id">Identifies the append in its stream. A later call with this id stores nothing, and has the same result.</param>
    /// <param name="cancellationToken">Cancels the wait. The events may still be stored.</param>
    /// <returns>The version of the last of the events.</returns>
    /// <exception cref="ArgumentException">The id is empty, or an event is null or would not be read as its own type.</exception>
    /// <exception cref="VersionConflictException">The stream has another version.</exception>
    /// <exception cref="UnknownOutcomeException">The events may be stored. A call that had an id can be repeated.</exception>
    Task<long> AppendAsync(
        string stream, IEnumerable<T> events, long? expectedVersion = null, Guid? id = null, CancellationToken cancellationToken = default);

    /// <summary>Like <see cref="AppendAsync"/>, but it takes metadata, and its result says whether the call was a repeat.</summary>
    Task<AppendResult<T>> WriteAsync(
        string stream, IEnumerable<T> events, long? expectedVersion = null, Guid? id = null, EventMetadata? metadata = null,
        CancellationToken cancellationToken = default);

    /// <summary>Runs a command: loads the state, decides, and appends. After a conflict it starts again, until the timeout.</summary>
    /// <typeparam name="TState">The type of the state.</typeparam>
    /// <param name="stream">The stream's name.</param>
    /// <param name="aggregate">Makes the state from the events.</param>
    /// <param name="decide">Returns the new events, or none. It may run several times. If it throws, nothing is stored.</param>
    /// <param name="id">Identifies the command. A later call with this id gets the first outcome, also if that had no events.</param>
    /// <param name="metadata">Stored with each event.</param>
    /// <param name="cancellationToken">Cancels the wait. The events may still be stored.</param>
    /// <exception cref="UnknownOutcomeException">The events may be stored. A call that had an id can be repeated.</exception>
    Task<AppendResult<T>> ExecuteAsync<TState>(
        string stream, Aggregate<TState, T> aggregate, Func<TState, IEnumerable<T>> decide, Guid? id = null, EventMetadata? metadata = null,
        CancellationToken cancellationToken = default);

    /// <summary>Returns the outcome of the append or command with this id, or null. A delayed attempt may still store it later.</summary>
    Task<AppendResult<T>?> FindAsync(string stream, Guid id, CancellationToken cancellationToken = default);

    /// <summary>Returns the version of a stream's last event or marker; 0 if it has none.</summary>
    Task<long> VersionAsync(string stream, CancellationToken cancellationToken = default);

    /// <summary>Returns a stream's events in order, beginning with the given version. The markers of maskings are left out.</summary>
    IAsyncEnumerable<StoredEvent<T>> ReadAsync(string stream, long from = 1, CancellationToken cancellationToken = default);

    /// <summary>Returns up to <paramref name="count"/> events in order, beginning with the given version.</summary>
    IAsyncEnumerable<StoredEvent<T>> ReadAsync(
        string stream, [Optional, DefaultParameterValue(1L)] long from, int count, CancellationToken cancellationToken = default);

    /// <summary>Returns a stream's events with the newest first, beginning with the given version or else its last.</summary>
    IAsyncEnumerable<StoredEvent<T>> ReadBackwardsAsync(
        string stream, long from = long.MaxValue, CancellationToken cancellationToken = default);

    /// <summary>Returns up to <paramref name="count"/> events with the newest first.</summary>
    IAsyncEnumerable<StoredEvent<T>> ReadBackwardsAsync(
        string stream, [Optional, DefaultParameterValue(long.MaxValue)] long from, int count,
        CancellationToken cancellationToken = default);

    /// <summary>Applies a stream's events to a state, in order.</summary>
    /// <typeparam name="TState">The type of the state.</typeparam>
    /// <param name="stream">The stream's name.</param>
    /// <param name="state">The state before the first event that is read.</param>
    /// <param name="apply">Returns the state after an event.</param>
    /// <param name="after">The version that <paramref name="state"/> already has.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The state, and the version to expect in the next append.</returns>
    /// <exception cref="InvalidOperationException">An event that the state already has was masked since.</exception>
    Task<(TState State, long Version)> FoldAsync<TState>(
        string stream, TState state, Func<TState, T, TState> apply, long after = 0, CancellationToken cancellationToken = default);

    /// <summary>Returns an aggregate's state and version, as a command sees them. It reads at QUORUM, and may store a snapshot.</summary>
    /// <typeparam name="TState">The type of the state.</typeparam>
    Task<(TState State, long Version)> LoadAsync<TState>(
        string stream, Aggregate<TState, T> aggregate, CancellationToken cancellationToken = default);

    /// <summary>Deletes a stream's snapshots of all names and shapes. That is safe at any time.</summary>
    Task DiscardSnapshotsAsync(string stream, CancellationToken cancellationToken = default);

    /// <summary>Rewrites events in place, deletes the snapshots, and appends a marker. After any failure, call it again.</summary>
    /// <param name="stream">The stream's name.</param>
    /// <param name="mask">Returns the event with other data or metadata, or null to leave it. It may get an event again.</param>
    /// <param name="cancellationToken">Cancels the wait. Some of the events may be masked.</param>
    /// <returns>The stream's version afterwards.</returns>
    Task<long> MaskAsync(string stream, Func<StoredEvent<T>, StoredEvent<T>?> mask, CancellationToken cancellationToken = default);

    /// <summary>Deletes a stream's events, ids and snapshots for good, and leaves a marker. It is safe to repeat.</summary>
    /// <returns>The marker's version.</returns>
    Task<long> EraseAsync(string stream, CancellationToken cancellationToken = default);
}
