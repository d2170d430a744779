using System.Collections.Concurrent;
using Coterie.Model.Threading;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>Limits how many multi-megabyte requests run at once, since twenty in parallel would all time out. They are admitted in FIFO order, and a request's
/// timeout starts only when it is admitted. A read's size is estimated from the last response to the same statement.</summary>
/// <remarks>Invariant: the admitted requests total at most the byte limit, unless only one request is admitted.</remarks>
internal sealed class LargeRequests(long bytesAtOnceMax)
{
    /// <summary>Smaller requests never wait.</summary>
    private const int BytesMin = 1024 * 1024;

    /// <summary>The most statements whose large response size is remembered.</summary>
    private const int StatementsMax = 1_000;

    private readonly TrackedLock _gate = new();
    private readonly Queue<(long Bytes, TaskCompletionSource Turn)> _waiting = [];
    private readonly ConcurrentDictionary<PreparedId, int> _answers = [];
    private long _bytes;

    public LargeRequests()
        : this(Limits.CqlLargeBytesAtOnceMax)
    {
    }

    /// <returns>A permit, to be disposed when the request has been answered.</returns>
    public ValueTask<Permit> TakeAsync(long bytes)
    {
        if (bytes < BytesMin)
        {
            return default;
        }

        TaskCompletionSource turn;
        using (_gate.Enter())
        {
            if (_waiting.Count == 0 && HasRoom(bytes))
            {
                _bytes += bytes;
                return new ValueTask<Permit>(new Permit(this, bytes));
            }

            turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue((bytes, turn));
        }

        return AfterAsync(turn.Task, bytes);
    }

    /// <summary>Takes a permit for a read's expected response, unless the request is large itself and would wait for its own permit.</summary>
    public ValueTask<Permit> TakeForAnswerAsync(ClientRequest request, in StatementContext statement) =>
        request.Body.Length >= Limits.WriterLargeWriteBytes ? default : TakeAsync(ExpectedOf(statement));

    /// <summary>The statement's expected response size in bytes. 0 if it is small or not yet known.</summary>
    public int ExpectedOf(in StatementContext statement) => !_answers.IsEmpty && _answers.TryGetValue(statement.Id, out var bytes) ? bytes : 0;

    public void Answered(in StatementContext statement, int bytes)
    {
        if (bytes >= BytesMin)
        {
            if (_answers.Count < StatementsMax)
            {
                _answers[statement.Id] = bytes;
            }
        }
        else if (!_answers.IsEmpty)
        {
            _answers.TryRemove(statement.Id, out _);
        }
    }

    private async ValueTask<Permit> AfterAsync(Task turn, long bytes)
    {
        await turn;
        return new Permit(this, bytes);
    }

    private bool HasRoom(long bytes) => _bytes == 0 || _bytes + bytes <= bytesAtOnceMax;

    private void End(long bytes)
    {
        using (_gate.Enter())
        {
            _bytes -= bytes;
            while (_waiting.TryPeek(out var next) && HasRoom(next.Bytes))
            {
                _waiting.Dequeue();
                _bytes += next.Bytes;
                next.Turn.SetResult();
            }
        }
    }

    /// <summary>A permit for a large request. The default value stands for a small request, which needs none.</summary>
    public readonly struct Permit(LargeRequests owner, long bytes) : IDisposable
    {
        public bool IsNone => owner is null;

        public void Dispose() => owner?.End(bytes);
    }
}
