using System.Threading.Tasks.Sources;
using Coterie.Cluster.Transport;
using Coterie.Model.Pooling;

namespace Coterie.Coordinator;

/// <summary>A reusable awaitable for one request and its reply at a time. It allocates no task.</summary>
internal sealed class SingleReply(IMessenger messenger, bool runContinuationsAsynchronously) : IReplySink, IValueTaskSource<ReplyStatus>
{
    private readonly PooledBuffer _body = new();
    private ManualResetValueTaskSourceCore<ReplyStatus> _completion = new() { RunContinuationsAsynchronously = runContinuationsAsynchronously };

    /// <summary>The last reply's body, valid until the next request.</summary>
    public ReadOnlyMemory<byte> Body => _body.Memory;

    /// <summary>Sends a request. The previous one must have completed.</summary>
    public ValueTask<ReplyStatus> AskAsync(NodeId target, Verb verb, ReadOnlySpan<byte> request, TimeSpan timeout)
    {
        _completion.Reset();
        _body.Clear();
        var reply = new ValueTask<ReplyStatus>(this, _completion.Version);
        messenger.Send(target, verb, request, timeout, this, 0);
        return reply;
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        _body.Write(body);
        _completion.SetResult(status);
    }

    public ReplyStatus GetResult(short token) => _completion.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _completion.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);
}
