using Coterie.Replica.Local;
using Coterie.Replica.Stores;
using Coterie.Storage;

namespace Coterie.Replica.Tests.Stores;

public sealed class UncheckedWritesTests
{
    private readonly UncheckedWrites _writes;

    public UncheckedWritesTests()
    {
        var replica = new ReplicaFixture();
        _writes = new UncheckedWrites(new LocalState(replica.Engine, replica));
        _writes.SetWitnesses(haveAllAnswered: false);
    }

    [Fact]
    public void The_note_is_written_with_the_first_write_that_is_applied()
    {
        Assert.Equal((false, false), Write(StorageArea.Local));
        Assert.Equal((true, false), Write(StorageArea.Hints, isApplied: false));
        Assert.Equal((true, true), Write(StorageArea.Hints));
        Assert.Equal((false, true), Write(StorageArea.Hints));
    }

    [Fact]
    public void The_note_is_removed_once_when_all_witnesses_have_answered()
    {
        Write(StorageArea.Hints);
        _writes.SetWitnesses(haveAllAnswered: true);
        Assert.Equal((true, false), Write(StorageArea.Hints));
        Assert.Equal((false, false), Write(StorageArea.Hints));
    }

    private (bool ChangesNote, bool Exist) Write(StorageArea area, bool isApplied = true)
    {
        var batch = new StorageBatch();
        batch.Put(area, [1], [1]);
        _writes.Follow(batch);
        _writes.EndWrite(batch, isApplied);
        return (batch.Count > 1, _writes.Exist);
    }
}
