namespace Coterie.Host.Network.Tls;

/// <summary>One TLS handshake's hold on the semaphore that limits the CPU used by all handshakes. The permit is held while computing and released while waiting
/// for the other side, so that a slow or stalled client cannot block other handshakes.</summary>
/// <remarks>Not thread-safe: it is used by one handshake, which runs sequentially.</remarks>
internal sealed class HandshakePermit(SemaphoreSlim places)
{
    private bool _isHeld;

    public bool IsOver { get; private set; }

    public async ValueTask TakeAsync(CancellationToken cancellationToken)
    {
        await places.WaitAsync(cancellationToken);
        _isHeld = true;
    }

    public void Yield()
    {
        if (_isHeld)
        {
            _isHeld = false;
            places.Release();
        }
    }

    /// <summary>Marks the handshake as ended, successfully or not. Later traffic on the connection needs no permit.</summary>
    public void End()
    {
        IsOver = true;
        Yield();
    }
}
