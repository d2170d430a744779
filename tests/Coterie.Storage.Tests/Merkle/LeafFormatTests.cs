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
        var leaf = new LeafRecord(LeafState.Clean, new LeafSum(0xAB, 3, 900, tombstones));
        Assert.Equal(leaf, LeafRecord.Read(Golden($"{state} {Counts} {tail}", leaf)));
    }

    [Fact]
    public void A_summed_leaf_record_round_trips()
    {
        var leaf = new LeafRecord(LeafState.Summed, new LeafSum(0xAB, 3, 900, 2), Writes: 17);
        Assert.Equal(leaf, LeafRecord.Read(Golden($"05 {Counts} 0000000000000002 0000000000000011", leaf)));
    }

    [Fact]
    public void Any_other_length_or_state_is_malformed()
    {
        (int State, int Length)[] valid = [(0, 1), (1, 33), (2, 41), (3, 33), (4, 41), (5, 49)];
        var all = from state in Enumerable.Range(0, 8) from length in Enumerable.Range(1, 60) select (state, length);
        Assert.All(all.Except(valid), static record => Assert.Throws<Model.MalformedDataException>(
            () => LeafRecord.Read([(byte)record.Item1, .. new byte[record.Item2 - 1]])));
    }

    /// <summary>Writes do not update such a record, so its time of the oldest purgeable data may be out of date too.</summary>
    [Theory]
    [InlineData("01", "")]
    [InlineData("02", "0000000000000002")]
    public void A_leaf_that_was_hashed_at_format_level_0_is_loaded_as_dirty(string state, string tail)
    {
        var leaf = LeafRecord.Read(Convert.FromHexString($"{state}{Counts}{tail}".Replace(" ", "", StringComparison.Ordinal)));
        Assert.Equal((LeafState.Unknown, long.MinValue), (leaf.State, leaf.Sum.OldestPurgeable));
    }

    [Fact]
    public void A_dirty_leaf_record_round_trips() => Assert.False(LeafRecord.Read(Golden("00", LeafRecord.Dirty())).HasHash);

    /// <summary>Asserts that the leaf's record equals the golden bytes, and returns them.</summary>
    private static byte[] Golden(string bytes, LeafRecord leaf)
    {
        var golden = bytes.Replace(" ", "", StringComparison.Ordinal);
        var batch = new StorageBatch();
        leaf.Put(batch, Start);
        foreach (var item in batch)
        {
            Assert.Equal((StorageArea.Trees, Convert.ToHexString(Start)), (item.Area, Convert.ToHexString(item.Key)));
            Assert.Equal(golden, Convert.ToHexString(item.Value));
        }

        Assert.Equal(1, batch.Count);
        return Convert.FromHexString(golden);
    }
}
