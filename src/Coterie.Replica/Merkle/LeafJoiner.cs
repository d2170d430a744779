using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Keeps the number of Merkle leaves within the node's limit, and in proportion to the rows. It passes over a table that has too many, and
/// joins each leaf to its predecessor if its first row is gone, or if that row's key no longer starts a leaf.
/// </summary>
internal sealed class LeafJoiner(IStorageEngine engine, IStorageWriter writer, MerkleLeaves leaves)
{
    private const int LeavesPerStep = 512;

    /// <summary>
    /// The allowance for surplus leaves. A table has too many if it exceeds the expected number by a quarter, plus about this many.
    /// </summary>
    private const int SpareLeaves = 32;

    /// <summary>
    /// The number of surplus leaves that each table still had after its last pass, which does not cause another pass. Leader-based tables
    /// keep a surplus, because their entries are not counted.
    /// </summary>
    private readonly Dictionary<uint, long> _surplusLeft = [];
    private byte[]? _next;

    /// <summary>Joins some leaves. Returns false if no table has too many.</summary>
    public async Task<bool> StepAsync()
    {
        if (leaves.TryEnlarge())
        {
            _surplusLeft.Clear();
            _next = null;
        }

        _next ??= leaves.Survey.Tables().Where(HasTooMany).Select(static table => KeyRange.Of(new StorageId(table)).Lower).FirstOrDefault();
        if (_next is not { } from)
        {
            return false;
        }

        var views = leaves.Survey.From(from, LeavesPerStep);
        if (StorageWork<List<LeafJoin>>.TryRun(engine, () => Joins(views)) is not { } finding)
        {
            return true;
        }

        var isWritten = true;
        foreach (var (join, isQueued) in (await finding).ConvertAll(join => (join, writer.TryEnqueue(join))))
        {
            isWritten &= isQueued && await join.Done == WriteResult.Durable;
        }

        // The next step begins with the last leaf again, since its successor may have to join it.
        _next = !isWritten ? from : views.Count == LeavesPerStep ? views[^1].Start : null;
        if (_next is null)
        {
            _surplusLeft[MerkleLeaves.TableOf(from)] = SurplusOf(leaves.Survey.Describe(MerkleLeaves.TableOf(from)));
        }

        return true;
    }

    public void Forget(uint table) => _surplusLeft.Remove(table);

    private long SurplusOf(TableLeaves table) => Math.Max(0, table.Leaves - (table.Entries >> leaves.Bits));

    private bool HasTooMany(uint table)
    {
        var described = leaves.Survey.Describe(table);
        var surplus = SurplusOf(described);
        var left = _surplusLeft[table] = Math.Min(surplus, _surplusLeft.GetValueOrDefault(table));
        return surplus - left > SpareLeaves + (described.Leaves / 5);
    }

    private List<LeafJoin> Joins(List<LeafView> views)
    {
        var runs = new List<List<Leaf>>();
        var row = new ArrayBufferWriter<byte>();
        foreach (var view in views)
        {
            if (runs.Count == 0 || StartsLeaf(view.Start, row))
            {
                runs.Add([]);
            }

            runs[^1].Add(view.Leaf);
        }

        return [.. runs.Where(static run => run.Count > 1).Select(run => new LeafJoin(leaves, run))];
    }

    private bool StartsLeaf(byte[] key, ArrayBufferWriter<byte> row)
    {
        try
        {
            row.ResetWrittenCount();
            return EntryHash.StartsLeaf(EntryHash.OfKey(key), leaves.Bits) && StoredRows.TryGet(engine, key, row);
        }
        catch (StorageCorruptException)
        {
            // Keep the boundary, since leaves are correct with any boundaries. Reads of the leaf will report the damage.
            return true;
        }
    }
}
