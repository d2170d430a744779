using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>The rows of <c>system_traces</c>. Nodes are identified by their internode addresses, as in Cassandra.</summary>
internal static class TraceRows
{
    public static IEnumerable<SystemRow> Of(TableSchema table, IEnumerable<Trace> traces, ClusterMetadata metadata) =>
        table.Name == "sessions" ? traces.Select(trace => Session(trace, metadata)) : traces.SelectMany(trace => Events(trace, metadata));

    private static SystemRow Session(Trace trace, ClusterMetadata metadata)
    {
        var coordinator = metadata.Nodes.GetValueOrDefault(trace.Coordinator)?.PeerAddress;
        return new SystemRow
        {
            ["session_id"] = SystemValue.Uuid(trace.Id),
            ["client"] = SystemValue.Inet(trace.Client.Address),
            ["command"] = SystemValue.Text("QUERY"),
            ["coordinator"] = coordinator is null ? null : SystemValue.Inet(coordinator.Address),
            ["coordinator_port"] = coordinator is null ? null : SystemValue.Int(coordinator.Port),
            ["duration"] = SystemValue.Int(Microseconds(trace.Duration)),
            ["parameters"] = SystemValue.Map(trace.Parameters),
            ["request"] = SystemValue.Text(trace.Request),
            ["started_at"] = SystemValue.Timestamp(trace.StartedAt),
        };
    }

    private static IEnumerable<SystemRow> Events(Trace trace, ClusterMetadata metadata)
    {
        for (var i = 0; i < trace.Steps.Count; i++)
        {
            var step = trace.Steps[i];
            var source = metadata.Nodes.GetValueOrDefault(step.Node)?.PeerAddress;
            yield return new SystemRow
            {
                ["session_id"] = SystemValue.Uuid(trace.Id),
                ["event_id"] = EventId(trace, step, i),
                ["activity"] = SystemValue.Text(step.Activity),
                ["source"] = source is null ? null : SystemValue.Inet(source.Address),
                ["source_elapsed"] = SystemValue.Int(Microseconds(step.Elapsed)),
                ["source_port"] = source is null ? null : SystemValue.Int(source.Port),
                ["thread"] = SystemValue.Text(step.Node == trace.Coordinator ? "coordinator" : "replica"),
            };
        }
    }

    /// <summary>A time UUID that sorts by the step's time, and by step number within a microsecond.</summary>
    private static byte[] EventId(Trace trace, in TraceStep step, int number)
    {
        var id = SystemValue.Uuid(trace.Id);
        var at = trace.StartedAt + step.Elapsed;
        TimeUuids.WriteTime(id, at.ToUnixTimeMilliseconds(), at.Ticks % TimeSpan.TicksPerMillisecond);
        id[^2] = (byte)((number >> 7) & 0x7F);
        id[^1] = (byte)(number & 0x7F);
        return id;
    }

    private static int Microseconds(TimeSpan time) => (int)Math.Min(int.MaxValue, time.TotalMicroseconds);
}
