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

    public PositionAnswer Of(NodeId member) => _stores.GetValueOrDefault(member);

    /// <summary>
    /// Records a member's new start. It is refused if this node remembers another start that the member has not checked yet, because that
    /// start may prove the member's store to be old.
    /// </summary>
    /// <returns>Whether a new start was recorded.</returns>
    public bool TryRecord(NodeId member, PositionRequest request)
    {
        var (known, start) = (Of(member).Remembered.Progress.Start, request.Position.Progress.Start);
        if (start == 0 || start == known || (known != 0 && known != request.CheckedStart))
        {
            return false;
        }

        _stores[member] = new PositionAnswer(request.Position, HasRunSince: true);
        HasChanged = true;
        return true;
    }

    /// <summary>Raises the count of a recorded start. The counts of other starts are ignored.</summary>
    public void Hear(NodeId member, StoreProgress progress)
    {
        var known = Of(member).Remembered;
        if (known.Progress.Start == progress.Start && known.Progress.Count < progress.Count)
        {
            _stores[member] = new PositionAnswer(known with { Progress = progress }, HasRunSince: true);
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

        reader.ExpectEnd("the remembered stores");
        return remembered;
    }
}
