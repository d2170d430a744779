using Coterie.Model.Reads;
using Coterie.Model.Time;
using Coterie.Replica.Indexes;
using Coterie.Replica.Reads.Isolation;
using Coterie.Storage;

namespace Coterie.Replica.Reads;

/// <summary>Executes a read command, for one partition or a token range, into a page. Reused, for one read at a time.</summary>
internal sealed class ReplicaRead
{
    private readonly Page _page;
    private readonly SliceSet _slices = new();
    private readonly PartitionReader _partitions;
    private readonly TokenRangeReader _tokenRanges;
    private readonly IndexReader? _indexes;
    private readonly LiveTables _tables;

    /// <param name="indexes">Null to scan the table even if an index could answer.</param>
    public ReplicaRead(ReadSource source, LiveTables tables, IndexMaintainer? indexes, StepSizes? steps = null)
    {
        _page = new Page((steps ?? StepSizes.Default).ReadEntries);
        _tables = tables;
        _indexes = indexes is null ? null : new IndexReader(source, _page, _slices, indexes);
        _partitions = new PartitionReader(source, _page, _slices);
        _tokenRanges = new TokenRangeReader(source, _page, _slices, _partitions);
    }

    /// <summary>The encoded response of the last successful <see cref="TryRun"/>.</summary>
    public ReadOnlyMemory<byte> Response => _page.Response;

    public int PassedOver => _page.PassedOver;

    /// <summary>The encoded response prefixed with the horizon, as it is sent.</summary>
    public ReadOnlyMemory<byte> Reply => _page.Reply;

    /// <summary>Runs the read. Returns false if it needs the disk but only cached data may be used; rerun it on the I/O pool.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    /// <exception cref="MalformedDataException">A stored entry is malformed.</exception>
    /// <exception cref="TombstonesOverwhelmException">Too many range tombstones in one partition.</exception>
    public bool TryRun(in ReadCommandReader command, CreationTime horizon, bool isBrief, bool cachedOnly)
    {
        _slices.Load(command);
        var tests = command.ReadFilters();
        var tester = tests.Count > 0 && _tables.Find(command.Table) is { } table ? new RowFilterEvaluator(table, tests, command.NowSeconds) : null;
        _page.Begin(command, horizon, isBrief, tester);
        if (command.IsSingle)
        {
            return TryReadSingle(command, cachedOnly);
        }

        if (cachedOnly)
        {
            return false;
        }

        if (tester is null || _indexes is null || _tables.IndexesOf(command.Table) is not { } indexes || !_indexes.TryRead(command, indexes, tests, tester))
        {
            _tokenRanges.Read(command);
        }

        return true;
    }

    public void Clear()
    {
        _page.Clear();
        _partitions.Clear();
        _tokenRanges.Clear();
        _indexes?.Clear();
    }

    private bool TryReadSingle(in ReadCommandReader command, bool cachedOnly)
    {
        if (command.HasResume && command.ResumeEntryKey.IsEmpty)
        {
            _page.Finish();
            return true;
        }

        if (!_partitions.TryRead(command, command.Token, command.PartitionKey, cachedOnly, out var ended))
        {
            return false;
        }

        if (!ended)
        {
            _page.Finish();
        }

        return true;
    }
}
