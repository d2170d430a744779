using System.Diagnostics;
using System.Globalization;
using Coterie.Host.Admin;
using Coterie.Node;
using Trace = Coterie.Server.Cql.Tracing.Trace;

namespace Coterie.Host.Telemetry;

/// <summary>
/// Converts the traces behind <c>system_traces</c> to spans, using OpenTelemetry's database conventions: one span for the request, one for
/// each replica reply, and events for the coordinator's own steps.
/// </summary>
internal sealed class RequestSpans(CoterieNode node) : IDisposable
{
    /// <summary>The <c>db.system.name</c> that Cassandra drivers report, so that client and server spans use the same name.</summary>
    private const string System = "cassandra";

    public ActivitySource Source { get; } = new(NodeMeter.MeterName);

    public void Send(Trace trace)
    {
        ActivityContext.TryParse(trace.Parent, null, isRemote: true, out var parent);
        var (operation, keyspace, table, _) = trace.Subject;
        var target = table is null ? keyspace : $"{keyspace}.{table}";
        if (Source.StartActivity(
            target is null ? operation : $"{operation} {target}", ActivityKind.Server, parent,
            Tags(trace).Where(static tag => tag.Value is not null), links: null, trace.StartedAt)
            is not { } request)
        {
            return;
        }

        foreach (var step in trace.Steps)
        {
            if (step.AskedAt is not { } asked)
            {
                request.AddEvent(new ActivityEvent(step.Activity, trace.StartedAt + step.Elapsed));
            }
            else if (Source.StartActivity("replica", ActivityKind.Client, request.Context, [new("coterie.answer", step.Activity)], links: null, trace.StartedAt + asked) is { } answer)
            {
                var address = node.Metadata.Nodes.GetValueOrDefault(step.Node)?.PeerAddress;
                answer.SetTag("server.address", address?.Address.ToString()).SetTag("server.port", address?.Port);
                End(answer, trace.StartedAt + step.Elapsed);
            }
        }

        if (trace.Error is not null)
        {
            request.SetStatus(ActivityStatusCode.Error, trace.Error);
        }

        End(request, trace.StartedAt + trace.Duration);
    }

    public void Dispose() => Source.Dispose();

    private IEnumerable<KeyValuePair<string, object?>> Tags(Trace trace)
    {
        yield return new("db.system.name", System);
        yield return new("db.operation.name", trace.Subject.Operation);
        yield return new("db.namespace", trace.Subject.Keyspace);
        yield return new("db.collection.name", trace.Subject.Table);
        yield return new("db.query.text", trace.Subject.Text);
        yield return new("cassandra.consistency.level", trace.Parameters.GetValueOrDefault("consistency_level")?.ToLowerInvariant());
        yield return new("cassandra.page.size", trace.Parameters.TryGetValue("page_size", out var size) ? int.Parse(size, CultureInfo.InvariantCulture) : null);
        yield return new("cassandra.coordinator.id", trace.Coordinator.ToString());
        yield return new("cassandra.coordinator.dc", node.Metadata.Nodes.GetValueOrDefault(trace.Coordinator)?.Datacenter);
        yield return new("client.address", trace.Client.Address.ToString());
        yield return new("client.port", trace.Client.Port);
        yield return new("error.type", trace.Error);

        // Lets a driver's user find the span for a session shown in system_traces.
        yield return new("coterie.session_id", trace.IsAskedFor ? trace.Id.ToString() : null);
    }

    private static void End(Activity span, DateTimeOffset at)
    {
        span.SetEndTime(at.UtcDateTime);
        span.Stop();
    }
}
