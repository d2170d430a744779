using System.Threading.Channels;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Host.Telemetry;

/// <summary>Traces between who answers requests and who sends what is known of them. What comes faster than it can be sent is dropped.</summary>
internal sealed class TraceQueue(int perSecond) : ITraceListener
{
    private const int WaitingMax = 1_000;

    private readonly Channel<Trace> _traces = Channel.CreateBounded<Trace>(new BoundedChannelOptions(WaitingMax) { SingleReader = true });

    public int PerSecond => perSecond;

    public void Ended(Trace trace) => _traces.Writer.TryWrite(trace);

    /// <summary>Until <see cref="End"/>, and then those that are left.</summary>
    public IAsyncEnumerable<Trace> All() => _traces.Reader.ReadAllAsync();

    public void End() => _traces.Writer.TryComplete();
}
