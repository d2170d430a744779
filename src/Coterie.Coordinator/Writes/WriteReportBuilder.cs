using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Writes;

/// <summary>Collects a write's replica report, if the client asked for one. Guarded by the operation's lock.</summary>
/// <param name="written">The mutation's newest timestamp, reported for each replica that acknowledges it.</param>
internal sealed class WriteReportBuilder(ReplicaSet replicas, ReadOnlySpan<bool> asked, WriteTimestamp written, TimeProvider time)
{
    private readonly bool[] _asked = asked.ToArray();
    private readonly TimeSpan?[] _answeredAfter = new TimeSpan?[replicas.Count];
    private readonly long _started = time.GetTimestamp();

    public static ReplicaReport NotAsked(ReplicaSet replicas, int required) => new()
    {
        Replicas = [.. replicas.Nodes.Select(node => new ReplicaReportEntry(node, false, ReplicaReport.WriteRole, null, null, false, false))],
        Required = required,
    };

    public void Answered(int slot, ReplyStatus status)
    {
        if (status == ReplyStatus.Ok)
        {
            _answeredAfter[slot] = time.GetElapsedTime(_started);
        }
    }

    /// <summary>Builds the report from the replies received by the time the client is answered.</summary>
    public ReplicaReport Build(int required)
    {
        var entries = new ReplicaReportEntry[replicas.Count];
        for (var slot = 0; slot < entries.Length; slot++)
        {
            WriteTimestamp? newest = _answeredAfter[slot] is null ? null : written;
            entries[slot] = new ReplicaReportEntry(replicas.Nodes[slot], _asked[slot], ReplicaReport.WriteRole, _answeredAfter[slot], newest, false, false);
        }

        return new ReplicaReport { Replicas = entries, Required = required };
    }
}
