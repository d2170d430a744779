using System.Collections.Concurrent;
using Coterie.Model;
using Coterie.Model.Threading;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Requests that move megabytes take turns, in the order in which they came. Side by side twenty of them would be so slow that all time out; one that waits is not late, since its time begins with its turn. How much
/// a read brings is known from the last answer to the same statement.
/// </summary>
/// <remarks>Invariant: of what is under way no more than the limit, or a single request.</remarks>
internal sealed class LargeRequests(long bytesAtOnceMax)
{
    /// <summary>What is smaller never waits.</summary>
    private const int BytesMin = 1024 * 1024;

    /// <summary>Statements whose answers are large; of more nothing is known.</summary>
    private const int StatementsMax = 1_000;

    private readonly TrackedLock _gate = new();
    private readonly Queue<(long Bytes, TaskCompletionSource Turn)> _waiting = [];
    private readonly ConcurrentDictionary<PreparedId, int> _answers = [];
    private long _bytes;

    public LargeRequests()
        : this(Limits.CqlLargeBytesAtOnceMax)
    {
    }

    /// <returns>The turn, to be disposed when the request has been answered.</returns>
    public ValueTask<Turn> TakeAsync(long bytes)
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
                return new ValueTask<Turn>(new Turn(this, bytes));
            }

            turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue((bytes, turn));
        }

        return AfterAsync(turn.Task, bytes);
    }

    /// <summary>The turn of a read for what it brings. One that is large itself has a turn already, and would wait for itself.</summary>
    public ValueTask<Turn> TakeForAnswerAsync(ClientRequest request, in StatementContext statement) => request.Body.Length >= BytesMin ? default : TakeAsync(ExpectedOf(statement));

    /// <summary>How many bytes the statement brings, if they are many; 0: few, or it is not known yet.</summary>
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

    private async ValueTask<Turn> AfterAsync(Task turn, long bytes)
    {
        await turn;
        return new Turn(this, bytes);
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

    /// <summary>The default one is that of a request that is not large.</summary>
    public readonly struct Turn(LargeRequests owner, long bytes) : IDisposable
    {
        public bool IsNone => owner is null;

        public void Dispose() => owner?.End(bytes);
    }
}
