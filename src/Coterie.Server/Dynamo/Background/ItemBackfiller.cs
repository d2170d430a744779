using Coterie.Dynamo.Tables;
using Coterie.Model.Reads;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Server.Dynamo.Background;

/// <summary>Backfills existing items when their table gains an index or a TTL. The first live node scans the table twice. The first scan starts at once, and
/// makes the index readable. The second starts when all nodes know of the change, and covers writes by nodes that did not know yet.</summary>
/// <param name="longestWrite">The time after which any write that started before its node knew of the change has ended.</param>
internal sealed class ItemBackfiller(LoopParts parts, TimeSpan longestWrite) : TableLoop(parts, TimeSpan.FromMilliseconds(500))
{
    /// <summary>Pages are read until this many items, or BytesAtOnce, are outdated. These are then rewritten concurrently, to share fsyncs.</summary>
    private const int WritesAtOnce = 256;
    private const int BytesAtOnce = 1024 * 1024;

    private readonly Dictionary<StorageId, Progress> _progress = [];

    protected override bool Concerns(DynamoTable table) => table.Definition.Settled < table.Definition.Generation;

    protected override async Task VisitAsync(DynamoTable table)
    {
        var (id, generation, metadata) = (table.Schema.StorageId, table.Definition.Generation, Parts.Metadata.Current);
        if (!Parts.IsFirstWorker(table))
        {
            _progress.Remove(id);
            return;
        }

        var progress = _progress[id] = _progress.GetValueOrDefault(id) is { } known && known.Generation == generation ? known : new Progress(generation, metadata.Epoch);
        if (metadata.Nodes.Keys.All(node => node == Parts.Self || Parts.EpochOf(node) >= progress.Epoch))
        {
            progress.KnownToAllAt ??= Parts.Time.GetTimestamp();
        }

        var isFirstPass = table.Definition.Filled < generation;
        if (isFirstPass || (progress.KnownToAllAt is { } since && Parts.Time.GetElapsedTime(since) > longestWrite))
        {
            await PassAsync(table, progress);
            await Parts.Items.Tables.ChangeAsync(table, definition => definition with { Filled = generation, Settled = isFirstPass ? definition.Settled : generation });
            progress.Cursor = null;
        }
    }

    /// <summary>Scans the table once. After a failure, the next call resumes at the cursor.</summary>
    private async Task PassAsync(DynamoTable table, Progress progress)
    {
        var all = new ReadCommand
        {
            Table = table.Schema.StorageId, NowSeconds = Parts.Items.Rows.NowSeconds,
            Token = Token.Minimum, EndToken = new Token(long.MaxValue), Slices = [RowSlice.All], Limit = RowsAtOnce,
        };
        var cursor = progress.Cursor ??=
            new RowCursor(Parts.Items.Rows, table, table.Schema, all, isConsistent: true) { SeesAllWrites = true };
        do
        {
            while (!cursor.IsAtEnd && !progress.HasEnough)
            {
                Stopping.ThrowIfCancellationRequested();
                var current = Parts.Items.Tables.Current(table);
                progress.Outdated.AddRange((await cursor.NextItemsAsync(RowsAtOnce)).Where(row => !row.IsUpToDate(current)));
            }

            await UpdateAsync(table, progress.Outdated);
            progress.Outdated.Clear();
        }
        while (!cursor.IsAtEnd);
    }

    /// <summary>Rewrites the items unchanged, which updates their index entries and expiry. Skips up-to-date items, so retries make progress.</summary>
    private Task UpdateAsync(DynamoTable table, List<ItemRow> seen) => table.Mode == TableMode.Eventual
        ? Task.WhenAll(seen.Select(row => UpdateEventualAsync(table, row.Key)))
        : new ItemRewriter(Parts.Items.Writer, table, row => row.IsUpToDate(Parts.Items.Tables.Current(table)) ? null : row.Stored).ChangeAsync(seen);

    private async Task UpdateEventualAsync(DynamoTable table, ItemKey key)
    {
        if (await Parts.Items.Rows.ReadAsync(table, key, isConsistent: true) is { Stored.IsNothing: false } row)
        {
            await Parts.Items.Writer.AmendEventualAsync(Parts.Items.Tables.Current(table), row, row.Stored);
        }
    }

    /// <param name="Epoch">A metadata epoch at which this generation of the table's definition was already in effect.</param>
    private sealed record Progress(int Generation, Epoch Epoch)
    {
        public long? KnownToAllAt { get; set; }

        /// <summary>Null if no pass is in progress.</summary>
        public RowCursor? Cursor { get; set; }

        /// <summary>Outdated rows that the cursor has passed and that still have to be rewritten.</summary>
        public List<ItemRow> Outdated { get; } = [];

        public bool HasEnough => Outdated.Count >= WritesAtOnce || Outdated.Sum(static row => row.Stored.Item?.Size ?? 0) >= BytesAtOnce;
    }
}
