using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Server;
using Coterie.Storage;

namespace Coterie.Host.Admin;

/// <summary>
/// The sizes of the largest tables, and of all others together under empty names. They are estimated on the I/O pool, because that may
/// wait for the disk, and metrics are needed most when the disk hangs.
/// </summary>
internal sealed class TableSizes(Func<ClusterMetadata> metadata, IStorageEngine engine) : IStorageWork
{
    private volatile TableSize[] _sizes = [];
    private int _isRunning;

    /// <summary>Returns the latest estimate, and starts the next one.</summary>
    public IReadOnlyList<TableSize> Take()
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 0 && !engine.TrySchedule(this))
        {
            Volatile.Write(ref _isRunning, 0);
        }

        return _sizes;
    }

    public void Run()
    {
        try
        {
            var sizes = (
                from keyspace in metadata().Keyspaces.Values
                from table in keyspace.TablesInUse
                let range = KeyRange.Of(table.StorageId)
                let bytes = engine.ApproximateBytes(StorageArea.Data, range.Lower, range.Upper)
                orderby bytes descending
                select new TableSize(table.Keyspace, table.Name, bytes)).ToList();
            var others = new TableSize("", "", sizes.Skip(TableRequests.TablesMax).Sum(static size => size.Bytes));
            _sizes = [.. sizes.Take(TableRequests.TablesMax), others];
        }
        catch (Exception e) when (e is StorageFailedException or StorageCorruptException or ObjectDisposedException)
        {
            _sizes = [];
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }
}

internal sealed record TableSize(string Keyspace, string Table, long Bytes);
