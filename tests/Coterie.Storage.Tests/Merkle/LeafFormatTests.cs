using Coterie.Storage.Merkle;

namespace Coterie.Storage.Tests.Merkle;

/// <summary>Leaf records encode to, and decode from, the bytes given in docs/formats.md.</summary>
public sealed class LeafFormatTests
{
    private const string Counts = "000000000000000000000000000000AB 0000000000000003 0000000000000384";

    private static readonly byte[] Start = [0, 0, 0, 7, 1];

    [Theory]
    [InlineData("03", 0)]
    [InlineData("04", 2)]
    public void A_clean_leaf_record_round_trips(string state, long tombstones)
    {
        var tail = tombstones == 0 ? "" : "0000000000000002";
        var leaf = Leaf.Decode(Start, Golden($"{state} {Counts} {tail}", Leaf.Clean(Start, 0xAB, 3, 900, tombstones)));
        Assert.Equal((true, (UInt128)0xAB, 3L, 900L, tombstones), (leaf.IsClean, leaf.Hash, leaf.Count, leaf.OldestPurgeable, leaf.Tombstones));
    }

    /// <summary>Writes do not update such a record, so its time of the oldest purgeable data may be out of date too.</summary>
    [Theory]
    [InlineData("01", "")]
    [InlineData("02", "0000000000000002")]
    public void A_leaf_that_was_hashed_at_format_level_0_is_loaded_as_dirty(string state, string tail)
    {
        var leaf = Leaf.Decode(Start, Convert.FromHexString($"{state}{Counts}{tail}".Replace(" ", "", StringComparison.Ordinal)));
        Assert.Equal((LeafState.Unknown, long.MinValue), (leaf.State, leaf.OldestPurgeable));
    }

    [Fact]
    public void A_dirty_leaf_record_round_trips() => Assert.False(Leaf.Decode(Start, Golden("00", Leaf.Dirty(Start))).IsClean);

    /// <summary>Asserts that the leaf's record equals the golden bytes, and returns them.</summary>
    private static byte[] Golden(string bytes, Leaf leaf)
    {
        var golden = bytes.Replace(" ", "", StringComparison.Ordinal);
        var batch = new StorageBatch();
        leaf.PutRecord(batch);
        foreach (var item in batch)
        {
            Assert.Equal((StorageArea.Trees, Convert.ToHexString(Start)), (item.Area, Convert.ToHexString(item.Key)));
            Assert.Equal(golden, Convert.ToHexString(item.Value));
        }

        Assert.Equal(1, batch.Count);
        return Convert.FromHexString(golden);
    }
}
