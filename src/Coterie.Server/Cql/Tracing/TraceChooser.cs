using Coterie.Protocol;
using Coterie.Server.Cql.Connections;

namespace Coterie.Server.Cql.Tracing;

/// <summary>
/// Has some requests traced that nobody has asked for, as many as <see cref="TraceRate"/> allows, however many there are. Stands before the dispatcher only where somebody listens to traces.
/// </summary>
internal sealed class TraceChooser(IRequestDispatcher dispatcher, TraceLog log, TraceRate rate) : IRequestDispatcher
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
