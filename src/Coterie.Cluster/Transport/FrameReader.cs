using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using Coterie.Model.Pooling;

namespace Coterie.Cluster.Transport;

/// <summary>Receives frames on the thread that read them.</summary>
internal interface IFrameReceiver
{
    /// <param name="body">Valid during the call only.</param>
    void OnFrame(in PeerFrameHeader header, ReadOnlySpan<byte> body);
}

/// <summary>The receiving half of a connection. It passes on each request or reply, also those inside compressed frames.</summary>
[SuppressMessage("Design", "CA1001", Justification = "RunAsync disposes of the inflater when the connection ends.")]
internal sealed class FrameReader : IFrameReceiver
{
    private readonly PipeReader _input;
    private readonly IFrameReceiver _receiver;
    private readonly TransportCounters _counters;
    private readonly FrameSplitter _outer;
    private readonly FrameSplitter _inner;

    // The inflated bytes that the inner splitter has not taken yet.
    private readonly PooledBuffer _inflated = new();
    private readonly FrameInflater _inflater = new();
    private int _frames;
    private volatile bool _isInsideFrame;

    public FrameReader(PipeReader input, IFrameReceiver receiver, TransportCounters counters)
    {
        (_input, _receiver, _counters) = (input, receiver, counters);
        _outer = new FrameSplitter(this);
        _inner = new FrameSplitter(receiver);
    }

    /// <inheritdoc cref="FrameSplitter.LargeBytes"/>
    public long LargeBytes => _outer.LargeBytes + _inner.LargeBytes;

    /// <summary>Whether a frame has arrived in part.</summary>
    public bool IsInsideFrame => _isInsideFrame;

    /// <summary>Runs until the connection ends.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid frame; the connection is unusable.</exception>
    public async Task RunAsync()
    {
        try
        {
            while (true)
            {
                var read = await _input.ReadAsync();
                var buffer = read.Buffer;
                _frames = 0;
                _outer.TakeFrames(ref buffer);
                _isInsideFrame = !buffer.IsEmpty || _outer.IsGathering || _inner.IsGathering || !_inflated.Span.IsEmpty;
                _counters.Received(_frames, read.Buffer.Length - buffer.Length);
                _input.AdvanceTo(buffer.Start, buffer.End);
                if (read.IsCompleted || read.IsCanceled)
                {
                    return;
                }
            }
        }
        finally
        {
            _outer.Release();
            _inner.Release();
            _inflated.Release();
            _inflater.Dispose();
        }
    }

    public void OnFrame(in PeerFrameHeader header, ReadOnlySpan<byte> body)
    {
        if (header.Kind != PeerFrameKind.Compressed)
        {
            _frames++;
            _receiver.OnFrame(header, body);
            return;
        }

        _inflater.Inflate(body, _inflated);
        var rest = new ReadOnlySequence<byte>(_inflated.Memory);
        _frames += _inner.TakeFrames(ref rest);
        var unfinished = rest.ToArray();
        _inflated.Release();
        _inflated.Write(unfinished);
    }
}
