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

/// <summary>Where a page ends of which most rows are left out.</summary>
public sealed class FilteredPageTests
{
    private readonly ResultPage _page = new();

    [Fact]
    public void What_was_read_and_had_no_room_is_on_the_next_page()
    {
        Begin(new OneOf(3), pageSize: 2);
        _page.Take(Read(exhausted: true, Partition(1, rows: 2), Partition(2, rows: 20), Partition(3, rows: 5)));
        Assert.Equal(2, _page.Count);
        var after = _page.Rest!.Value.After!.Value;
        Assert.Equal((new Token(2), 1), (after.Token, after.EntryKey.Span[0]));
        Assert.Null(_page.Next());
    }

    [Fact]
    public void A_page_with_a_row_ends_after_much_in_vain_and_the_next_one_goes_on()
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

    /// <summary>Stock drivers take an empty page for the end.</summary>
    [Fact]
    public void An_empty_page_goes_on_until_there_is_a_row_or_too_much_was_looked_at()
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

    /// <summary>Wants the first of so many.</summary>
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
