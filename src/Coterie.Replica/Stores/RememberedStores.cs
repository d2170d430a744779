using System.Buffers;
using Coterie.Cluster.Membership;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>The last position of each store of which this node is a witness. Pure, and not thread-safe.</summary>
internal sealed class RememberedStores : IWritable
{
    private readonly Dictionary<NodeId, PositionAnswer> _stores = [];

    /// <summary>Whether anything has changed since this was last cleared.</summary>
    public bool HasChanged { get; set; }

    public IEnumerable<NodeId> StandIns => _stores.Where(static one => one.Value.Awaited is not null).Select(static one => one.Key);

    public PositionAnswer Of(NodeId member) => _stores.GetValueOrDefault(member);

    /// <summary>
    /// Records a member's new start. It is refused if this node remembers another start that the member has not checked yet, because that
    /// start may prove the member's store to be old. For the known start, it records only the end of a stand-in.
    /// </summary>
    /// <returns>Whether anything was recorded.</returns>
    public bool TryRecord(NodeId member, PositionRequest request)
    {
        var before = Of(member);
        var (known, start) = (before.Remembered.Progress.Start, request.Position.Progress.Start);
        if (start != 0 && start == known && before.Awaited is not null && !request.IsStandIn)
        {
            _stores[member] = before with { Awaited = null };
        }
        else if (start != 0 && start != known && (known == 0 || known == request.CheckedStart))
        {
            // A stand-in that follows another stands in for the same store.
            var replaced = before.Remembered.Created == request.Position.Created ? StorePosition.None : before.Remembered;
            _stores[member] = new PositionAnswer(request.Position, HasRunSince: true)
            {
                Awaited = request.IsStandIn ? before.Awaited ?? replaced : null,
            };
        }
        else
        {
            return false;
        }

        HasChanged = true;
        return true;
    }

    /// <summary>Raises the count of a recorded start. The counts of other starts are ignored.</summary>
    public void Hear(NodeId member, StoreProgress progress)
    {
        var known = Of(member).Remembered;
        if (known.Progress.Start == progress.Start && known.Progress.Count < progress.Count)
        {
            _stores[member] = Of(member) with { Remembered = known with { Progress = progress }, HasRunSince = true };
            HasChanged = true;
        }
    }

    public void KeepOnly(Func<NodeId, bool> isMember)
    {
        foreach (var gone in _stores.Keys.Where(node => !isMember(node)).ToList())
        {
            _stores.Remove(gone);
        }
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteVariable((uint)_stores.Count);
        foreach (var (member, memory) in _stores)
        {
            destination.WriteNode(member);
            memory.Remembered.Write(destination);
        }

        foreach (var member in StandIns)
        {
            destination.WriteNode(member);
            Of(member).Awaited!.Value.Write(destination);
        }
    }

    /// <exception cref="MalformedDataException">The stored value is corrupt.</exception>
    public static RememberedStores Read(ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value);
        var remembered = new RememberedStores();
        for (var left = reader.ReadCount(Limits.NodesMax, "remembered stores"); left > 0; left--)
        {
            remembered._stores[reader.ReadNode()] = new PositionAnswer(StorePosition.Read(ref reader), HasRunSince: false);
        }

        while (reader.Remaining > 0)
        {
            var member = reader.ReadNode();
            remembered._stores[member] = remembered.Of(member) with { Awaited = StorePosition.Read(ref reader) };
        }

        return remembered;
    }
}
