using System.Threading.Tasks.Sources;

namespace Coterie.Clients.Connections;

/// <summary>The request was not written to the connection, so it had no effect.</summary>
internal sealed class NotSentException(string message, Exception? inner = null) : IOException(message, inner);

/// <summary>A connection's requests in flight, by stream id. Thread-safe. Continuations never run on the thread that completes a request.</summary>
/// <remarks>The id of a cancelled or expired request stays in use until its response arrives; otherwise another request would get that response.</remarks>
internal sealed class Streams
{
    /// <summary>As many as a Coterie node accepts on one connection.</summary>
    public const int InFlightMax = 4_096;

    private readonly Lock _lock = new();
    private readonly List<Call?> _calls = [];
    private readonly Stack<short> _freeIds = [];
    private readonly Stack<Call> _idleCalls = [];
    private readonly Call _abandoned;
    private Exception? _failure;
    private int _inFlight;

    public Streams() => _abandoned = new Call(this);

    public int InFlight => Volatile.Read(ref _inFlight);

    /// <summary>The number of ids whose response no caller awaits.</summary>
    public int Abandoned { get; private set; }

    /// <param name="deadline">The timestamp at which <see cref="Expire"/> ends the request with a <see cref="TimeoutException"/>.</param>
    /// <exception cref="NotSentException">The connection is broken, or has no free stream id.</exception>
    public ValueTask<Response> Begin(long deadline, out short id, CancellationToken cancellationToken)
    {
        Call call;
        lock (_lock)
        {
            if (_failure is not null || _inFlight == InFlightMax)
            {
                throw new NotSentException(_failure?.Message ?? $"{InFlightMax} requests are already in flight", _failure);
            }

            if (!_freeIds.TryPop(out id))
            {
                id = (short)_calls.Count;
                _calls.Add(null);
            }

            _calls[id] = call = _idleCalls.TryPop(out var idle) ? idle : new Call(this);
            (call.Id, call.Deadline) = (id, deadline);
            _inFlight++;
        }

        call.Cancellation = cancellationToken.UnsafeRegister(static (call, token) => ((Call)call!).Cancel(token), call);
        return call.Task;
    }

    /// <summary>Hands a response to its request. Returns false if no request has this id.</summary>
    public bool TryComplete(short id, Response response)
    {
        Call? call;
        lock (_lock)
        {
            if ((call = (uint)id < (uint)_calls.Count ? _calls[id] : null) is null)
            {
                return false;
            }

            _calls[id] = null;
            _freeIds.Push(id);
            _inFlight--;
            Abandoned -= call == _abandoned ? 1 : 0;
        }

        if (call == _abandoned)
        {
            response.Dispose();
        }
        else
        {
            call.Source.SetResult(response);
        }

        return true;
    }

    public void Expire(long now)
    {
        lock (_lock)
        {
            for (var id = 0; id < _calls.Count; id++)
            {
                if (_calls[id] is { } call && call.Deadline <= now && call != _abandoned)
                {
                    Abandon(call, new TimeoutException("No response arrived in time"));
                }
            }
        }
    }

    /// <summary>Ends every request with an <see cref="IOException"/>, and refuses later ones.</summary>
    public void Fail(Exception reason)
    {
        lock (_lock)
        {
            _failure ??= reason;
            foreach (var call in _calls.OfType<Call>().Where(call => call != _abandoned).ToList())
            {
                Abandon(call, new IOException(_failure.Message, _failure));
            }
        }
    }

    private void Abandon(Call call, Exception reason)
    {
        _calls[call.Id] = _abandoned;
        Abandoned++;
        call.Source.SetException(reason);
    }

    private sealed class Call(Streams owner) : IValueTaskSource<Response>
    {
        public ManualResetValueTaskSourceCore<Response> Source = new() { RunContinuationsAsynchronously = true };

        public short Id { get; set; }

        public long Deadline { get; set; }

        public CancellationTokenRegistration Cancellation { get; set; }

        public ValueTask<Response> Task => new(this, Source.Version);

        public void Cancel(CancellationToken token)
        {
            lock (owner._lock)
            {
                if (owner._calls[Id] == this)
                {
                    owner.Abandon(this, new OperationCanceledException(token));
                }
            }
        }

        public Response GetResult(short token)
        {
            // This waits for a running Cancel, which must not meet the call's next request.
            Cancellation.Dispose();
            try
            {
                return Source.GetResult(token);
            }
            finally
            {
                lock (owner._lock)
                {
                    Source.Reset();
                    owner._idleCalls.Push(this);
                }
            }
        }

        public ValueTaskSourceStatus GetStatus(short token) => Source.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            Source.OnCompleted(continuation, state, token, flags);
    }
}
