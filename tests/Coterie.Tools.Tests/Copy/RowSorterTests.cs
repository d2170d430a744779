using Coterie.Model.Ids;
using Coterie.Tools.Copy;

namespace Coterie.Tools.Tests.Copy;

public sealed class RowSorterTests
{
    private readonly List<long> _lines = [];

    [Fact]
    public async Task Rows_are_sent_in_token_order_and_in_file_order_within_a_partition()
    {
        await SendAsync(static () => true);
        Assert.Equal([3L, 1, 4, 2, 5], _lines);
    }

    [Fact]
    public async Task A_stopped_sorter_sends_no_rows()
    {
        await SendAsync(() => false);
        Assert.Empty(_lines);
    }

    private async Task SendAsync(Func<bool> goesOn)
    {
        using var sender = new RowSender(new Writer(_lines), new ImportOptions { InFlightMax = 1 }, new CopyTable("k", "t", []), static (_, _) => { }, TimeProvider.System);
        var sorter = new RowSorter(sender, goesOn);
        foreach (var (line, token) in ((int, long)[])[(1, 5), (2, 9), (3, -7), (4, 5), (5, 9)])
        {
            await sorter.AddAsync(new OutgoingRow(line, "INSERT", new byte[8], new byte[8], new RowPlace(new Token(token), line, StaticHash: 0)));
        }

        await sorter.DrainAsync();
    }

    private sealed class Writer(List<long> lines) : IRowWriter
    {
        public Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
        {
            lines.AddRange(rows.Select(static row => row.Line));
            return Task.CompletedTask;
        }
    }
}
