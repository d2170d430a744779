using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Host.Network;

/// <summary>
/// A fault-injecting network that can be disconnected. As in a partition, nothing is sent or received and no error is raised. Data in
/// flight arrives after reconnecting, as TCP would retransmit it. Thread-safe.
/// </summary>
/// <param name="listening">The listening address whose connections are affected. All outgoing connections are affected too.</param>
public class Cable(INetwork network, IPEndPoint listening) : INetwork
{
    private readonly TrackedLock _gate = new();
    private TaskCompletionSource? _out;
    private TaskCompletionSource _delayChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _delayTicks;

    public bool IsOut => Volatile.Read(ref _out) is not null;

    /// <summary>How long each received chunk is delayed. Changing the value releases the chunks that are waiting.</summary>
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

    /// <summary>Disconnects or reconnects the network. Does nothing if it is already in that state.</summary>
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
        await WaitUntilConnectedAsync(cancellationToken);
        return new FaultyConnection(this, await network.ConnectAsync(local, remote, cancellationToken));
    }

    public ValueTask<IAsyncDisposable> ListenAsync(IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken) =>
        network.ListenAsync(local, local.Equals(listening) ? connection => handler(new FaultyConnection(this, connection)) : handler, cancellationToken);

    /// <summary>Completes when the delay has elapsed since a chunk arrived, when it is changed, or on cancellation.</summary>
    /// <param name="arrived">A timestamp of the system's clock.</param>
    internal async ValueTask DelayAsync(long arrived, CancellationToken cancellationToken)
    {
        var changed = Volatile.Read(ref _delayChanged).Task;
        if (Delay - TimeProvider.System.GetElapsedTime(arrived) is { Ticks: > 0 } left)
        {
            await changed.WaitAsync(left, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Completes when the network is connected.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    internal async ValueTask WaitUntilConnectedAsync(CancellationToken cancellationToken)
    {
        while (Volatile.Read(ref _out) is { } isOut)
        {
            await isOut.Task.WaitAsync(cancellationToken);
        }
    }
}
