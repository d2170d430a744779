using Coterie.Model.Keys;

namespace Coterie.Storage.Merkle;

/// <summary>
/// Replaces a Merkle leaf with the leaves that were read from a <see cref="LeafSnapshot"/>, and adds the later writes to them. If those are
/// not known, a dirty leaf is still split, since boundaries do not depend on values.
/// </summary>
/// <param name="read">The resulting leaves, in order. The first has the old leaf's start.</param>
public sealed class LeafRewrite(MerkleLeaves leaves, LeafSnapshot snapshot, Leaf old, IReadOnlyList<Leaf> read)
    : LeafRecordsWrite(leaves, read.Count)
{
    /// <summary>The number of resulting leaves that have a hash. Valid once the write is durable.</summary>
    public int Hashed { get; private set; }

    internal override void Decide(StorageBatch batch)
    {
        var (later, now) = (snapshot.WritesTo(old), Leaves.RecordOf(old));
        if (!old.IsCurrent || (later is null && now.HasHash))
        {
            return;
        }

        if (later is not null)
        {
            Add(later);
        }

        var parts = new List<Leaf>(read.Count);
        foreach (var part in read)
        {
            if (later is null || !part.Record.HasHash)
            {
                part.Record = new LeafRecord(
                    LeafState.Unknown, part.Record.Sum with { OldestPurgeable = now.Sum.OldestPurgeable }, part.Record.Writes);
            }

            // An empty leaf's range passes to its predecessor. A table's first leaf has none.
            if (part is { Record: { State: LeafState.Clean, Sum.Count: 0 }, Start.Length: > sizeof(uint) })
            {
                batch.Delete(StorageArea.Trees, part.Start);
            }
            else
            {
                parts.Add(part);
            }
        }

        Leaves.Replace(old, parts, batch);
        Hashed = read.Count(static part => part.Record.HasHash);
    }

    private void Add(List<(byte[] Key, LeafSum Operand)> later)
    {
        var starts = read.Select(static part => part.Start).ToList();
        foreach (var (key, operand) in later)
        {
            var part = read[starts.BinarySearch(key, ByteOrder.Instance) is var at && at >= 0 ? at : ~at - 1];
            part.Record = part.Record.AfterMerge(operand, Leaves.Splits(part, key, operand));
        }
    }
}
