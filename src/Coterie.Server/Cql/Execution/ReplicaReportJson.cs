using System.Buffers;
using System.Text.Json;
using Coterie.Coordinator;
using Coterie.Model.Metadata;

namespace Coterie.Server.Cql.Execution;

/// <summary>Writes the replica report as UTF-8 JSON for a response's custom payload (see docs/compatibility.md).</summary>
internal static class ReplicaReportJson
{
    public static ReadOnlySpan<byte> Of(ReplicaReport report, ClusterMetadata? metadata)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteNumber("required", report.Required);
            json.WriteNumber("parts", report.Parts);
            if (report.Staleness is { } staleness)
            {
                json.WriteNumber("staleness_ms", (long)Math.Ceiling(staleness.TotalMilliseconds));
            }

            json.WriteStartArray("replicas");
            foreach (var replica in report.Replicas)
            {
                Write(json, replica, report.IsLeaderBased, metadata);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        return buffer.WrittenSpan;
    }

    private static void Write(Utf8JsonWriter json, ReplicaReportEntry replica, bool isOfGroup, ClusterMetadata? metadata)
    {
        json.WriteStartObject();
        json.WriteString("node", replica.Node.ToString());
        if (metadata is not null && metadata.Nodes.TryGetValue(replica.Node, out var node))
        {
            json.WriteString("address", node.CqlAddress.ToString());
            if (NodeNames.Shortest(node, metadata.Nodes.Values) is { } name)
            {
                json.WriteString("name", name);
            }
        }

        json.WriteBoolean("asked", replica.Asked);
        json.WriteString("role", replica.Role);
        Write(json, "answered_after_us", (long?)replica.AnsweredAfter?.TotalMicroseconds);
        Write(json, "newest", replica.Newest?.Microseconds);
        json.WriteBoolean("stale", replica.Stale);
        json.WriteBoolean("repaired", replica.Repaired);
        if (isOfGroup)
        {
            json.WriteBoolean("leads", replica.Leads);
            Write(json, "behind", replica.Behind);
        }

        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, string name, long? number)
    {
        if (number is { } known)
        {
            json.WriteNumber(name, known);
        }
        else
        {
            json.WriteNull(name);
        }
    }
}
