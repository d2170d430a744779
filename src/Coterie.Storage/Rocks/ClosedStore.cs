using Coterie.Model.Formats;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Rocks;

/// <summary>Reads the rows of a RocksDB directory that no node has open.</summary>
public sealed class ClosedStore : IClosedStore
{
    private const long CacheBytes = 8L * 1024 * 1024;
    private const int OpenFiles = 256;

    private readonly ReaderGate _gate = new();
    private readonly RocksSettings _settings;
    private readonly ReadOnlyDatabase _database;

    private ClosedStore(RocksSettings settings, ReadOnlyDatabase database)
    {
        _settings = settings;
        _database = database;
    }

    /// <summary>Opens the store. Blocks the calling thread.</summary>
    /// <param name="isPartial">
    /// Whether table files may be absent. A scan that needs one throws, and the message names it. Damage in a log then goes unnoticed,
    /// so the caller must have verified the files.
    /// </param>
    /// <exception cref="StorageTooNewException">The store has a format level that this program cannot read.</exception>
    /// <exception cref="StorageCorruptException">The store is damaged; the message names the file.</exception>
    /// <exception cref="StorageFailedException">The store cannot be read.</exception>
    public static ClosedStore Open(string path, RowMergeFunction merge, ILogger logger, bool isPartial = false)
    {
        RocksLibrary.EnsureLoaded();
        if (FormatMark.Of(path) is [var mark, ..] && mark.Level > FormatLevel.Newest)
        {
            throw new StorageTooNewException($"The store in {path}", mark.Level, FormatLevel.Newest, mark.FirstVersion);
        }

        var settings = new RocksSettings(new RocksOptions { Path = path, BlockCacheBytes = CacheBytes, OpenFilesMax = OpenFiles }, merge, logger, create: false);
        RocksNativeOptions.rocksdb_options_set_paranoid_checks(settings.Database, isPartial ? (byte)0 : (byte)1);

        // Only the first column family is needed: it holds the rows.
        if (ReadOnlyDatabase.Open(settings, path, LaterAreas.NamesAt(FormatLevel.Zero)[..1], out var status) is { } database)
        {
            return new ClosedStore(settings, database);
        }

        settings.Dispose();
        throw RocksErrors.OfOpen(status!, path, "");
    }

    public IStorageCursor Scan(ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        ObjectDisposedException.ThrowIf(!_gate.TryEnter(), this);
        return new RocksCursor(
            _gate, RocksErrors.OfRead, _database.Handle, _database.Families[(int)StorageArea.Data], snapshot: 0,
            lower, upper, reverse: false, ScanKind.Once);
    }

    /// <summary>Waits for active readers, then closes the store.</summary>
    public async ValueTask DisposeAsync()
    {
        await _gate.CloseAsync();
        _database.Dispose();
        _settings.Dispose();
    }
}
