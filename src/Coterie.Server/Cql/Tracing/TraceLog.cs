using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using Coterie.Model.Threading;
using Coterie.Model.Types;

namespace Coterie.Server.Cql.Tracing;

/// <summary>Keeps in memory the last <see cref="Limits.TracesMax"/> client-requested traces that this node coordinated.</summary>
/// <param name="listener">Receives all traces, including those that no client requested. If null, only requested traces exist.</param>
internal sealed class TraceLog(NodeId self, TimeProvider time, IdSource ids, ITraceListener? listener)
{
    private const int NodeBytes = 6;

    private readonly TrackedLock _gate = new();
    private readonly Queue<Trace> _traces = [];

    public IReadOnlyList<Trace> Traces
    {
        get
        {
            using (_gate.Enter())
            {
                return [.. _traces];
            }
        }
    }

    /// <summary>Whether the trace with this id was coordinated by the given node.</summary>
    public static bool IsOf(ReadOnlySpan<byte> id, NodeId node)
    {
        Span<byte> bytes = stackalloc byte[16];
        node.Value.TryWriteBytes(bytes, bigEndian: true, out _);
        return id.EndsWith(bytes[^NodeBytes..]);
    }

    /// <param name="parent">The client's span, as a W3C <c>traceparent</c> value. Null if the client sent none.</param>
    public Trace Begin(IPEndPoint client, long arrivedAt, string? parent, bool isAskedFor) =>
        new(NextId(), self, client, arrivedAt, time, Add) { IsAskedFor = isAskedFor, Parent = parent };

    /// <summary>Whether a request under this span of the client is traced: there is a listener, and the span is sampled.</summary>
    public bool Joins(string parent) =>
        listener is not null
        && ActivityContext.TryParse(parent, null, out var span)
        && span.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);

    /// <summary>A time UUID, as in Cassandra. Its node field identifies this node, so any node can locate the trace.</summary>
    private Guid NextId()
    {
        Span<byte> id = stackalloc byte[16];
        Span<byte> node = stackalloc byte[16];
        ids.NextGuid().TryWriteBytes(id, bigEndian: true, out _);
        self.Value.TryWriteBytes(node, bigEndian: true, out _);
        var random = BinaryPrimitives.ReadUInt16BigEndian(id);
        TimeUuids.WriteTime(id, time.GetUtcNow().ToUnixTimeMilliseconds(), random % 10_000);
        node[^NodeBytes..].CopyTo(id[^NodeBytes..]);
        return new Guid(id, bigEndian: true);
    }

    private void Add(Trace trace)
    {
        listener?.Ended(trace);
        if (!trace.IsAskedFor)
        {
            return;
        }

        using (_gate.Enter())
        {
            _traces.Enqueue(trace);
            if (_traces.Count > Limits.TracesMax)
            {
                _traces.Dequeue();
            }
        }
    }
}
