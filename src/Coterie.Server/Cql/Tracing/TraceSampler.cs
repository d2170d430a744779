using Coterie.Protocol;
using Coterie.Server.Cql.Connections;

namespace Coterie.Server.Cql.Tracing;

/// <summary>
/// Samples requests for tracing at the rate that <see cref="TraceRate"/> allows, regardless of load. It wraps the dispatcher only if there
/// is a trace listener.
/// </summary>
internal sealed class TraceSampler(IRequestDispatcher dispatcher, TraceLog log, TraceRate rate) : IRequestDispatcher
{
    public ValueTask AnswerAsync(ClientRequest request)
    {
        if (request.Header.Opcode is Opcode.Query or Opcode.Execute or Opcode.Batch && rate.Take(request.ArrivedAt))
        {
            request.Trace = log.Begin(request, isAskedFor: false);
        }

        return dispatcher.AnswerAsync(request);
    }
}
