using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients.Connections;
using Coterie.Clients.Feeds;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Events;

/// <summary>
/// Streams of events with consecutive versions, for event sourcing. It is thread-safe, needs Coterie, and works in both kinds of keyspace.
/// </summary>
/// <typeparam name="T">The base type of the events. Name its derived types with <c>JsonDerivedType</c> attributes.</typeparam>
/// <param name="db">The client. The table is in its default keyspace.</param>
/// <param name="json">Converts the events, such as a property of a <c>JsonSerializerContext</c>.</param>
/// <param name="table">The table's name.</param>
/// <param name="options">The timeout of all requests, and the level of reads. By default they use QUORUM, and see every append.</param>
public sealed class EventStore<T>(CoterieClient db, JsonTypeInfo<T> json, string table = "events", RequestOptions? options = null)
{
    /// <summary>The most events of one append.</summary>
    public const int EventsMax = 1_000;

    /// <summary>
    /// The largest number of characters in a stream's name. The limit leaves room for the name in the keys of subscriptions' tables.
    /// </summary>
    public const int NameLengthMax = 1_024;

    private const int PauseMillisecondsMax = 100;

    private readonly RequestOptions _reads =
        new() { Consistency = options?.Consistency ?? Consistency.Quorum, Timeout = options?.Timeout, PageSize = options?.PageSize };

    /// <summary>
    /// The number of shards of the feed, if the table is created here. It limits the instances that share a subscription.
    /// </summary>
    public int Shards { get; init; } = 4;

    internal EventTable Table => field ??= new EventTable(db, new CqlName(table), _reads);

    internal FeedReader<EventRow> Feed => new(db, table);

    /// <summary>Creates the table with its feed, unless it exists.</summary>
    public Task CreateTableAsync(CancellationToken cancellationToken = default) =>
        db.ExecuteAsync(Table.Definition(Shards), cancellationToken);

    /// <summary>Appends events to a stream, all or none. It needs a majority of the replicas.</summary>
    /// <param name="stream">The stream's name. A stream begins with its first append.</param>
    /// <param name="events">From 1 to <see cref="EventsMax"/> events.</param>
    /// <param name="expectedVersion">The version of the stream's last event, or 0 for a new stream. Null appends after any version.</param>
    /// <param name="id">Identifies the append in its stream. A later call with this id stores nothing, and has the same result.</param>
    /// <param name="cancellationToken">Cancels the wait. The events may still be stored.</param>
    /// <returns>The version of the last of the events.</returns>
    /// <exception cref="VersionConflictException">The stream has another version.</exception>
    /// <exception cref="UnknownOutcomeException">The events may be stored. A call that had an id can be repeated.</exception>
    public async Task<long> AppendAsync(
        string stream, IEnumerable<T> events, long? expectedVersion = null, Guid? id = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(stream);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(stream.Length, NameLengthMax, nameof(stream));
        ArgumentOutOfRangeException.ThrowIfNegative(expectedVersion ?? 0, nameof(expectedVersion));
        string[] texts = [.. events.Take(EventsMax + 1).Select(one => JsonSerializer.Serialize(one, json))];
        if (texts.Length is 0 or > EventsMax)
        {
            throw new ArgumentException($"An append must have from 1 to {EventsMax} events", nameof(events));
        }

        await Scheduling.LeaveContext();
        var after = expectedVersion ?? await Table.VersionAsync(stream, cancellationToken);
        id ??= db.Runner.Topology.Environment.NewId();
        return await SettleAsync(stream, texts, after, isExpected: expectedVersion is not null, id.Value, cancellationToken);
    }

    /// <summary>Returns the version of a stream's last event; 0 if it has none.</summary>
    public Task<long> VersionAsync(string stream, CancellationToken cancellationToken = default) =>
        Table.VersionAsync(stream, cancellationToken);

    /// <summary>Returns a stream's events in order, beginning with the given version.</summary>
    public IAsyncEnumerable<StoredEvent<T>> ReadAsync(string stream, long from = 1, CancellationToken cancellationToken = default) =>
        MapAsync(Table.ReadAsync(stream, Math.Max(from, 1), isBackwards: false, _reads, cancellationToken), cancellationToken);

    /// <summary>Returns a stream's events with the newest first, beginning with the given version or else its last.</summary>
    public IAsyncEnumerable<StoredEvent<T>> ReadBackwardsAsync(
        string stream, long from = long.MaxValue, CancellationToken cancellationToken = default) =>
        MapAsync(Table.ReadAsync(stream, from, isBackwards: true, _reads, cancellationToken), cancellationToken);

    /// <summary>Applies a stream's events to a state, in order.</summary>
    /// <typeparam name="TState">The type of the state.</typeparam>
    /// <param name="stream">The stream's name.</param>
    /// <param name="state">The state before the first event that is read.</param>
    /// <param name="apply">Returns the state after an event.</param>
    /// <param name="after">The version that <paramref name="state"/> already has, as in a snapshot.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The state, and the version to expect in the next append.</returns>
    public async Task<(TState State, long Version)> FoldAsync<TState>(
        string stream, TState state, Func<TState, T, TState> apply, long after = 0, CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        await foreach (var stored in ReadAsync(stream, after + 1, cancellationToken))
        {
            (state, after) = (apply(state, stored.Data), stored.Version);
        }

        return (state, after);
    }

    internal StoredEvent<T> Map(EventRow row) =>
        new(row.Stream, row.Version!.Value, row.AppendId!.Value, row.Time!.Value, JsonSerializer.Deserialize(row.Data!, json)!);

    private async IAsyncEnumerable<StoredEvent<T>> MapAsync(
        IAsyncEnumerable<EventRow> rows, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var row in rows.WithCancellation(cancellationToken).ConfigureAwait(Scheduling.IsOwn))
        {
            yield return Map(row);
        }
    }

    /// <summary>Repeats the append until its id is stored, or it is certain that no attempt can store it.</summary>
    /// <param name="isExpected">Whether the caller has given an expected version. If not, the append is retried after a conflict.</param>
    private async Task<long> SettleAsync(
        string stream, string[] events, long after, bool isExpected, Guid id, CancellationToken cancellationToken)
    {
        var (topology, mayArrive) = (db.Runner.Topology, false);
        var (time, timeout) = (topology.Environment.Time, _reads.Timeout ?? topology.Options.Timeout);
        for (var (began, attempt) = (time.GetTimestamp(), 0); ; attempt++)
        {
            var (state, failure) = (default(AppendState), default(Exception));
            try
            {
                state = await Table.AppendAsync(stream, after, id, events, cancellationToken);
            }
            catch (Exception e) when (e is UnknownOutcomeException || (mayArrive && e.IsOutage()))
            {
                (failure, mayArrive) = (e, true);
            }

            if (state?.LastVersion is { } stored)
            {
                return stored;
            }

            if (state is not null)
            {
                // Versions only rise, so a delayed attempt cannot succeed once the stream has passed its version.
                var current = state.StreamVersion ?? 0;
                (failure, mayArrive) = (new VersionConflictException(stream, after, current), mayArrive && current <= after);
                after = isExpected ? throw (mayArrive ? Unknown(failure) : failure) : current;
            }

            if (timeout != Timeout.InfiniteTimeSpan && time.GetElapsedTime(began) >= timeout)
            {
                throw mayArrive ? Unknown(failure!) : new NotAppliedException($"Other appends to {stream} kept coming first", failure);
            }

            var pause = topology.Environment.Random.Next(Math.Min(4 * attempt, PauseMillisecondsMax) + 1);
            await Task.Delay(TimeSpan.FromMilliseconds(pause), time, cancellationToken);
        }

        UnknownOutcomeException Unknown(Exception cause) =>
            new($"The events may be stored; repeat the call with the id {id}. {cause.Message}", cause);
    }
}
