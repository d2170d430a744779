using System.Threading.Channels;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Host.Telemetry;

/// <summary>A bounded queue of traces between request handling and the exporter. Traces are dropped when it is full.</summary>
internal sealed class TraceQueue(int perSecond) : ITraceListener
{
    private const int WaitingMax = 1_000;

    private readonly Channel<Trace> _traces = Channel.CreateBounded<Trace>(new BoundedChannelOptions(WaitingMax) { SingleReader = true });

    public int PerSecond => perSecond;

    public void Ended(Trace trace) => _traces.Writer.TryWrite(trace);

    /// <summary>Yields traces until <see cref="End"/> has been called and the queue is empty.</summary>
    public IAsyncEnumerable<Trace> All() => _traces.Reader.ReadAllAsync();

    public void End() => _traces.Writer.TryComplete();
}
