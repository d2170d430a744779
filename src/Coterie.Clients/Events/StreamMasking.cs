namespace Coterie.Clients.Events;

/// <summary>One call that masks a stream's events. It works in steps, each of which rewrites some events and appends a marker.</summary>
internal sealed class StreamMasking<T>(EventStore<T> store, string stream, Func<StoredEvent<T>, StoredEvent<T>?> mask)
{
    /// <summary>The characters that one step rewrites, unless a single event has more.</summary>
    private const int StepLength = 1024 * 1024;

    private readonly EventTable _table = store.Table;

    /// <summary>The last version that has been examined, and masked if necessary.</summary>
    private long _done;

    /// <returns>The stream's version afterwards.</returns>
    public async Task<long> RunAsync(CancellationToken cancellationToken)
    {
        var last = await _table.VersionAsync(stream, _table.Serial, cancellationToken);
        var version = last;
        while (_done < last)
        {
            version = await store.Appender.InTurnAsync(
                stream, repeats: true, turn => StepAsync(turn, cancellationToken), cancellationToken);
        }

        return version;
    }

    private async Task<long> StepAsync(StreamTurn turn, CancellationToken cancellationToken)
    {
        var version = await _table.VersionAsync(stream, _table.Quorum, cancellationToken);
        var slice = new StreamSlice(stream, _done + 1, EventStore<T>.EventsMax) { KnownVersion = _done + 1 };
        var (changed, examined, length) = (new List<(EventRow Old, EventRow New)>(), _done, 0L);
        await foreach (var row in _table.ReadAsync(slice, _table.Quorum, cancellationToken))
        {
            if (row.IsEvent() && store.Codec.Mask(row, mask) is var masked && masked != row)
            {
                length += masked.Data!.Length + (masked.EventMetadata?.Length ?? 0);
                if (length > StepLength && changed.Count > 0)
                {
                    break;
                }

                changed.Add((row, masked));
            }

            examined = row.Version!.Value;
        }

        if (changed.Count > 0)
        {
            var append = store.Appender.Prepare(stream, id: null, [EventRow.Masked(changed.Select(static one => one.New))]) with
            {
                Changes =
                [
                    _table.DeleteSnapshots(stream),
                    .. changed.Select(one => _table.Insert(one.New, clearsMetadata: one.Old.EventMetadata is not null)),
                ],
            };
            (version, _) = await store.Appender.SendAsync(turn, append, version, metadata: null, cancellationToken);
        }

        _done = examined;
        return version;
    }
}
