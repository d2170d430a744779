using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network;

/// <summary>A connection that holds back its data, and its closing, while the network is disconnected. A local abort takes effect at once.</summary>
internal sealed class FaultyConnection : INetworkConnection
{
    private readonly INetworkConnection _connection;
    private readonly CancellationTokenSource _broken = new();

    public FaultyConnection(Cable faults, INetworkConnection connection)
    {
        _connection = connection;
        Input = new FaultyReader(connection.Input, faults, _broken.Token);
        Output = new FaultyWriter(connection.Output, faults, _broken.Token);
    }

    public IPEndPoint LocalEndPoint => _connection.LocalEndPoint;

    public IPEndPoint RemoteEndPoint => _connection.RemoteEndPoint;

    public bool IsEncrypted => _connection.IsEncrypted;

    public string? Refusal => _connection.Refusal;

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public void Abort()
    {
        _connection.Abort();
        _broken.Cancel();
    }

    public ValueTask DisposeAsync()
    {
        _broken.Cancel();
        return _connection.DisposeAsync();
    }

    /// <returns>A task that completes when the network is connected, or the connection is aborted.</returns>
    private static async ValueTask WaitAsync(Cable faults, CancellationToken broken, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(broken, cancellationToken);
        try
        {
            await faults.WaitUntilConnectedAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The next read or write reports that the connection was aborted.
        }
    }

    private sealed class FaultyReader(PipeReader inner, Cable faults, CancellationToken broken) : PipeReader
    {
        private const int ChunksAheadMax = 4_096;

        private static readonly PipeOptions ReadAhead = new(pauseWriterThreshold: 1 << 20, useSynchronizationContext: false);

        private Task? _readingAhead;

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        // Pooled, because every message of a development cluster passes through here and fault injection must add no allocations.
        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            if (_readingAhead is null && faults.Delay > TimeSpan.Zero)
            {
                var pipe = new Pipe(ReadAhead);
                _readingAhead = DelayAsync(inner, pipe.Writer);
                inner = pipe.Reader;
            }

            var result = await inner.ReadAsync(cancellationToken);
            if (_readingAhead is null && faults.Delay > TimeSpan.Zero && result is { IsCompleted: false, IsCanceled: false })
            {
                // This read began before the delay did.
                await faults.DelayAsync(TimeProvider.System.GetTimestamp(), broken);
            }

            // Data received while disconnected is withheld until the network is reconnected.
            if (faults.IsOut)
            {
                await WaitAsync(faults, broken, cancellationToken);
            }

            return result;
        }

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return !faults.IsOut && faults.Delay == TimeSpan.Zero && inner.TryRead(out result);
        }

        /// <summary>Reads ahead, and passes on each chunk when its own delay is over. So the delay does not limit the bandwidth.</summary>
        private async Task DelayAsync(PipeReader from, PipeWriter to)
        {
            var chunks = Channel.CreateBounded<(byte[] Bytes, long Arrived)>(ChunksAheadMax);
            var reading = ReadAheadAsync(from, chunks.Writer);
            try
            {
                await foreach (var (bytes, arrived) in chunks.Reader.ReadAllAsync(broken))
                {
                    await faults.DelayAsync(arrived, broken);
                    await to.WriteAsync(bytes, broken);
                }

                await to.CompleteAsync();
            }
            catch (Exception exception)
            {
                await to.CompleteAsync(exception as IOException);
            }

            await reading;
        }

        private async Task ReadAheadAsync(PipeReader from, ChannelWriter<(byte[], long)> chunks)
        {
            try
            {
                for (var read = default(ReadResult); !read.IsCompleted && !read.IsCanceled;)
                {
                    read = await from.ReadAsync(broken);
                    var bytes = read.Buffer.ToArray();
                    from.AdvanceTo(read.Buffer.End);

                    // Only bytes are delayed, not the end of a connection.
                    await (bytes.Length > 0 ? chunks.WriteAsync((bytes, TimeProvider.System.GetTimestamp()), broken) : default);
                }

                chunks.Complete();
            }
            catch (Exception exception)
            {
                chunks.Complete(exception);
            }
        }
    }

    private sealed class FaultyWriter(PipeWriter inner, Cable faults, CancellationToken broken) : PipeWriter
    {
        public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

        public override long UnflushedBytes => inner.UnflushedBytes;

        public override void Advance(int bytes) => inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
            faults.IsOut ? FlushLaterAsync(cancellationToken) : inner.FlushAsync(cancellationToken);

        private async ValueTask<FlushResult> FlushLaterAsync(CancellationToken cancellationToken)
        {
            await WaitAsync(faults, broken, cancellationToken);
            return await inner.FlushAsync(cancellationToken);
        }
    }
}
