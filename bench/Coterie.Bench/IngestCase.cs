using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Processes.Fixtures;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Bench;

/// <summary>
/// Compares the ways in which one store can take the sorted rows of a copied range: through its log, or as ingested files. Each is
/// measured alone, and with scattered writes to the same table. See docs/decisions/0037-moving-rows.md.
/// </summary>
internal static class IngestCase
{
    private const int RowsPerPage = 4_000;
    private const int WritesPerPage = 100;

    public static async Task RunAsync(int rows)
    {
        foreach (var writes in new[] { 0, WritesPerPage })
        {
            foreach (var pagesPerFile in new int?[] { null, 8, 128 })
            {
                await MeasureAsync(rows, writes, pagesPerFile);
            }
        }
    }

    /// <param name="pagesPerFile">Null to write through the log.</param>
    private static async Task MeasureAsync(int rows, int writes, int? pagesPerFile)
    {
        await using var store = new BenchStore();
        using var scratch = new TemporaryDirectory();
        var (cpu, written) = (Environment.CpuUsage.TotalTime, ProcessFigures.BytesWritten(Environment.ProcessId));
        var (batch, key, row) = (new StorageBatch(), new byte[24], new ArrayBufferWriter<byte>());
        List<double> pauses = [];
        foreach (var pages in Enumerable.Range(0, rows / RowsPerPage).Chunk(pagesPerFile ?? 1))
        {
            using var file = pagesPerFile is null ? null : store.Engine.Ingestion.Create(scratch["rows"]);
            batch.Clear();
            for (var i = 0; i < pages.Length * writes; i++)
            {
                Make(Random.Shared.Next(rows), key, row);
                batch.Merge(StorageArea.Data, key, row.WrittenSpan);
            }

            foreach (var id in Enumerable.Range(pages[0] * RowsPerPage, pages.Length * RowsPerPage))
            {
                Make(id, key, row);
                if (file is null)
                {
                    batch.MergeSettled(StorageArea.Data, key, row.WrittenSpan);
                }
                else
                {
                    file.Add(key, row.WrittenSpan, merges: true);
                }
            }

            var watch = Stopwatch.StartNew();
            await store.Engine.CommitAsync(batch);
            pauses.Add((file is null ? watch.Elapsed : Ingest(store.Engine, file, scratch["rows"])).TotalMilliseconds);
        }

        await BenchStore.CompactedAsync();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{(pagesPerFile is null ? "log" : $"files of {pagesPerFile * RowsPerPage} rows")}, {writes} writes a page: "
            + $"{(Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / rows:F2} us of CPU time and "
            + $"{(ProcessFigures.BytesWritten(Environment.ProcessId) - written) / rows} bytes written a row; "
            + $"writes pause for {Figures.Median(pauses):F1} ms"));
    }

    /// <returns>The time for which the store takes no writes.</returns>
    private static TimeSpan Ingest(RocksEngine engine, RowFile file, string path)
    {
        var error = file.Finish();
        var watch = Stopwatch.StartNew();
        error ??= engine.Ingestion.Ingest(path);
        File.Delete(path);
        return error is null ? watch.Elapsed : throw new IOException(error);
    }

    private static void Make(int id, byte[] key, ArrayBufferWriter<byte> row)
    {
        BinaryPrimitives.WriteInt64BigEndian(key, id);
        Span<byte> value = stackalloc byte[100];
        Random.Shared.NextBytes(value);
        row.ResetWrittenCount();
        var writer = new RowWriter(row);
        writer.SimpleColumn(new ColumnId(1), new Cell { Kind = CellKind.Plain, Timestamp = default, Value = value });
        writer.Finish();
    }
}
