using Coterie.Model.Formats;
using Coterie.Model.Threading;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>Tracks and raises the format level of the open database.</summary>
/// <remarks>Invariant: the disk always has a <see cref="FormatMark"/> of at least <see cref="Level"/>. The new mark is made durable before the lower one is
/// dropped; if there are two marks, the higher one counts.</remarks>
internal sealed class RocksFormat : IDisposable
{
    private readonly TrackedLock _raising = new();
    private readonly nint _db;
    private readonly nint _options;
    private readonly SpaceGuard _space;
    private readonly LaterAreas _areas;

    // The marks' column families, highest level first.
    private readonly List<nint> _marks;
    private int _level;

    /// <param name="db">The open database.</param>
    /// <param name="options">The options for an empty column family.</param>
    /// <param name="level">The level of the highest mark; 0 if there is none.</param>
    /// <param name="marks">The column families of all marks found, highest level first. This object takes ownership.</param>
    /// <param name="space">Checks for free space before anything is written.</param>
    /// <param name="areas">Creates and drops column families as the level changes.</param>
    public RocksFormat(nint db, nint options, FormatLevel level, IEnumerable<nint> marks, SpaceGuard space, LaterAreas areas)
    {
        _areas = areas;
        _db = db;
        _options = options;
        _level = level.Number;
        _marks = [.. marks];
        _space = space;
        DropLesser();
    }

    public FormatLevel Level => new((ushort)Volatile.Read(ref _level));

    /// <summary>Raises the level, and blocks until that is durable. Does nothing if the store is already at or above it.</summary>
    /// <param name="level">The new format level.</param>
    /// <param name="from">A store above this level is first lowered to it. No data of a higher level may still be needed.</param>
    /// <param name="before">Runs just before the level is raised. If it throws, the level is not raised.</param>
    /// <exception cref="StorageFullException">The disk is full; the level is unchanged.</exception>
    /// <exception cref="StorageFailedException">The disk failed; after reopening, the store has the old or the new level.</exception>
    public void Raise(FormatLevel level, FormatLevel? from, Action? before)
    {
        using (_raising.Enter())
        {
            if (level <= Level && !(from < Level))
            {
                return;
            }

            if (_space.Problem() is { } full)
            {
                throw full;
            }

            if (from < Level)
            {
                Lower(from.Value);
            }

            before?.Invoke();
            _marks.Insert(0, Mark(level));
            _areas.Follow(level);
            Volatile.Write(ref _level, level.Number);
            DropLesser();
        }
    }

    public void Dispose() => _marks.ForEach(rocksdb_column_family_handle_destroy);

    private unsafe nint Mark(FormatLevel level)
    {
        byte* error = null;
        var mark = rocksdb_create_column_family(_db, _options, new FormatMark(level, level.FirstVersion).Name, &error);
        return TakeError(error) is { } status ? throw RocksErrors.OfCommit(status) : mark;
    }

    private void Lower(FormatLevel level)
    {
        // A leftover lower mark may have the same name as the one about to be created.
        DropLesser();
        _areas.Follow(level);
        if (level > FormatLevel.Zero)
        {
            _marks.Add(Mark(level));
        }

        Volatile.Write(ref _level, level.Number);
        if (Drop(0) is { } status)
        {
            throw RocksErrors.OfCommit(status);
        }
    }

    // Drops the lower format marks. A failed drop is retried at the next call; if a disk error is the cause, the next commit reports it.
    private void DropLesser()
    {
        while (_marks.Count > 1 && _space.Problem() is null && Drop(_marks.Count - 1) is null)
        {
        }
    }

    /// <returns>RocksDB's error; null if the mark was dropped.</returns>
    private unsafe string? Drop(int mark)
    {
        byte* error = null;
        rocksdb_drop_column_family(_db, _marks[mark], &error);
        if (TakeError(error) is { } status)
        {
            return status;
        }

        rocksdb_column_family_handle_destroy(_marks[mark]);
        _marks.RemoveAt(mark);
        return null;
    }
}
