using Coterie.Cluster.Transport;

namespace Coterie.Coordinator;

/// <summary>A reply sink for fire-and-forget messages.</summary>
internal sealed class NoReply : IReplySink
{
    public static NoReply Instance { get; } = new();

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        // The reply is ignored.
    }
}
