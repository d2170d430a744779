using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Server.Tests.Fixtures;

/// <summary>An in-process network. Each direction of a connection is a pipe with backpressure.</summary>
internal sealed class MemoryNetwork : INetwork
{
    private readonly ConcurrentDictionary<IPEndPoint, Listener> _listeners = new();
    private readonly ConcurrentDictionary<IPEndPoint, TaskCompletionSource> _held = new();
    private int _nextPort = 50_000;

    /// <summary>Delays all inbound traffic on connections to this listener until <see cref="LetGo(IPEndPoint)"/>.</summary>
    public void Hold(IPEndPoint listener) => _held[listener] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void LetGo(IPEndPoint listener)
    {
        if (_held.TryRemove(listener, out var held))
        {
            held.SetResult();
        }
    }

    /// <summary>Like <see cref="Hold"/>, but also delays replies to the node's own requests until <see cref="LetRepliesGo"/>. They carry the epoch.</summary>
    public void Isolate(IPEndPoint listener)
    {
        Hold(listener);
        Hold(RepliesTo(listener));
    }

    public void LetRepliesGo(IPEndPoint listener) => LetGo(RepliesTo(listener));

    /// <summary>Releases all delayed traffic, because a stopping node waits for its listeners.</summary>
    public void LetGo()
    {
        foreach (var listener in _held.Keys)
        {
            LetGo(listener);
        }
    }

    public ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken)
    {
        if (!_listeners.TryGetValue(remote, out var listener))
        {
            throw new IOException($"{remote} refuses the connection.");
        }

        var from = new IPEndPoint(local.Address, Interlocked.Increment(ref _nextPort));
        var out1 = new Pipe();
        var back = new Pipe();
        listener.Accept(new MemoryConnection(remote, from, new HeldReader(this, remote, out1.Reader), back.Writer, out1, back));
        return new ValueTask<INetworkConnection>(new MemoryConnection(from, remote, remote.Port == TestCluster.PeerPort ? new HeldReader(this, RepliesTo(local), back.Reader) : back.Reader, out1.Writer, out1, back));
    }

    public ValueTask<IAsyncDisposable> ListenAsync(IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken)
    {
        var listener = new Listener(this, local, handler);
        if (!_listeners.TryAdd(local, listener))
        {
            throw new IOException($"{local} is in use.");
        }

        return new ValueTask<IAsyncDisposable>(listener);
    }

    private static IPEndPoint RepliesTo(IPEndPoint node) => new(node.Address, 0);

    private sealed class Listener(MemoryNetwork network, IPEndPoint local, Func<INetworkConnection, Task> handler) : IAsyncDisposable
    {
        private readonly ConcurrentDictionary<MemoryConnection, Task> _open = new();

        public void Accept(MemoryConnection connection) => _open[connection] = Task.Run(() => handler(connection));

        public async ValueTask DisposeAsync()
        {
            network._listeners.TryRemove(local, out _);
            foreach (var connection in _open.Keys)
            {
                connection.Abort();
            }

            await Task.WhenAll(_open.Values);
        }
    }

    private sealed class MemoryConnection(
        IPEndPoint local, IPEndPoint remote, PipeReader input, PipeWriter output, Pipe one, Pipe other) : INetworkConnection
    {
        public IPEndPoint LocalEndPoint { get; } = local;

        public IPEndPoint RemoteEndPoint { get; } = remote;

        public PipeReader Input { get; } = input;

        public PipeWriter Output { get; } = output;

        public void Abort()
        {
            foreach (var pipe in new[] { one, other })
            {
                pipe.Writer.CancelPendingFlush();
                pipe.Writer.Complete(new IOException("The connection was broken."));
            }
        }

        public async ValueTask DisposeAsync()
        {
            await Output.CompleteAsync();
            await Input.CompleteAsync();
        }
    }

    private sealed class HeldReader(MemoryNetwork network, IPEndPoint listener, PipeReader inner) : PipeReader
    {
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            var read = await inner.ReadAsync(cancellationToken);
            while (!read.IsCompleted && network._held.TryGetValue(listener, out var held))
            {
                await held.Task;
            }

            return read;
        }

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return !network._held.ContainsKey(listener) && inner.TryRead(out result);
        }

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
