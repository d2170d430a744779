using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Host.Network;

/// <summary>
/// The network with a cable that can be pulled out: nothing that this node sends leaves it, nothing arrives, and nobody is told, as with a partition. What was on its way arrives
/// when the cable is back in, as TCP would send it again. Safe from any thread.
/// </summary>
/// <param name="network">What carries the bytes.</param>
/// <param name="listening">The address whose connections go through the cable, as do all that this node makes.</param>
public class Cable(INetwork network, IPEndPoint listening) : INetwork
{
    private readonly TrackedLock _gate = new();
    private TaskCompletionSource? _out;
    private TaskCompletionSource _delayChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _delayTicks;

    public bool IsOut => Volatile.Read(ref _out) is not null;

    /// <summary>How long each piece that arrives is held back. Another value lets go of what is held.</summary>
    internal TimeSpan Delay
    {
        get => new(Volatile.Read(ref _delayTicks));
        set
        {
            if (Interlocked.Exchange(ref _delayTicks, value.Ticks) != value.Ticks)
            {
                Interlocked.Exchange(ref _delayChanged, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }
        }
    }

    /// <summary>Nothing if it is so already.</summary>
    public void Set(bool isOut)
    {
        TaskCompletionSource? before;
        using (_gate.Enter())
        {
            before = _out;
            Volatile.Write(ref _out, !isOut ? null : before ?? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        if (!isOut)
        {
            before?.SetResult();
        }
    }

    public async ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken)
    {
        await InAsync(cancellationToken);
        return new CabledConnection(this, await network.ConnectAsync(local, remote, cancellationToken));
    }

    public ValueTask<IAsyncDisposable> ListenAsync(IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken) =>
        network.ListenAsync(local, local.Equals(listening) ? connection => handler(new CabledConnection(this, connection)) : handler, cancellationToken);

    /// <summary>Completes when the delay is over or has been changed, or it is not waited for any longer.</summary>
    internal async ValueTask DelayAsync(CancellationToken cancellationToken) =>
        await Volatile.Read(ref _delayChanged).Task.WaitAsync(Delay, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Completes when the cable is in.</summary>
    /// <exception cref="OperationCanceledException">It was not waited for any longer.</exception>
    internal async ValueTask InAsync(CancellationToken cancellationToken)
    {
        while (Volatile.Read(ref _out) is { } isOut)
        {
            await isOut.Task.WaitAsync(cancellationToken);
        }
    }
}
