using System.Threading.Tasks.Sources;
using Coterie.Cluster.Transport;
using Coterie.Server.Cql.Connections;

namespace Coterie.Node.Limit;

/// <summary>One benchmark request. It completes when enough replicas have replied, and returns to the pool when all have.</summary>
internal sealed class LimitRequest(LimitDispatcher owner) : IReplySink, IValueTaskSource
{
    private ManualResetValueTaskSourceCore<bool> _completion;
    private ClientRequest? _request;
    private bool _reads;
    private int _needed;
    private int _references;
    private int _succeeded;

    public ValueTask Start(ClientRequest request, bool reads, int needed, int asked)
    {
        _request = request;
        _reads = reads;
        _needed = needed;
        _succeeded = 0;

        // One reference for each message, one for the caller, and one while sending, since replies may arrive meanwhile.
        _references = 2 + asked;
        var answer = new ValueTask(this, _completion.Version);
        for (var slot = 0; slot < asked; slot++)
        {
            owner.Send(this, reads, slot, request.Body.Span);
        }

        ReleaseReference();
        return answer;
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        if (Decides(status))
        {
            owner.Finish(_request!, _reads, status == ReplyStatus.Ok);
            _completion.SetResult(true);
        }

        ReleaseReference();
    }

    public void GetResult(short token)
    {
        _completion.GetResult(token);
        ReleaseReference();
    }

    public ValueTaskSourceStatus GetStatus(short token) => _completion.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);

    /// <summary>Whether this reply completes the request: the last success needed, or the first failure before that.</summary>
    private bool Decides(ReplyStatus status)
    {
        if (status == ReplyStatus.Ok)
        {
            return Interlocked.Increment(ref _succeeded) == _needed;
        }

        var before = Interlocked.Exchange(ref _succeeded, int.MinValue / 2);
        return before >= 0 && before < _needed;
    }

    private void ReleaseReference()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            _request = null;
            _completion.Reset();
            owner.Return(this);
        }
    }
}
