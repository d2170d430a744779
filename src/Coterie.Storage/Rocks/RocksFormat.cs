using Coterie.Model.Formats;
using Coterie.Model.Threading;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>The format level of the open database, and how it is raised.</summary>
/// <remarks>
/// Invariant: at every moment the disk has a mark of at least <see cref="Level"/>. So the new one is made first, durably, and only then the lesser one is dropped;
/// of two the greater counts.
/// </remarks>
internal sealed class RocksFormat : IDisposable
{
    private readonly TrackedLock _raising = new();
    private readonly nint _db;
    private readonly nint _options;
    private readonly SpaceGuard _space;
    private readonly LaterAreas _areas;

    // The greatest first.
    private readonly List<nint> _marks;
    private int _level;

    /// <param name="db">Open.</param>
    /// <param name="options">Of a column family that holds nothing.</param>
    /// <param name="level">Of the first of the marks; 0 without any.</param>
    /// <param name="marks">The families of all marks that were found, the greatest first. Owned.</param>
    /// <param name="space">Asked before anything is written.</param>
    /// <param name="areas">Follow the level.</param>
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

    /// <summary>Blocks until it is durable. Nothing happens if the level is not above the one that there is.</summary>
    /// <param name="level">The new one.</param>
    /// <param name="from">Where the store is above it, it is as if it had this level: nothing of a greater one is stored that anybody will read.</param>
    /// <param name="before">Done first, if there is something to raise; what it throws leaves the level as it is.</param>
    /// <exception cref="StorageFullException">No space; the level is what it was.</exception>
    /// <exception cref="StorageFailedException">The disk failed; the level is the old one or the new one when the store is opened again.</exception>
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
        // One that was left behind may be the very one that is made now.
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

    // What cannot be dropped now is dropped the next time. If it is for an error of the disk, the next commit meets that and says so.
    private void DropLesser()
    {
        while (_marks.Count > 1 && _space.Problem() is null && Drop(_marks.Count - 1) is null)
        {
        }
    }

    /// <returns>What RocksDB objects to; null: the mark is gone.</returns>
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
