using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.Execution;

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
            request.BeginTrace(log, isAskedFor: false);
        }

        return dispatcher.AnswerAsync(request);
    }
}
