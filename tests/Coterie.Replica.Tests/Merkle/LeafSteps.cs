using Coterie.Model.Rows;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>Writes to the Merkle leaves of a <see cref="TreeFixture"/>, and looks at them.</summary>
internal static class LeafSteps
{
    public const int Rows = 10_000;

    public static async Task<TreeFixture> HashedAsync(MerkleLeavesOptions? options = null, int rows = Rows)
    {
        var replica = new TreeFixture(options: options);
        replica.Write(Enumerable.Range(0, rows));
        await CleanAsync(replica);
        replica.Settle();
        replica.Settle();
        return replica;
    }

    public static TableLeaves Described(TreeFixture replica) => replica.Leaves.Survey.Describe(Table.Value);

    public static bool StartsLeaf(int id) => EntryHash.StartsLeaf(EntryHash.OfKey(Key(id)));

    public static UInt128 HashOfWrites(IEnumerable<int> ids, long timestamp) =>
        ids.Aggregate(UInt128.Zero, (sum, id) => sum + LeafSum.Of(Key(id), TestData.Value(timestamp, "new"), default).Hash);

    public static async Task<LeafSnapshot> OpenAsync(TreeFixture replica, int id)
    {
        var snapshot = new LeafSnapshot(replica.Leaves, replica.Engine, [LeafOf(replica, id).Leaf]);
        Assert.Equal(WriteResult.Durable, await WriteAsync(replica, snapshot));
        return snapshot;
    }

    public static LeafRewrite RewriteOf(TreeFixture replica, LeafSnapshot snapshot)
    {
        var view = Assert.Single(snapshot.Views);
        var reading = LeafReading.Of(snapshot.Store!, view.Start, view.End, default, long.MaxValue);
        return new LeafRewrite(replica.Leaves, snapshot, view.Leaf, reading.ToLeaves(view));
    }

    public static List<LeafView> Views(TreeFixture replica) => replica.Leaves.Survey.From(Whole.Lower, int.MaxValue);

    public static LeafView LeafOf(TreeFixture replica, int id) => replica.Leaves.Survey.From(Key(id), 1)[0];

    public static Task CleanAsync(TreeFixture replica) => replica.KeepUntilAsync(() => Described(replica).Dirty == 0);

    public static LeafReading Scan(TreeFixture replica) =>
        LeafReading.Of(replica.Engine, Whole.Lower, Whole.Upper, default, long.MaxValue);

    public static void AssertHashIsTrue(TreeFixture replica)
    {
        var scanned = Scan(replica).Total;
        var answered = replica.Hash();
        Assert.Equal((scanned.Count, scanned.Hash), (answered.Count, answered.Hash));
    }

    public static Task<WriteResult> OverwriteAsync(TreeFixture replica, IEnumerable<int> ids, long timestamp) => WriteAsync(
        replica, new Change(batch => ids.ToList().ForEach(id => batch.Merge(StorageArea.Data, Key(id), TestData.Value(timestamp, "new")))));

    public static Task<WriteResult> WriteAsync(TreeFixture replica, AwaitedWrite write)
    {
        Assert.True(replica.Writer.TryEnqueue(write));
        return write.Done;
    }

    public sealed class Change(Action<StorageBatch> append) : AwaitedWrite
    {
        public override int Bytes => 1;

        public override void AppendTo(StorageBatch batch) => append(batch);
    }

    /// <summary>Removes a row and, like a sweep, supplies its leaf's new hash.</summary>
    /// <param name="view">
    /// The row's leaf. The write's precondition and the new hash both come from this one view, since the leaf may be joined
    /// with a neighbour at any time.
    /// </param>
    public sealed class Sweep(TreeFixture replica, int id, LeafView view)
        : OptimisticWrite(replica.Leaves, new LeafBasis([view]))
    {
        public Sweep(TreeFixture replica, int id)
            : this(replica, id, LeafOf(replica, id))
        {
        }

        public override int Bytes => 1;

        protected override void AppendUnchanged(StorageBatch batch)
        {
            var row = new System.Buffers.ArrayBufferWriter<byte>();
            if (StoredRows.TryGet(replica.Engine, Key(id), row))
            {
                var remainder = LeafRemainder.OfClean(view);
                remainder?.Replace(Key(id), row.WrittenSpan, []);
                batch.Delete(StorageArea.Data, Key(id));
                SumAfter = remainder?.SumAfter(view.Leaf.Record);
            }
        }
    }
}
