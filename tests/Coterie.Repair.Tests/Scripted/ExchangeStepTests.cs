using System.Buffers.Binary;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Repair.Exchanges;
using static Coterie.Repair.Tests.Scripted.ScriptedCluster;
using static Coterie.Repair.Tests.TestRows;

namespace Coterie.Repair.Tests.Scripted;

/// <summary>Which request an exchange makes next, given the replicas' hashes.</summary>
public sealed class ExchangeStepTests
{
    private const long Width = 1 << 20;

    private readonly ScriptedCluster _cluster = new();

    private IEnumerable<int> RangesAsked => _cluster.Of(Verb.TreeHash, Peer).Select(static sent => sent.Ranges.Count);

    [Fact]
    public void Many_ranges_are_hashed_in_a_few_requests()
    {
        Compare(ranges: 100);
        Assert.Equal([64, 36], RangesAsked);
    }

    [Theory]
    [InlineData(false, false, false, true)]
    [InlineData(false, true, false, false)]
    [InlineData(false, false, true, false)]
    [InlineData(true, true, false, true)]
    [InlineData(true, false, true, true)]
    [InlineData(true, true, true, false)]
    public void A_range_with_an_unknown_hash_is_asked_for_alone(bool withRecent, bool isKnownHere, bool isKnownThere, bool isAskedAgain)
    {
        _cluster.Answer = sent => sent.Hashes(_ => (sent.IsToPeer ? isKnownThere : isKnownHere) ? Different(sent, 5_000) : default);
        Compare(ranges: 2, withRecent);

        Assert.Equal(isAskedAgain ? [2, 1, 1] : [2], RangesAsked);
        Assert.Equal((2, 0), (_cluster.Of(Verb.RowDifference).Count, _cluster.Of(Verb.RowScan).Count));
    }

    [Fact]
    public void A_range_that_is_asked_for_alone_shares_its_request_with_no_later_one()
    {
        _cluster.Answer = static sent =>
            sent.Hashes(range => sent.Ranges.Count > 1 && StartOf(range) / Width == 63 ? default : Known(1, 1));
        Compare(ranges: 65);
        Assert.Equal([64, 1, 1], RangesAsked);
    }

    [Fact]
    public void A_range_that_is_asked_for_alone_shares_its_request_with_no_earlier_one()
    {
        _cluster.Answer = static sent => sent.Verb == Verb.TreeSplit ? Split(sent, parts: 2)
            : sent.Hashes(static range => WidthOf(range) == Width ? default : Known(1, 1));
        Compare(ranges: 2);
        Assert.Equal([2, 1, 2, 1, 2], RangesAsked);
    }

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(Limits.TreeRowsMax + 1, false, true)]
    [InlineData(Limits.TreeRowsMax, false, false)]
    [InlineData(0, true, false)]
    public void The_peer_splits_a_range_that_may_be_large_if_the_driver_cannot(int rowsThere, bool driverSplits, bool isPeerAsked)
    {
        _cluster.Answer = sent => sent.Verb == Verb.TreeSplit && driverSplits ? Split(sent, parts: 2)
            : sent.Hashes(range => WidthOf(range) < Width || !sent.IsToPeer ? Known(1, 5) : rowsThere > 0 ? Known(2, rowsThere) : default);
        Compare();
        Assert.Equal(isPeerAsked, _cluster.Of(Verb.TreeSplit, Peer).Count > 0);
    }

    [Fact]
    public void A_range_with_too_many_rows_for_the_drivers_answer_is_compared_in_halves()
    {
        _cluster.Answer = static sent => sent.Verb == Verb.RowDigests ? new RowSummaries(Split(sent, parts: 2).Bounds[0], [], 0)
            : sent.Hashes(range => WidthOf(range) < Width ? Known(1, 5) : Different(sent, 5));
        Compare();
        Assert.Equal([1, 2], RangesAsked);
    }

    [Theory]
    [InlineData(0, 0, 4)]
    [InlineData(100, 0, 1)]
    [InlineData(0, 100, 1)]
    public void A_busy_leaf_is_hashed_again_only_if_that_reads_few_rows(int readHere, int readThere, int requests)
    {
        _cluster.Answer = sent => sent.Hashes(_ => Different(sent, 100) with { HasRecent = true }, sent.IsToPeer ? readThere : readHere);
        Compare();
        Assert.Equal(requests, RangesAsked.Count());
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(8_192, 1)]
    public void Busy_ranges_are_split_in_steps_whose_requests_keep_the_limits(int keyBytes, int levels)
    {
        _cluster.Answer = sent => sent.Verb == Verb.TreeSplit ? Split(sent, parts: 16, keyBytes)
            : sent.Hashes(range => WidthOf(range) > Width >> (4 * levels) ? Different(sent, 512) with { HasRecent = true } : Known(1, 1));
        Compare(ranges: 64);

        Assert.Equal(64 << (4 * levels), _cluster.Of(Verb.TreeHash, Peer).SelectMany(static sent => sent.Ranges)
            .Count(range => WidthOf(range) == Width >> (4 * levels)));
        Assert.All(_cluster.Of(Verb.TreeHash), sent => Assert.InRange(sent.Body.Length, 1, Limits.TreeKeyBytesMax + (4 * keyBytes)));
        var splitsAtOnce = string.Concat(_cluster.Requests.Select(static sent => sent.Verb == Verb.TreeSplit ? 's' : ' ')).Split(' ');
        Assert.InRange(splitsAtOnce.Max(static splits => splits.Length), 1, BusyRange.PartsPerStep / 2);
    }

    [Theory]
    [InlineData(true, false, 1)]
    [InlineData(false, true, 1)]
    [InlineData(false, false, 0)]
    public void A_summed_leaf_is_read_anew_once_and_then_compared_by_its_rows(bool isSummedHere, bool isSummedThere, int readings)
    {
        _cluster.Answer = sent => sent.Hashes(_ => Different(sent, 5) with { IsSummed = sent.IsToPeer ? isSummedThere : isSummedHere });
        Compare();
        Assert.Equal((readings, 1), (_cluster.Of(Verb.TreeRehash, Peer).Count, _cluster.Of(Verb.RowDifference).Count));
    }

    [Fact]
    public void An_equal_leaf_that_still_awaits_its_check_after_a_reading_is_left_alone()
    {
        _cluster.Answer = static sent => sent.Hashes(static _ => Known(1, 5) with { IsSummed = true, AwaitsCheck = true });
        Compare();
        Assert.Equal((1, 0), (_cluster.Of(Verb.TreeRehash, Peer).Count, _cluster.Of(Verb.RowDifference).Count));
    }

    [Fact]
    public void One_request_has_a_limited_number_of_rows_read_anew()
    {
        _cluster.Answer = static sent =>
            sent.Verb == Verb.TreeHash ? sent.Hashes(_ => Different(sent, 1_024) with { IsSummed = true }) : null;
        Compare(ranges: 64);
        Assert.Equal([32, 32], _cluster.Of(Verb.TreeRehash, Peer).Select(static sent => sent.Ranges.Count));
    }

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    public void An_empty_range_is_filled_by_a_copy_unless_the_run_is_dry_or_the_rows_are_recent(bool dryRun, bool hasRecent, int scans)
    {
        _cluster.Answer = sent => sent.Hashes(_ => sent.IsToPeer ? Known(1, 5) with { HasRecent = hasRecent } : Known(0, 0));
        Compare(dryRun: dryRun);
        Assert.Equal((scans, 0), (_cluster.Of(Verb.RowScan).Count, _cluster.Of(Verb.TreeRepair).Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_endless_copy_fails_if_its_size_was_announced_and_is_otherwise_compared_again(bool isAnnounced)
    {
        const int PageRows = 260_000;
        _cluster.Answer = sent => sent.Verb switch
        {
            Verb.RowScan => Page(
                Enumerable.Range(0, PageRows).Select(i => Bound(StartOf(sent.Ranges[0]), i + (PageRows * Pages()))),
                next: Bound(StartOf(sent.Ranges[0]), PageRows * (Pages() + 1))),
            Verb.TreeRepair => new RowsStored(0),
            Verb.TreeHash when Pages() == 0 => sent.Hashes(_ => !sent.IsToPeer ? Known(0, 0) : isAnnounced ? Known(1, 5) : default),
            _ => null,
        };

        var failure = Record.Exception(() => Compare(withRecent: true));

        Assert.Equal((isAnnounced, isAnnounced ? 1 : 2, 4), (failure is ExchangeFailedException, RangesAsked.Count(), Pages()));

        int Pages() => _cluster.Requests.Count(static sent => sent.Verb == Verb.RowScan);
    }

    [Fact]
    public void An_exchange_that_stops_before_its_first_range_has_all_tokens_left()
    {
        var exchange = ExchangeOf(new ReplicaGroup([Self, Peer], [new TokenSpan(Token.Minimum, new Token(0))]), false, false);
        Assert.Equal(Token.Minimum, _cluster.Finish(() => exchange.RunAsync(differentRangesMax: 0)));
    }

    [Theory]
    [InlineData(ReplyStatus.Overloaded, 5)]
    [InlineData(ReplyStatus.Failed, 1)]
    public void Only_an_overloaded_replica_is_asked_again_and_only_a_few_times(ReplyStatus status, int attempts)
    {
        _cluster.Answer = sent => sent.IsToPeer ? status : null;
        Assert.Throws<ExchangeFailedException>(() => Compare());
        Assert.Equal(attempts, RangesAsked.Count());
    }

    [Fact]
    public void Only_bytes_between_nodes_are_counted_and_a_further_replica_that_is_down_is_not_asked()
    {
        var figures = new ExchangeFigures();
        _cluster.Down.Add(Peer);
        _cluster.Finish(() => _cluster.Replicas(figures).AskAsync(Self, Verb.TreeBarrier, new byte[10]));
        Assert.Null(_cluster.Finish(() => _cluster.Replicas(figures).TryAskAsync(Peer, Verb.TreeBarrier, [], TimeSpan.FromSeconds(1))));
        Assert.Equal((0, 1), (figures.BytesSent, _cluster.Requests.Count));
    }

    private static RangeHash Different(Sent sent, long count) => Known(sent.IsToPeer ? 2u : 1u, count);

    private static long StartOf(KeyRange range) => DataKey.TokenOf(range.Lower).Value;

    private static long WidthOf(KeyRange range) => DataKey.TokenOf(range.Upper).Value - StartOf(range);

    private static RangeBounds Split(Sent sent, int parts, int keyBytes = 0) => new(
    [
        .. from part in Enumerable.Range(1, parts - 1)
        let range = sent.Ranges[0]
        select (byte[])[.. Bound(StartOf(range) + (WidthOf(range) / parts * part), 0), .. new byte[keyBytes]],
    ]);

    private static byte[] Bound(long token, int number)
    {
        byte[] key = [.. KeyRange.OfTokens(Table, new Token(token - 1), new Token(token)).Lower, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(^sizeof(int)), number);
        return key;
    }

    private void Compare(int ranges = 1, bool withRecent = false, bool dryRun = false)
    {
        var spans = Enumerable.Range(0, ranges).Select(static i => new TokenSpan(new Token(i * Width), new Token((i + 1) * Width)));
        _cluster.Finish(() => ExchangeOf(new ReplicaGroup([Self, Peer], [.. spans]), withRecent, dryRun).RunAsync());
    }

    private Exchange ExchangeOf(ReplicaGroup group, bool withRecent, bool dryRun) => new(
        new ExchangeTopic(Table, group, Self, Peer, Cut: 0, Horizon: 0, Incarnations: [0, 0], withRecent, dryRun), _cluster.Replicas(),
        new ExchangeFigures(), salt: 1, static () => Task.CompletedTask, ExchangeClock.Of(_cluster.Time, CancellationToken.None));
}
