using Coterie.Model.Threading;

namespace Coterie.Server.Cql.Connections;

/// <summary>Tracks a connection's requests in flight and their stream ids, and decides if more may start. Thread-safe.</summary>
/// <remarks>This provides backpressure: a client that pipelines requests and does not read could otherwise fill memory with responses before the unsent-output
/// limit notices. Requests start only while their expected responses, estimated from recent ones, fit in <see cref="Limits.CqlAnswerBytesAhead"/>. The initial
/// estimate allows a few hundred requests, and a request can always start if none is in flight. Further requests wait in the socket, so the client just sees a
/// slow node.</remarks>
internal sealed class RequestsInFlight
{
    private const int FirstMax = 256;

    /// <summary>Each response moves the size estimate by an eighth of the difference, as in TCP's smoothed round-trip time.</summary>
    private const int Smoothing = 8;

    private readonly TrackedLock _gate = new();
    private readonly StreamSet _streams = new();
    private int _count;

    /// <summary>The requests in flight as the client counts them. It may have an answer before that request has ended.</summary>
    private int _unanswered;
    private long _expected = Limits.CqlAnswerBytesAhead / FirstMax;
    private TaskCompletionSource? _room;
    private TaskCompletionSource? _none;

    public enum BeginResult
    {
        Begun,

        /// <summary>A request on the stream has not been answered.</summary>
        StreamInUse,

        /// <summary><see cref="Limits.CqlRequestsPerConnectionMax"/> requests are already in flight.</summary>
        TooMany,
    }

    /// <summary>Whether another request may start. Only the thread that starts requests can rely on the result.</summary>
    public bool HasRoom
    {
        get
        {
            var count = Volatile.Read(ref _count);
            return count == 0 || (count + 1) * Volatile.Read(ref _expected) <= Limits.CqlAnswerBytesAhead;
        }
    }

    public BeginResult Begin(short stream)
    {
        using (_gate.Enter())
        {
            if (!_streams.TryAdd(stream))
            {
                return BeginResult.StreamInUse;
            }

            if (_unanswered == Limits.CqlRequestsPerConnectionMax)
            {
                _streams.Remove(stream);
                return BeginResult.TooMany;
            }

            _count++;
            _unanswered++;
            return BeginResult.Begun;
        }
    }

    /// <summary>Undoes <c>Begin</c> for a request that will not run.</summary>
    public void Withdraw(short stream)
    {
        FreeStream(stream);
        Leave();
    }

    /// <summary>Frees a stream id. Call this before sending the response, since the client may then reuse the id.</summary>
    public void FreeStream(short stream)
    {
        using (_gate.Enter())
        {
            _streams.Remove(stream);
            _unanswered--;
        }
    }

    /// <summary>Ends a request whose response has been queued, and updates the response size estimate.</summary>
    public void End(int answerBytes)
    {
        // Other threads may see the old or the new value; both are only estimates.
        var expected = Volatile.Read(ref _expected);
        Volatile.Write(ref _expected, expected + ((answerBytes - expected) / Smoothing));
        Leave();
    }

    /// <summary>Completes when another request may start.</summary>
    public ValueTask WaitForRoomAsync()
    {
        if (HasRoom)
        {
            return ValueTask.CompletedTask;
        }

        using (_gate.Enter())
        {
            if (HasRoom)
            {
                return ValueTask.CompletedTask;
            }

            _room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return new ValueTask(_room.Task);
        }
    }

    /// <summary>Completes when no request is in flight.</summary>
    public Task WaitForNoneAsync()
    {
        using (_gate.Enter())
        {
            if (_count == 0)
            {
                return Task.CompletedTask;
            }

            _none = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _none.Task;
        }
    }

    private void Leave()
    {
        TaskCompletionSource? room = null;
        TaskCompletionSource? none = null;
        using (_gate.Enter())
        {
            _count--;
            if (_room is not null && HasRoom)
            {
                (room, _room) = (_room, null);
            }

            none = _count == 0 ? _none : null;
        }

        room?.SetResult();
        none?.TrySetResult();
    }
}
