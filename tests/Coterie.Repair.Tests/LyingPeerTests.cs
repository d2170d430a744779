using System.Buffers;
using System.Buffers.Binary;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Repair.Exchanges;
using static Coterie.Repair.Tests.TestRows;

namespace Coterie.Repair.Tests;

/// <summary>If a peer sends impossible replies, the exchange must fail with an error. It must never loop forever or stop the node.</summary>
public sealed class LyingPeerTests : IAsyncDisposable
{
    private readonly ReplicaPair _pair = new();

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    [Theory]
    [InlineData(Verb.TreeHash)]
    [InlineData(Verb.RowDifference)]
    [InlineData(Verb.RowFetch)]
    [InlineData(Verb.RowScan)]
    public async Task Truncated_overlong_or_garbled_replies_fail_the_exchange(Verb verb)
    {
        await DifferentAsync(peerHasAll: verb == Verb.RowScan);
        foreach (var lie in new Func<byte[], byte[]>[] { static _ => [], static body => body[..^1], static body => [.. body, 1, 2, 3], static body => [.. body.Select(static one => (byte)~one)] })
        {
            _pair.Lie = (asked, body) => asked == verb ? lie(body) : body;
            await EndsAsync();
        }
    }

    [Fact]
    public async Task A_negative_count_in_a_range_hash_is_malformed()
    {
        await DifferentAsync();
        _pair.Lie = (verb, body) => verb == Verb.TreeHash ? new RangeHashes([new RangeHash(true, 1, -5, false)], 1).ToBytes() : body;
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
    }

    [Theory]
    [InlineData(Verb.TreeHash)]
    [InlineData(Verb.RowDifference)]
    [InlineData(Verb.RowScan)]
    public async Task An_impossible_count_of_rows_read_is_malformed(Verb verb)
    {
        await DifferentAsync(peerHasAll: verb == Verb.RowScan);
        _pair.Lie = (asked, body) => asked != verb ? body
            : verb == Verb.RowScan ? Body(static writer =>
            {
                writer.WriteBlock([]);
                writer.WriteInt64(long.MaxValue);
            })
            : [.. Body(static writer => writer.WriteInt64(long.MaxValue)), .. body[sizeof(long)..]];
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
        Assert.InRange(_pair.Figures.RowsRead, 0, 10_000);
    }

    [Fact]
    public async Task A_duplicate_row_is_malformed()
    {
        await DifferentAsync();
        var row = new RowSummary(Key(1), 99, 1, false, false);
        _pair.Lie = (verb, body) => verb == Verb.RowDifference ? new RowDifference([], new RowSummaries(null, [row, row], 2)).ToBytes() : body;
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
    }

    [Fact]
    public async Task A_negative_count_of_fetched_rows_is_malformed()
    {
        await DifferentAsync();
        _pair.Lie = (verb, body) => verb == Verb.RowFetch ? [0xFF, 0xFF, 0xFF, 0xFF, 0x0F] : body;
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
    }

    [Fact]
    public async Task An_unrequested_row_is_malformed_and_not_stored()
    {
        await DifferentAsync();
        _pair.Lie = (verb, body) => verb == Verb.RowFetch ? Body(static writer =>
        {
            writer.WriteVariable(1);
            EntryList.Write(writer, Key(12_345), Value(5, "x"));
        }) : body;
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
        Assert.Null(_pair.Local.Row(Key(12_345)));
    }

    [Fact]
    public async Task The_exchange_ends_even_if_hashes_never_match()
    {
        await BothAsync(3_000);
        await _pair.Local.ReadLeavesAsync();
        var hash = (UInt128)0;
        _pair.Lie = (verb, body) =>
        {
            if (verb != Verb.TreeHash)
            {
                return body;
            }

            var count = new ByteReader(body.AsSpan(sizeof(long))).ReadVariable();
            return new RangeHashes([.. Enumerable.Range(0, (int)count).Select(_ => new RangeHash(true, ++hash, 5, false))], 0).ToBytes();
        };
        await EndsAsync(mayEnd: true);
        Assert.InRange(_pair.Requests, 1, 1_000);
    }

    [Fact]
    [Integration]
    public async Task Endless_row_summary_pages_fail_the_exchange()
    {
        await DifferentAsync(rows: 3);
        _pair.Lie = (verb, body) => verb == Verb.RowDifference ? new RowDifference([], new RowSummaries(AlwaysFurther(), [], 0)).ToBytes() : body;
        await Assert.ThrowsAsync<ExchangeFailedException>(() => _pair.CompareAsync());
    }

    [Fact]
    [Integration]
    public async Task Endless_range_splits_fail_the_exchange()
    {
        await DifferentAsync(rows: 3);
        _pair.Lie = (verb, body) => verb switch
        {
            Verb.TreeHash => Hashes(body),
            Verb.TreeSplit => new RangeBounds([AlwaysFurther()]).ToBytes(),
            _ => body,
        };
        await Assert.ThrowsAsync<ExchangeFailedException>(() => _pair.CompareAsync());

        static byte[] Hashes(byte[] body)
        {
            // Only the last range differs, so that the same range is split every time.
            var count = (int)new ByteReader(body.AsSpan(sizeof(long))).ReadVariable();
            return new RangeHashes([.. Enumerable.Range(0, count).Select(i => new RangeHash(true, 1, i == count - 1 ? long.MaxValue : 0, HasRecent: true))], 0).ToBytes();
        }
    }

    [Fact]
    public async Task Unordered_split_bounds_are_malformed()
    {
        await DifferentAsync();
        _pair.Lie = (verb, body) => verb switch
        {
            Verb.TreeHash => new RangeHashes([new RangeHash(true, 1, 1_000_000, false)], 0).ToBytes(),
            Verb.TreeSplit => new RangeBounds([.. new[] { Key(1), Key(2), Key(3), Key(4), Key(5) }.OrderByDescending(Convert.ToHexString)]).ToBytes(),
            _ => body,
        };
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
    }

    [Fact]
    public async Task Endless_empty_pages_are_malformed()
    {
        await DifferentAsync(peerHasAll: true);
        _pair.Asked = (verb, request) =>
        {
            if (verb == Verb.RowScan)
            {
                _cuts.Enqueue(JustBehind(LowerOf(request)));
            }
        };
        _pair.Lie = (verb, body) => verb != Verb.RowScan ? body : Body(writer =>
        {
            writer.WriteBlock(_cuts.Dequeue());
            writer.WriteInt64(0);
        });
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
        Assert.InRange(_pair.Requests, 1, 10);
    }

    [Fact]
    public async Task A_page_that_claims_more_rows_than_it_holds_is_malformed()
    {
        await DifferentAsync(peerHasAll: true);
        _pair.Lie = static (verb, body) => verb != Verb.RowScan ? body : Body(static writer =>
        {
            writer.WriteBlock([]);
            writer.WriteInt64(7);
            EntryList.Write(writer, Key(1), Value(1, "v1"));
        });
        await Assert.ThrowsAsync<MalformedDataException>(() => _pair.CompareAsync());
    }

    private readonly Queue<byte[]> _cuts = [];
    private int _further;

    /// <summary>Returns a key after all those returned before, and before nearly all rows.</summary>
    private byte[] AlwaysFurther()
    {
        var key = new byte[16];
        BinaryPrimitives.WriteUInt32BigEndian(key, Table.Value);
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(8), ++_further);
        return key;
    }

    private static byte[] LowerOf(byte[] request)
    {
        var reader = new ByteReader(request);
        TreeRequestHead.Read(ref reader);
        return KeyRange.Read(ref reader, Table).Lower;
    }

    private static byte[] JustBehind(byte[] key) => [.. key, 0];

    private static byte[] Body(Action<ArrayBufferWriter<byte>> write)
    {
        var destination = new ArrayBufferWriter<byte>();
        write(destination);
        return destination.WrittenSpan.ToArray();
    }

    private async Task EndsAsync(bool mayEnd = false)
    {
        var thrown = await Record.ExceptionAsync(() => _pair.CompareAsync());
        Assert.True(thrown is MalformedDataException or ExchangeFailedException || (mayEnd && thrown is null), $"ended with {thrown?.ToString() ?? "success"}");
    }

    private async Task DifferentAsync(bool peerHasAll = false, int rows = 100)
    {
        if (peerHasAll)
        {
            await _pair.Peer.WriteAsync(Enumerable.Range(0, 100).Select(static id => (Key(id), Value(1, $"v{id}"))));
        }
        else
        {
            await BothAsync(rows);
            await _pair.Local.WriteAsync((Key(1), Value(9, "newer here")));
            await _pair.Peer.WriteAsync((Key(2), Value(9, "newer there")));
        }

        _pair.Settle();
    }

    private async Task BothAsync(int rows)
    {
        var entries = Enumerable.Range(0, rows).Select(static id => (Key(id), Value(1, $"v{id}"))).ToList();
        await _pair.Local.WriteAsync(entries);
        await _pair.Peer.WriteAsync(entries);
    }
}
