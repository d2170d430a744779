using Coterie.Model.Time;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Samples requests for tracing at even intervals, regardless of load. It wraps the dispatcher only if there is a trace listener.
/// </summary>
/// <param name="interval">The least time between two samples, in the units of <see cref="TimeProvider.GetTimestamp"/>.</param>
internal sealed class TraceSampler(IRequestDispatcher dispatcher, TraceLog log, long interval) : IRequestDispatcher
{
    private readonly RateLimiter _samples = new();

    public ValueTask AnswerAsync(ClientRequest request)
    {
        if (request.Header.Opcode is Opcode.Query or Opcode.Execute or Opcode.Batch
            && _samples.TryReserve(request.ArrivedAt, interval, delayMax: 0, out _))
        {
            request.BeginTrace(log, isAskedFor: false);
        }

        return dispatcher.AnswerAsync(request);
    }
}
