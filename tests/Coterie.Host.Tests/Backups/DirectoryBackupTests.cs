using Coterie.Backups;
using Coterie.Backups.Stores;
using Coterie.Backups.Writing;
using Coterie.Host.ObjectStores;
using static Coterie.Host.Tests.Backups.BackupRig;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests backups in a directory: hard links, disk space, and other programs' files.</summary>
public sealed class DirectoryBackupTests : IDisposable
{
    /// <summary>On almost all systems, a different file system from the temporary directory's.</summary>
    private const string Elsewhere = "/dev/shm";

    private readonly List<string> _roots = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _roots.ForEach(static root => Directory.Delete(root, recursive: true));

    [Fact]
    public async Task On_the_same_disk_all_table_files_are_linked_and_a_moved_backup_is_whole()
    {
        var (store, other) = (NewStore(Path.GetTempPath()), NewStore(Path.GetTempPath()));
        using BackupRig rig = new(store), moved = new(other);
        await rig.BackUpAsync("a", 1, 1);
        Assert.Equal(2 * FileBytes, (await rig.BackUpAsync("b", 1, 1, 100)).BytesLinked);

        Directory.Move(store.PathOf("b"), other.PathOf("renamed"));
        Assert.Empty(Directory.GetFileSystemEntries(store.Address));
        Assert.Empty(await moved.VerifyAsync());
    }

    [Fact]
    public async Task On_another_disk_intact_files_are_linked_to_the_previous_part()
    {
        Assert.SkipUnless(Directory.Exists(Elsewhere), "There is no other file system to write to.");
        var store = NewStore(Elsewhere);
        using var rig = new BackupRig(store);
        Assert.Equal(0, (await rig.BackUpAsync("a", 1, 1)).BytesLinked);
        Assert.Equal(FileBytes, (await rig.BackUpAsync("b", 1, 1)).BytesLinked);

        // Another store's file with the same name and length is not mistaken for this store's.
        Flip(store.PathOf($"b/{rig.NodeId}/store/1.sst"), ^100);
        Assert.Equal(0, (await rig.BackUpAsync("c", 1, 1)).BytesLinked);

        Flip(store.PathOf($"c/{rig.NodeId}/store/1.sst"), 0);
        await rig.BackUpAsync("meanwhile", 2, 1);
        Assert.Single(await rig.VerifyAsync("c"));
        await rig.BackUpAsync("d", 1, 1);
        Assert.Empty(await rig.VerifyAsync());
        Assert.Single(Directory.GetFileSystemEntries(store.Address));
    }

    [Fact]
    public async Task A_part_that_would_use_the_reserved_space_is_removed()
    {
        var store = new DirectoryStore(NewStore(Path.GetTempPath()).Address, freeBytesMin: long.MaxValue);
        using var rig = new BackupRig(store);

        Assert.Contains(
            "must stay free", (await Assert.ThrowsAsync<IOException>(() => rig.UploadAsync("a", 1))).Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(store.Address));
    }

    [Fact]
    public async Task A_purge_removes_leftovers_and_parts_of_former_members_and_nothing_else()
    {
        var store = NewStore(Path.GetTempPath());
        using var rig = new BackupRig(store);
        await rig.BackUpAsync("former", 9, 1);
        await rig.BackUpAsync("a", 9, 1);
        Directory.Move(store.PathOf("a"), store.PathOf("renamed"));
        rig.Node = 2;
        string[] foreign = ["photos/manifest.json", $"photos/{Members.Id(7)}/metadata", $"photos/{Members.Id(7)}/store/cat.jpg"];
        foreach (var key in (string[])[.. foreign, $"old/.{rig.NodeId}.coming/store/1.sst", $"killed/{rig.NodeId}/store/1.sst"])
        {
            await store.WriteAsync(key, [1], Cancel);
            File.SetLastWriteTimeUtc(store.PathOf(key), DateTime.UnixEpoch);
        }

        await rig.BackUpAsync("b", 1, 2);

        Assert.Equal(["b", "photos", "renamed"], (await store.ListFoldersAsync("", Cancel)).Order(StringComparer.Ordinal));
        Assert.Equal(foreign.Length, (await store.ListAsync("photos", Cancel)).Count);
    }

    [Fact]
    public async Task A_slow_upload_is_stopped_before_its_checkpoint_fills_the_disk()
    {
        var free = 2 * IBackupDisk.ReserveBytes;
        var upload = Task.CompletedTask;
        var watched = CheckpointSpace.WatchAsync(
            token => upload = new TaskCompletionSource().Task.WaitAsync(token), () => Volatile.Read(ref free), TimeProvider.System, Cancel);

        Volatile.Write(ref free, IBackupDisk.ReserveBytes - 1);
        await Assert.ThrowsAsync<BackupException>(() => watched);
        Assert.True(upload.IsCanceled);
    }

    private static void Flip(string file, Index at)
    {
        var content = File.ReadAllBytes(file);
        content[at] ^= 1;
        File.WriteAllBytes(file, content);
    }

    private DirectoryStore NewStore(string parent)
    {
        _roots.Add(Directory.CreateDirectory(Path.Combine(parent, $"coterie-backups-{Guid.NewGuid():N}")).FullName);
        return new DirectoryStore(_roots[^1], freeBytesMin: 0);
    }
}
