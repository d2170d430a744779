using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Events;

/// <summary>How an append came to be stored.</summary>
internal enum StoredBy
{
    ThisAttempt,

    /// <summary>An attempt of this call whose answer was lost, judging by the stored time.</summary>
    LostAttempt,
    EarlierCall,
}

/// <summary>Queues and sends the writes to streams, settles their outcomes, and repeats them after conflicts.</summary>
internal sealed class StreamAppender(CoterieClient db, EventTable table, string tableName)
{
    private const int PauseMillisecondsMax = 100;

    /// <summary>How long trace contexts are left out after the table was found to have no column for them.</summary>
    private static readonly TimeSpan UntracedSpan = TimeSpan.FromMinutes(1);

    private readonly ClientEnvironment _environment = db.Runner.Topology.Environment;
    private readonly TimeSpan _timeout = table.Quorum.Timeout ?? db.Runner.Topology.Options.Timeout;
    private long _untracedSince;
    private volatile bool _lackedColumn;

    public static UnknownOutcomeException Unknown(Guid id, Exception cause) =>
        new($"The events may be stored; repeat the call with the id {id}. {cause.Message}", cause);

    public Append Prepare(string stream, Guid? id, IReadOnlyList<string> data) =>
        new(stream, id ?? _environment.NewId(), EventTable.Now(_environment.Time), data);

    public void NoteTableUpgraded() => _lackedColumn = false;

    /// <summary>Stores an append in its turn.</summary>
    /// <param name="expected">Null to append after any version.</param>
    public Task<(long Version, StoredBy By)> AppendAsync(
        Append append, long? expected, EventMetadata? metadata, CancellationToken cancellationToken) => InTurnAsync(
        append.Stream,
        repeats: expected is null,
        async turn =>
        {
            var after = expected ?? turn.Version ?? await table.VersionAsync(append.Stream, table.Quorum, cancellationToken);
            return await SendAsync(turn, append, after, metadata, cancellationToken);
        },
        cancellationToken);

    /// <summary>Runs a write after this client's earlier writes to the stream.</summary>
    /// <param name="repeats">Whether to run it again after a conflict, until the timeout.</param>
    public async Task<TResult> InTurnAsync<TResult>(
        string stream, bool repeats, Func<StreamTurn, Task<TResult>> write, CancellationToken cancellationToken)
    {
        using var turn = await StreamTurn.TakeAsync(db, tableName, stream, _timeout, cancellationToken);
        for (var (began, attempt) = (_environment.Time.GetTimestamp(), 0); ; attempt++)
        {
            try
            {
                return await write(turn);
            }
            catch (VersionConflictException conflict) when (repeats && conflict.IsFromStore)
            {
                if (!await TryPauseAsync(began, attempt, cancellationToken))
                {
                    throw new NotAppliedException($"Other appends to {stream} kept coming first", conflict);
                }
            }
        }
    }

    /// <summary>Stores an append after a version, with the metadata and the current trace context.</summary>
    /// <exception cref="VersionConflictException">The stream has another version, and no attempt can succeed any more.</exception>
    /// <exception cref="InvalidOperationException">There is metadata, but the table has no column for it.</exception>
    public async Task<(long Version, StoredBy By)> SendAsync(
        StreamTurn turn, Append append, long after, EventMetadata? metadata, CancellationToken cancellationToken)
    {
        metadata ??= EventMetadata.Empty;
        var isUntraced = metadata == EventMetadata.Empty && _lackedColumn
            && _environment.Time.GetElapsedTime(Volatile.Read(ref _untracedSince)) < UntracedSpan;
        try
        {
            var json = isUntraced ? null : metadata.WithCurrentTrace().ToJson();
            return await SettleAsync(turn, append with { Metadata = json }, after, cancellationToken);
        }
        catch (InvalidRequestException e) when (EventTable.LacksMetadata(e))
        {
            if (metadata != EventMetadata.Empty)
            {
                throw new InvalidOperationException($"The table {tableName} has no column for metadata. Call UpgradeTableAsync once", e);
            }
        }

        Volatile.Write(ref _untracedSince, _environment.Time.GetTimestamp());
        _lackedColumn = true;
        return await SettleAsync(turn, append, after, cancellationToken);
    }

    /// <summary>Repeats the append until its id is stored, or it is certain that no attempt can store it.</summary>
    private async Task<(long Version, StoredBy By)> SettleAsync(
        StreamTurn turn, Append append, long after, CancellationToken cancellationToken)
    {
        for (var (began, attempt) = (_environment.Time.GetTimestamp(), 0); ; attempt++)
        {
            // Only an unknown outcome leads to a second attempt.
            var mayArrive = attempt > 0;
            AppendRefusal? refusal;
            try
            {
                refusal = await table.TryAppendAsync(append, after, cancellationToken);
            }
            catch (CoterieException e) when (e is UnknownOutcomeException || mayArrive)
            {
                if (e.IsOutage() && await TryPauseAsync(began, attempt, cancellationToken))
                {
                    continue;
                }

                throw Unknown(append.Id, e);
            }

            var current = refusal is null ? after + append.Data.Count : refusal.StreamVersion ?? 0;
            turn.Version = current;
            return refusal switch
            {
                null => (current, StoredBy.ThisAttempt),
                { StreamVersion: EventTable.Erased } => throw new StreamErasedException(append.Stream),
                { LastVersion: { } last } => (last, mayArrive && refusal.Time == append.Time ? StoredBy.LostAttempt : StoredBy.EarlierCall),

                // Versions only rise, so a delayed attempt cannot succeed once the stream has passed its version.
                _ when mayArrive && current <= after => throw Unknown(append.Id, Conflict(current)),
                _ => throw Conflict(current),
            };
        }

        VersionConflictException Conflict(long current) => new(append.Stream, after, current) { IsFromStore = true };
    }

    /// <returns>False if the timeout has passed.</returns>
    private async Task<bool> TryPauseAsync(long began, int attempt, CancellationToken cancellationToken)
    {
        if (_timeout != Timeout.InfiniteTimeSpan && _environment.Time.GetElapsedTime(began) >= _timeout)
        {
            return false;
        }

        var pause = _environment.Random.Next(Math.Min(4 * attempt, PauseMillisecondsMax) + 1);
        await Task.Delay(TimeSpan.FromMilliseconds(pause), _environment.Time, cancellationToken);
        return true;
    }
}
