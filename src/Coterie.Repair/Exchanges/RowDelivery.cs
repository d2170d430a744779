using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Writes rows from one replica to the other.</summary>
internal sealed class RowDelivery(ExchangeTopic topic, ReplicaRequests replicas, ExchangeFigures figures)
{
    private readonly Dictionary<NodeId, RowsStored> _answers = [];

    /// <summary>How many bytes of rows the target last asked to get at once.</summary>
    public int WantedBytes(NodeId target) => _answers.GetValueOrDefault(target).WantedBytes / topic.Lanes;

    /// <summary>Completes when the rows are durable on the target.</summary>
    /// <exception cref="ExchangeFailedException">The target did not confirm that the rows are durable.</exception>
    public async Task SendAsync(NodeId target, params IReadOnlyList<FetchedRows> pages)
    {
        var rows = pages.Sum(static page => page.Rows);
        if (rows == 0)
        {
            return;
        }

        var body = new PooledBuffer();
        _ = body.GetSpan(pages.Sum(static page => page.Entries.Length) + 32);
        body.WriteInt64(topic.Horizon);
        body.WriteInt64(topic.IncarnationOf(target));
        body.WriteUInt32(topic.Table.Value);
        foreach (var page in pages)
        {
            body.Write(page.Entries.Span);
        }

        _answers[target] = RowsStored.Read(await replicas.AskAsync(target, Verb.TreeRepair, body.Memory));
        body.Release();
        figures.Count(rowsSent: rows);
    }
}
