using Coterie.Cluster.Transport;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Coordinator;

/// <summary>A reusable awaitable for one request and its reply at a time. It allocates no task.</summary>
internal sealed class SingleReply(IMessenger messenger) : IReplySink
{
    private readonly PooledBuffer _body = new();
    private readonly Completion<ReplyStatus> _completion = new();

    /// <summary>The last reply's body, valid until the next request.</summary>
    public ReadOnlyMemory<byte> Body => _body.Memory;

    /// <summary>Sends a request. The previous one must have completed.</summary>
    public ValueTask<ReplyStatus> AskAsync(NodeId target, Verb verb, ReadOnlySpan<byte> request, TimeSpan timeout)
    {
        _body.Clear();
        var reply = _completion.Next();
        messenger.Send(target, verb, request, timeout, this, 0);
        return reply;
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        _body.Write(body);
        _completion.SetResult(status);
    }
}
