using System.Collections.Immutable;
using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;
using Coterie.Model.Schema;
using Coterie.Storage;

namespace Coterie.Backups.Restores;

/// <summary>
/// A token range (After, End] of a table that is read in one pass, with a cursor over each part's entries in it. The receiver disposes the
/// cursors.
/// </summary>
internal sealed record Stretch(Token After, Token End, IStorageCursor[] Cursors);

/// <summary>Reads a backup's tables in stretches: token ranges whose files fit in the scratch folder. Damaged parts are left out.</summary>
/// <param name="isContact">
/// Whether this is the contact node, which coordinates the restore. Only that node may decide that a part in a directory is damaged,
/// because another node may have a worse copy of the directory.
/// </param>
internal sealed class BackupReader(RestorePlan plan, IBackupDisk disk, ScratchFiles scratch, bool isContact)
{
    private const long StretchBytesMax = 256L * 1024 * 1024;
    private const int NotesMax = 100;

    private readonly Dictionary<NodeId, PartLevels> _levels =
        plan.Parts.ToDictionary(static part => part.Node, static part => new PartLevels(part.Description.Files ?? []));

    private volatile ImmutableList<string> _notes = [];
    private volatile ImmutableHashSet<StorageId> _lacking = [];
    private long _entries;

    public RestorePlan Plan => plan;

    /// <summary>Messages for the operator about skipped data, such as damaged files and expired rows.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>A counter that rises while files are fetched or read. It shows that the worker has not stalled.</summary>
    public long Activity => Volatile.Read(ref _entries) + scratch.FetchedBytes;

    /// <summary>Whether damage may have cost rows of the table.</summary>
    public bool LacksRowsOf(StorageId table) => _lacking.Contains(table);

    public void Note(string note) => _notes = _notes.Contains(note) || _notes.Count >= NotesMax ? _notes : _notes.Add(note);

    /// <summary>Reads one stretch, and returns its last token. Calls must not overlap.</summary>
    /// <param name="position">Returns the token after which to start. It is below <paramref name="limit"/>.</param>
    /// <param name="read">If a part fails during this call, it is called again for another stretch.</param>
    /// <exception cref="BackupException">The backup is damaged.</exception>
    /// <exception cref="IOException">This node cannot read it.</exception>
    public async Task<Token> ReadAsync(
        TableSchema table, Func<Token> position, Token limit, Func<Stretch, Task> read, CancellationToken cancellationToken)
    {
        var damage = new Dictionary<NodeId, string>();
        var further = new HashSet<NeededFile>();
        while (true)
        {
            var after = position();
            var sources = Within(plan.SourcesOf(table, damage.Keys), after, limit);
            var end = EndOfStretch(table, sources, after, limit);
            sources = Within(sources, after, end);
            ReportDamage(table, after, end, damage);
            try
            {
                var needed = FilesOf(table, sources).Concat(further.Where(file => !damage.ContainsKey(file.Part.Node)));
                if (await scratch.TryFetchAsync(needed.Where(static file => !IsInPlace(file.Part)).ToHashSet(), cancellationToken))
                {
                    await ScanAsync(table, sources, cursors => read(new Stretch(after, end, cursors)), cancellationToken);
                    return end;
                }
            }
            catch (UnreadablePartException failure)
            {
                // If the scan needed a file that was not fetched, add it and try again. A range deletion makes RocksDB seek to the
                // deletion's end, which may be in a file beyond the stretch.
                if (AbsentFileOf(failure) is { } absent && further.Add(absent))
                {
                    continue;
                }

                if (failure.Fetched is null && !isContact)
                {
                    throw new IOException(failure.Message);
                }

                damage.Add(failure.Part.Node, failure.Message.TrimEnd(' ', '.'));
                if (failure.Fetched?.Rows is { Level: > 0 } rows && rows.LastTable == table.StorageId.Value && rows.LastToken > after.Value)
                {
                    limit = new Token(Math.Min(limit.Value, rows.LastToken));
                }
            }
        }
    }

    private static bool IsInPlace(BackupPart part) => part.LocalStorePath is not null;

    private static List<PartRanges> Within(IEnumerable<PartRanges> sources, Token after, Token end) =>
        [.. sources.Select(source => source.Within(after, end)).Where(static source => source.Ranges.Count > 0)];

    private static NeededFile? AbsentFileOf(UnreadablePartException failure) =>
        failure.Fetched is null && !IsInPlace(failure.Part)
        && failure.Part.Description.Files?.FirstOrDefault(file => failure.Message.Contains($"/{file.Name}", StringComparison.Ordinal))
            is { } named
            ? new NeededFile(failure.Part, named)
            : null;

    private IEnumerable<NeededFile> FilesOf(TableSchema table, List<PartRanges> sources) =>
        from source in sources
        let levels = _levels[source.Part.Node]
        from file in levels.Always.Union(source.Ranges.SelectMany(range => levels.Of(table.StorageId, range.After, range.End)))
        select new NeededFile(source.Part, file);

    /// <summary>
    /// Returns the last token of the longest stretch that needs no damaged file, and whose files take only a limited amount of space beyond
    /// those of its first token.
    /// </summary>
    private Token EndOfStretch(TableSchema table, List<PartRanges> sources, Token after, Token limit)
    {
        var (low, high) = (after.Value + 1, limit.Value);
        var bytesMax = FilesUpTo(low).Sum(static one => one.File.Length) + Math.Min(StretchBytesMax, scratch.BudgetBytes / 2);
        for (var end = high; low < high; end = (long)(((Int128)low + high + 1) >> 1))
        {
            var files = FilesUpTo(end);
            var fits = files.Sum(static one => one.File.Length) <= bytesMax && !files.Exists(scratch.IsDamaged);
            (low, high) = fits ? (end, high) : (low, end - 1);
        }

        return new Token(low);

        List<NeededFile> FilesUpTo(long end) => [.. FilesOf(table, Within(sources, after, new Token(end)))];
    }

    private void ReportDamage(TableSchema table, Token after, Token end, Dictionary<NodeId, string> damage)
    {
        if (damage.Count == 0)
        {
            return;
        }

        var (name, what) = ($"{table.Keyspace}.{table.Name}", string.Join("; ", damage.Values.Order(StringComparer.Ordinal)));
        var isCovered = plan.Covers(table, after, end, damage.Keys);
        if (!isCovered && !plan.AllowsIncomplete)
        {
            throw new BackupException(
                $"the backup has too few intact copies of {name}: {what}. Restore what is left with --incomplete, "
                + "or drop the unfinished table and restore another backup");
        }

        var note = isCovered ? $"{what}; other parts are used, which have what was written at QUORUM" : $"{name} may lack rows: {what}";
        if (!_notes.Contains(note) && (_notes.Count < NotesMax || !(isCovered || LacksRowsOf(table.StorageId))))
        {
            _notes = _notes.Add(note);
        }

        _lacking = isCovered ? _lacking : _lacking.Add(table.StorageId);
    }

    private async Task ScanAsync(
        TableSchema table, List<PartRanges> sources, Func<IStorageCursor[], Task> read, CancellationToken cancellationToken)
    {
        var stores = new List<IClosedStore>();
        try
        {
            sources.ForEach(source => stores.Add(Open(source.Part)));
            await read([.. sources.Zip(stores, (source, store) => new StoredRows(store, table.StorageId, source, Moved))]);
        }
        finally
        {
            foreach (var store in stores)
            {
                await store.DisposeAsync();
            }
        }

        void Moved()
        {
            cancellationToken.ThrowIfCancellationRequested();
            _entries++;
        }
    }

    private IClosedStore Open(BackupPart part)
    {
        try
        {
            return disk.OpenStore(part.LocalStorePath ?? scratch.StoreOf(part), isPartial: !IsInPlace(part));
        }
        catch (StorageTooNewException exception)
        {
            throw new BackupException($"the part of node {part.Node} cannot be read: {exception.Message}");
        }
        catch (Exception exception) when (exception is StorageCorruptException or StorageFailedException)
        {
            throw new UnreadablePartException(part, exception.Message);
        }
    }
}
