using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Writes rows from one replica to the other.</summary>
internal sealed class RowDelivery(ExchangeTopic topic, ReplicaRequests replicas, ExchangeFigures figures)
{
    /// <summary>Completes when the rows are durable on the target.</summary>
    /// <exception cref="ExchangeFailedException">The target did not confirm that the rows are durable.</exception>
    public async Task SendAsync(NodeId target, FetchedRows rows)
    {
        if (rows.Rows == 0)
        {
            return;
        }

        var body = new ArrayBufferWriter<byte>(rows.Entries.Length + 32);
        body.WriteInt64(topic.Horizon);
        body.WriteInt64(topic.IncarnationOf(target));
        body.WriteUInt32(topic.Table.Value);
        body.Write(rows.Entries.Span);
        await replicas.AskAsync(target, Verb.TreeRepair, body.WrittenSpan.ToArray());
        figures.Count(rowsSent: rows.Rows);
    }
}
