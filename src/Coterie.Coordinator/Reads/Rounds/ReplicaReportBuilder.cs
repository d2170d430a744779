using Coterie.Cluster.Ring;
using Coterie.Model.Reads;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Reads.Rounds;

/// <summary>Collects the replica report of one read across all its rounds and ranges, if the client asked for one.</summary>
internal sealed class ReplicaReportBuilder
{
    private readonly SortedDictionary<NodeId, ReplicaReportEntry> _entries = [];
    private readonly TrackedLock _lock = new();
    private int _parts;

    /// <summary>Records the start of a round with these replicas.</summary>
    public void Begin(ReplicaSet replicas)
    {
        using (_lock.Enter())
        {
            _parts++;
            foreach (var node in replicas.Nodes)
            {
                _entries.TryAdd(node, new ReplicaReportEntry(node, false, ReplicaReport.DigestRole, null, null, false, false));
            }
        }
    }

    public void Asked(NodeId node, bool forData)
    {
        using (_lock.Enter())
        {
            var entry = _entries[node];
            _entries[node] = entry with { Asked = true, Role = forData ? ReplicaReport.DataRole : entry.Role };
        }
    }

    /// <summary>Records a replica's reply, with its latency and newest timestamp.</summary>
    /// <exception cref="Model.MalformedDataException">The reply cannot be decoded.</exception>
    public void Answered(NodeId node, TimeSpan after, bool isData, ReadOnlyMemory<byte> body)
    {
        var newest = isData ? ReadReply.Decode(body).Newest() : ReadDigest.Decode(body.Span).Newest;
        using (_lock.Enter())
        {
            var entry = _entries[node];
            _entries[node] = entry with
            {
                AnsweredAfter = entry.AnsweredAfter ?? after,
                Newest = newest == WriteTimestamp.None ? entry.Newest : NewestTimestamp.Later(newest, entry.Newest ?? newest),
            };
        }
    }

    public void Stale(NodeId node, bool repaired)
    {
        using (_lock.Enter())
        {
            var entry = _entries[node];
            _entries[node] = entry with { Stale = true, Repaired = entry.Repaired || repaired };
        }
    }

    public ReplicaReport Build(int required)
    {
        using (_lock.Enter())
        {
            return new ReplicaReport { Replicas = [.. _entries.Values], Required = required, Parts = Math.Max(1, _parts) };
        }
    }
}
