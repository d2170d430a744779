using System.Buffers;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// Serves reads of <c>system_traces</c> for clients and peers. A driver may ask any node for a trace, but only the coordinator has it, so
/// the read is forwarded to the node named in the trace id. A read without an id returns this node's traces.
/// </summary>
internal sealed class TraceReader(TraceLog log, IMetadataView metadata, IMessenger messenger, NodeId self) : IRequestHandler
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    /// <summary>The table names, indexed by their number in internode messages.</summary>
    private static readonly string[] Tables = ["sessions", "events"];

    public TraceLog Log { get; } = log;

    public ValueTask<ReadOutcome> ReadAsync(TableSchema table, ReadCommand command, CancellationToken cancellationToken)
    {
        if (command.PartitionKey is { } id && !TraceLog.IsOf(id.Span, self))
        {
            foreach (var node in metadata.Current.Nodes.Keys)
            {
                if (TraceLog.IsOf(id.Span, node))
                {
                    return AskAsync(node, table, command, cancellationToken);
                }
            }
        }

        return new ValueTask<ReadOutcome>(Read(table, command));
    }

    public void Handle(in Request request)
    {
        if (request.Body.IsEmpty || request.Body[0] >= Tables.Length)
        {
            throw new MalformedDataException("A read of traces names no table of them");
        }

        var table = SystemTableDefinitions.Keyspaces[SystemKeyspaces.Traces].Tables[Tables[request.Body[0]]];
        var found = Read(table, ReadCommand.Decode(request.Body[1..]));
        var answer = new ArrayBufferWriter<byte>();
        var writer = new ReadResponseWriter(answer);
        foreach (var partition in found.Partitions)
        {
            writer.BeginPartition(partition.Token, partition.PartitionKey.Span, partition.PartitionDeletion);
            foreach (var row in partition.Rows)
            {
                writer.Row(row.EntryKey.Span, row.Row.Span);
            }

            writer.EndPartition(partition.Limited);
        }

        writer.Finish();
        request.Reply.Send(ReplyStatus.Ok, answer.WrittenSpan);
    }

    private async ValueTask<ReadOutcome> AskAsync(NodeId node, TableSchema table, ReadCommand command, CancellationToken cancellationToken)
    {
        var body = new ArrayBufferWriter<byte>();
        body.WriteByte((byte)Array.IndexOf(Tables, table.Name));
        command.Encode(body);
        var reply = await messenger.AskAsync(node, Verb.TraceRead, body.WrittenSpan, MaxWait, cancellationToken);
        return reply.Status == ReplyStatus.Ok
            ? new ReadOutcome(new RequestOutcome(RequestResult.Success, 1, 1, 0, DataPresent: true), ReadResponse.Decode(reply.Body).Partitions, Exhausted: true, null)
            : new ReadOutcome(new RequestOutcome(RequestResult.Timeout, 1, 0, 0, DataPresent: false), [], Exhausted: false, null);
    }

    private ReadOutcome Read(TableSchema table, ReadCommand command)
    {
        Span<byte> id = stackalloc byte[16];
        var wanted = new List<Trace>();
        foreach (var trace in Log.Traces)
        {
            trace.Id.TryWriteBytes(id, bigEndian: true, out _);
            if (command.PartitionKey is not { } key || key.Span.SequenceEqual(id))
            {
                wanted.Add(trace);
            }
        }

        return SystemTableReader.Read(table, command, TraceRows.Of(table, wanted, metadata.Current));
    }
}
