using System.Buffers;
using Coterie.Coordinator;
using Coterie.Coordinator.Reads;
using Coterie.Cql.Plans;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Protocol;
using Coterie.Server.Cql.Execution;

namespace Coterie.Server.Tests.Execution;

/// <summary>Page boundaries when a filter rejects most rows.</summary>
public sealed class FilteredPageTests
{
    private readonly ResultPage _page = new();

    [Fact]
    public void Rows_that_were_read_but_do_not_fit_go_on_the_next_page()
    {
        Begin(new OneOf(3), pageSize: 2);
        _page.Take(Read(exhausted: true, Partition(1, rows: 2), Partition(2, rows: 20), Partition(3, rows: 5)));
        Assert.Equal(2, _page.Count);
        var after = _page.Rest!.Value.After!.Value;
        Assert.Equal((new Token(2), 1), (after.Token, after.EntryKey.Span[0]));
        Assert.Null(_page.Next());
    }

    [Fact]
    public void A_nonempty_page_ends_early_after_too_many_filtered_rows()
    {
        Begin(new OneOf(1_000_000), pageSize: 10);
        var looked = 0;
        while (_page.Next() is not null)
        {
            _page.Take(Read(exhausted: false, Partition(looked, rows: 1_000)));
            looked += 1_000;
        }

        Assert.Equal(Limits.FilteredRowsOfPageMax, looked);
        Assert.Equal(1, _page.Count);
        Assert.NotNull(_page.Rest);
    }

    /// <summary>Stock drivers treat an empty page as the end of the result.</summary>
    [Fact]
    public void An_empty_page_scans_until_a_row_matches_or_the_scan_limit_is_reached()
    {
        Begin(new OneOf(int.MaxValue), pageSize: 10);
        var looked = 0;
        var refused = Assert.Throws<ClientErrorException>(() =>
        {
            while (_page.Next() is not null)
            {
                looked += 10_000;
                _page.Take(Read(exhausted: false, Partition(looked, rows: 10_000)));
            }
        });
        Assert.Equal(Limits.FilteredRowsWithoutMatchMax, looked);
        Assert.Contains("token()", refused.Message, StringComparison.Ordinal);
    }

    private void Begin(IRowProjector projector, int pageSize) =>
        _page.Begin([new ReadCommand { Table = new StorageId(1), Token = default, NowSeconds = 0, Limit = int.MaxValue, PartitionLimit = int.MaxValue, Slices = [] }], projector, new PagePosition(0, int.MaxValue, null), int.MaxValue, pageSize, isAggregate: false, new FrameWriter());

    private static ReadOutcome Read(bool exhausted, params PartitionRows[] partitions) => new(new RequestOutcome(RequestResult.Success, 1, 1, 0, true), partitions, exhausted, null);

    private static PartitionRows Partition(int token, int rows) => new()
    {
        Token = new Token(token),
        PartitionKey = new byte[] { 1 },
        Rows = [.. Enumerable.Range(0, rows).Select(static i => new RowEntry(new[] { (byte)i }, default))],
    };

    /// <summary>Accepts the first of every <c>many</c> rows.</summary>
    private sealed class OneOf(int many) : IRowProjector
    {
        private int _seen;

        public bool IsFiltering => true;

        public int RowsExamined { get; private set; }

        public GroupPosition? EndOfGroups => null;

        public void BeginGroups(in GroupPosition position, int most)
        {
        }

        public int Project(PartitionRows partition, int limit, IBufferWriter<byte> destination)
        {
            var written = 0;
            for (RowsExamined = 0; RowsExamined < partition.Rows.Count && written < limit; RowsExamined++)
            {
                written += many != int.MaxValue && _seen++ % many == 0 ? 1 : 0;
            }

            return written;
        }

        public int Finish(IBufferWriter<byte> destination) => 0;
    }
}
