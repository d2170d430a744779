using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients.Connections;
using Coterie.Clients.Feeds;

namespace Coterie.Clients.Events;

/// <summary>
/// Streams of events with consecutive versions, for event sourcing. It is thread-safe, needs Coterie, and works in both kinds of keyspace.
/// </summary>
/// <typeparam name="T">The base type of the events. Name its derived types with <c>JsonDerivedType</c> attributes.</typeparam>
/// <param name="db">The client. The table is in its default keyspace.</param>
/// <param name="json">Converts the events, such as a property of a <c>JsonSerializerContext</c>.</param>
/// <param name="table">The table's name. Stores with the same table share their streams, so give each kind of event its own.</param>
/// <param name="options">The timeout of all requests, and the level of reads. By default they use QUORUM, and see every append.</param>
public sealed class EventStore<T>(CoterieClient db, JsonTypeInfo<T> json, string table, RequestOptions? options = null)
    : IEventStore<T>
{
    /// <summary>The most events of one append.</summary>
    public const int EventsMax = 1_000;

    /// <summary>
    /// The largest number of characters in a stream's name. The limit leaves room for the name in the keys of subscriptions' tables.
    /// </summary>
    public const int NameLengthMax = 1_024;

    /// <summary>The page size for reading an append's events back. Most appends have few, and their number is not stored.</summary>
    private const int RepeatedPageSize = 16;

    private readonly RequestOptions _reads =
        new() { Consistency = options?.Consistency ?? Consistency.Quorum, Timeout = options?.Timeout, PageSize = options?.PageSize };

    /// <summary>
    /// The number of shards of the feed, if the table is created here. It limits the instances that share a subscription.
    /// </summary>
    public int Shards { get; init; } = 4;

    /// <summary>Maps each name that a type of event once had to the name in its <c>JsonDerivedType</c> attribute today.</summary>
    public IReadOnlyDictionary<string, string>? FormerNames { get; init; }

    /// <summary>Called for each event that is read, after <see cref="FormerNames"/> are replaced. Stored JSON stays as it is.</summary>
    public EventUpgrade? Upgrade { get; init; }

    internal EventTable Table => field ??= new EventTable(db, new CqlName(table), _reads);

    internal EventCodec<T> Codec => field ??= new EventCodec<T>(json, FormerNames, Upgrade);

    internal StreamAppender Appender => field ??= new StreamAppender(db, Table, table);

    internal FeedReader<EventRow> Feed => new(db, table);

    private StateLoader<T> Loader => field ??= new StateLoader<T>(Table, Codec, db.Runner.Topology.Log);

    /// <summary>Creates the table with its feed, unless it exists.</summary>
    public Task CreateTableAsync(CancellationToken cancellationToken = default) =>
        db.ExecuteAsync(Table.Definition(Shards), cancellationToken);

    /// <summary>Adds the column for metadata to a table of version 0.12.0, unless it has it. Earlier clients keep working.</summary>
    public async Task UpgradeTableAsync(CancellationToken cancellationToken = default)
    {
        await db.ExecuteAsync(Table.Upgrade, cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        Appender.NoteTableUpgraded();
    }

    /// <inheritdoc/>
    public async Task<long> AppendAsync(
        string stream, IEnumerable<T> events, long? expectedVersion = null, Guid? id = null, CancellationToken cancellationToken = default)
    {
        Validate(stream, id, expectedVersion);
        var (append, _) = Prepare(stream, id, events, countMin: 1);
        await Scheduling.LeaveContext();
        return (await Appender.AppendAsync(append, expectedVersion, metadata: null, cancellationToken)).Version;
    }

    /// <inheritdoc/>
    public async Task<AppendResult<T>> WriteAsync(
        string stream, IEnumerable<T> events, long? expectedVersion = null, Guid? id = null, EventMetadata? metadata = null,
        CancellationToken cancellationToken = default)
    {
        Validate(stream, id, expectedVersion);
        var (append, sent) = Prepare(stream, id, events, countMin: 1);
        await Scheduling.LeaveContext();
        var stored = await Appender.AppendAsync(append, expectedVersion, metadata, cancellationToken);
        return await ResultAsync(append, sent, stored, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<AppendResult<T>> ExecuteAsync<TState>(
        string stream, Aggregate<TState, T> aggregate, Func<TState, IEnumerable<T>> decide, Guid? id = null, EventMetadata? metadata = null,
        CancellationToken cancellationToken = default)
    {
        Validate(stream, id);
        await Scheduling.LeaveContext();
        return await Appender.InTurnAsync(stream, repeats: true, AttemptAsync, cancellationToken);

        async Task<AppendResult<T>> AttemptAsync(StreamTurn turn)
        {
            // The id is looked up after the load, so that no decision sees the command's own events.
            var (state, version) = await Loader.LoadAsync(stream, aggregate, cancellationToken);
            if (id is not null && await Table.FindAsync(stream, id.Value, Table.Quorum, cancellationToken) is { } first)
            {
                return await ReadResultAsync(stream, id.Value, first, cancellationToken);
            }

            var (append, sent) = Prepare(stream, id, decide(state), countMin: 0);
            if (id is null && sent.Length == 0)
            {
                return new AppendResult<T>(version, [], IsRepeat: false);
            }

            var stored = await Appender.SendAsync(turn, append, version, metadata, cancellationToken);
            return await ResultAsync(append, sent, stored, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task<AppendResult<T>?> FindAsync(string stream, Guid id, CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        if (await Table.FindAsync(stream, id, Table.Serial, cancellationToken) is { } version)
        {
            return await ReadResultAsync(stream, id, version, cancellationToken);
        }

        // This throws if the id is missing because the stream was erased.
        await Table.VersionAsync(stream, Table.Quorum, cancellationToken);
        return null;
    }

    /// <inheritdoc/>
    public Task<long> VersionAsync(string stream, CancellationToken cancellationToken = default) =>
        Table.VersionAsync(stream, _reads, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredEvent<T>> ReadAsync(string stream, long from = 1, CancellationToken cancellationToken = default) =>
        ReadAsync(stream, from, int.MaxValue, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredEvent<T>> ReadAsync(
        string stream, [Optional, DefaultParameterValue(1L)] long from, int count, CancellationToken cancellationToken = default) =>
        EventsAsync(new StreamSlice(stream, Math.Max(from, 1), count), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredEvent<T>> ReadBackwardsAsync(
        string stream, long from = long.MaxValue, CancellationToken cancellationToken = default) =>
        ReadBackwardsAsync(stream, from, int.MaxValue, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredEvent<T>> ReadBackwardsAsync(
        string stream, [Optional, DefaultParameterValue(long.MaxValue)] long from, int count,
        CancellationToken cancellationToken = default) =>
        EventsAsync(new StreamSlice(stream, from, count, IsBackwards: true), cancellationToken);

    /// <inheritdoc/>
    public async Task<(TState State, long Version)> FoldAsync<TState>(
        string stream, TState state, Func<TState, T, TState> apply, long after = 0, CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        var version = after;
        await foreach (var row in Table.ReadAsync(new StreamSlice(stream, Math.Max(after + 1, 1)), _reads, cancellationToken))
        {
            if (row.ToMarker()?.MaskedVersions.Any(masked => masked <= after) == true)
            {
                throw new InvalidOperationException($"The state has events of {stream} that were masked since. Fold it from the start");
            }

            (state, version) = (row.IsEvent() ? apply(state, Codec.Map(row).Data) : state, row.Version!.Value);
        }

        return (state, version);
    }

    /// <inheritdoc/>
    public async Task<(TState State, long Version)> LoadAsync<TState>(
        string stream, Aggregate<TState, T> aggregate, CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        return await Loader.LoadAsync(stream, aggregate, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task DiscardSnapshotsAsync(string stream, CancellationToken cancellationToken = default)
    {
        Validate(stream);
        await Scheduling.LeaveContext();
        var append = Appender.Prepare(stream, id: null, []) with { Changes = [Table.DeleteSnapshots(stream)] };
        await Appender.AppendAsync(append, expected: null, metadata: null, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<long> MaskAsync(
        string stream, Func<StoredEvent<T>, StoredEvent<T>?> mask, CancellationToken cancellationToken = default)
    {
        Validate(stream);
        await Scheduling.LeaveContext();
        return await new StreamMasking<T>(this, stream, mask).RunAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<long> EraseAsync(string stream, CancellationToken cancellationToken = default)
    {
        Validate(stream);
        await Scheduling.LeaveContext();
        try
        {
            var append = Appender.Prepare(stream, id: null, [EventRow.Erased]);
            return (await Appender.AppendAsync(append, expected: null, metadata: null, cancellationToken)).Version;
        }
        catch (StreamErasedException)
        {
            // An earlier call or attempt has erased it. Its marker is the last row.
        }

        try
        {
            var rows = Table.ReadAsync(new StreamSlice(stream, long.MaxValue, 1, IsBackwards: true), Table.Serial, cancellationToken);
            return (await rows.FirstAsync(cancellationToken)).Version!.Value;
        }
        catch (NotAppliedException e)
        {
            throw new UnknownOutcomeException($"The stream {stream} is erased, but its marker could not be read. {e.Message}", e);
        }
    }

    private static void Validate(string stream, Guid? id = null, long? expectedVersion = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(stream);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(stream.Length, NameLengthMax, nameof(stream));
        ArgumentOutOfRangeException.ThrowIfNegative(expectedVersion ?? 0, nameof(expectedVersion));
        if (id == Guid.Empty)
        {
            throw new ArgumentException("The id is Guid.Empty, so it was probably never set. Give a unique id, or null", nameof(id));
        }
    }

    private (Append Append, T[] Events) Prepare(string stream, Guid? id, IEnumerable<T> events, int countMin)
    {
        var all = events.Take(EventsMax + 1).Select(one => (Event: one, Text: Codec.Serialize(one))).ToList();
        return all.Count >= countMin && all.Count <= EventsMax
            ? (Appender.Prepare(stream, id, all.ConvertAll(static one => one.Text)), [.. all.Select(static one => one.Event)])
            : throw new ArgumentException($"An append must have from 1 to {EventsMax} events", nameof(events));
    }

    private async Task<AppendResult<T>> ResultAsync(
        Append append, T[] sent, (long Version, StoredBy By) stored, CancellationToken cancellationToken)
    {
        if (stored.By == StoredBy.ThisAttempt)
        {
            return new AppendResult<T>(stored.Version, sent, IsRepeat: false);
        }

        var first = await ReadResultAsync(append.Stream, append.Id, stored.Version, cancellationToken);
        return first with { IsRepeat = stored.By == StoredBy.EarlierCall };
    }

    /// <summary>Reads the events of a stored append, which may differ from those of a later call with its id.</summary>
    private async Task<AppendResult<T>> ReadResultAsync(string stream, Guid id, long version, CancellationToken cancellationToken)
    {
        var level = new RequestOptions { Consistency = Consistency.Serial, Timeout = _reads.Timeout, PageSize = RepeatedPageSize };
        try
        {
            var rows = Table.ReadAsync(new StreamSlice(stream, version, EventsMax, IsBackwards: true), level, cancellationToken);
            var events = rows.TakeWhile(row => row.AppendId == id).Select(row => Codec.Map(row).Data).Reverse();
            return new AppendResult<T>(version, await events.ToListAsync(cancellationToken), IsRepeat: true);
        }
        catch (NotAppliedException e)
        {
            // The append is stored, so the caller must not conclude that nothing was applied.
            throw StreamAppender.Unknown(id, e);
        }
    }

    /// <summary>Returns a slice's events. Markers do not count, so it reads on for each that it has left out.</summary>
    private async IAsyncEnumerable<StoredEvent<T>> EventsAsync(
        StreamSlice slice, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(slice.Count, "count");
        while (!slice.IsEmpty)
        {
            var markers = 0;
            await foreach (var row in Table.ReadAsync(slice, _reads, cancellationToken).ConfigureAwait(Scheduling.IsOwn))
            {
                slice = slice.After(row);
                if (row.IsEvent())
                {
                    yield return Codec.Map(row);
                }
                else
                {
                    markers++;
                }
            }

            slice = slice with { Count = slice.Count == 0 ? markers : 0 };
        }
    }
}
