using System.Buffers;
using Coterie.Backups.Stores;
using Coterie.Model.Keys;
using Coterie.Model.Wire;
using Coterie.Simulator.Kernel;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Simulator.Backups;

/// <summary>
/// One process's files for backups and restores. A checkpoint has a table file for each table, which keeps its name while the table does
/// not change, so backups share files as they do with RocksDB.
/// </summary>
/// <param name="delay">How long the next checkpoint takes to begin.</param>
/// <param name="duration">How long a checkpoint takes after it has captured the rows.</param>
internal sealed class SimulatedBackupDisk(
    IStorageEngine engine, TimeProvider time, SeededRandom random, Func<TimeSpan> delay, TimeSpan duration) : IBackupDisk
{
    private const string Checkpoint = "checkpoint";

    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    private List<(RowFileBounds Rows, byte[] Content)> _tableFiles = [];

    public long FreeBytes => 1L << 40;

    public string ScratchFolder => "restoring";

    public async Task<string> MakeCheckpointAsync()
    {
        await Task.Delay(delay(), time);
        var rows = new List<(byte[] Key, byte[] Value)>();
        using (var cursor = engine.Scan(StorageArea.Data, [], [byte.MaxValue], reverse: false))
        {
            while (cursor.MoveNext())
            {
                rows.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
            }
        }

        _tableFiles = [.. rows.GroupBy(static row => DataKey.TableOf(row.Key)).Select(table => TableFileOf([.. table]))];
        _tableFiles.ForEach(file => _files[Path.Combine(Checkpoint, file.Rows.Name)] = file.Content);
        _files[Path.Combine(Checkpoint, "CURRENT")] = [1];
        await Task.Delay(duration, time);
        return Checkpoint;
    }

    public Task<IReadOnlyList<CheckpointFile>> ListFilesAsync(string checkpoint, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<CheckpointFile>>(
        [
            .. from path in Below(checkpoint)
               let name = Path.GetFileName(path)
               select new CheckpointFile(name, path, _files[path].Length, _tableFiles.Find(file => file.Rows.Name == name).Rows),
        ]);

    public IClosedStore OpenStore(string path, bool isPartial) =>
        new ClosedFiles([.. Below(path).Where(static file => file.EndsWith(".sst", StringComparison.Ordinal)).SelectMany(RowsOf)]);

    public Stream OpenFile(string path) => new MemoryStream(_files[path], writable: false);

    public Stream CreateFile(string path) => new NewFile(content => _files[path] = content);

    public void DeleteFile(string path) => _files.Remove(path);

    public void DeleteFolder(string path) => Below(path).ForEach(DeleteFile);

    private List<string> Below(string folder) =>
        [.. _files.Keys.Where(path => path.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal))];

    private (RowFileBounds Rows, byte[] Content) TableFileOf(List<(byte[] Key, byte[] Value)> rows)
    {
        var content = new ArrayBufferWriter<byte>();
        foreach (var (key, value) in rows)
        {
            content.WriteBlock(key);
            content.WriteBlock(value);
        }

        return _tableFiles.Find(file => content.WrittenSpan.SequenceEqual(file.Content)) is { Rows: not null } unchanged
            ? unchanged
            : (new RowFileBounds($"{random.NextBits()}.sst", Level: 1, rows[0].Key, rows[^1].Key), content.WrittenSpan.ToArray());
    }

    private List<(byte[] Key, byte[] Value)> RowsOf(string path)
    {
        var rows = new List<(byte[] Key, byte[] Value)>();
        for (var reader = new ByteReader(_files[path]); reader.Remaining > 0;)
        {
            rows.Add((reader.ReadBlock(int.MaxValue, "key").ToArray(), reader.ReadBlock(int.MaxValue, "row").ToArray()));
        }

        return rows;
    }

    private sealed class NewFile(Action<byte[]> closed) : MemoryStream
    {
        protected override void Dispose(bool disposing)
        {
            closed(ToArray());
            base.Dispose(disposing);
        }
    }

    private sealed class ClosedFiles(List<(byte[] Key, byte[] Value)> rows) : IClosedStore
    {
        private static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(static (a, b) => a.AsSpan().SequenceCompareTo(b));

        public IStorageCursor Scan(ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
        {
            var (from, to) = (lower.ToArray(), upper.ToArray());
            var within = rows.Where(row => Order.Compare(row.Key, from) >= 0 && Order.Compare(row.Key, to) < 0);
            return new Cursor(within.OrderBy(static row => row.Key, Order).GetEnumerator());
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    private sealed class Cursor(IEnumerator<(byte[] Key, byte[] Value)> rows) : IStorageCursor
    {
        public ReadOnlySpan<byte> Key => rows.Current.Key;

        public ReadOnlySpan<byte> Value => rows.Current.Value;

        public bool MoveNext() => rows.MoveNext();

        public void SkipTo(ReadOnlySpan<byte> key) => throw new NotSupportedException();

        public void Dispose() => rows.Dispose();
    }
}
