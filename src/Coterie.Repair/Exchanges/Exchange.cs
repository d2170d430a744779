using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>The scope of a repair exchange: one table's rows in a replica group's ranges, on two of its replicas.</summary>
/// <param name="Driver">This node, which is one of the two replicas.</param>
/// <param name="Peer">The other replica.</param>
/// <param name="Cut">Tombstones created before this time (in milliseconds) are sent at once, however recently they arrived.</param>
/// <param name="Horizon">The purge horizon with which both sides have swept. Repair messages carry it.</param>
/// <param name="Incarnations">Each replica's incarnation, a number that rises when it loses data. A repair is valid for one incarnation of its target.</param>
/// <param name="WithRecent">Whether to send recently written rows at once, instead of waiting for in-flight writes, because one side has lost data.</param>
/// <param name="DryRun">Whether to compare without repairing.</param>
internal sealed record ExchangeTopic(
    StorageId Table,
    ReplicaGroup Group,
    NodeId Driver,
    NodeId Peer,
    long Cut,
    long Horizon,
    ImmutableArray<long> Incarnations,
    bool WithRecent,
    bool DryRun)
{
    /// <summary>The number of exchanges that run side by side with a far peer. They share the limits of one.</summary>
    public int Lanes { get; init; } = 1;

    /// <summary>Set for those lanes, and null otherwise.</summary>
    public PagePermits? Permits { get; init; }

    public long IncarnationOf(NodeId node) => Incarnations[Group.Nodes.IndexOf(node)];
}

/// <summary>
/// Compares two replicas' Merkle trees from the root down to rows, and sends each side the rows that it is missing. Reaches both by message
/// and reads no storage itself. See docs/decisions/0004-trees.md.
/// </summary>
/// <remarks>
/// On success, all data that either side had at the start is durable on the other. Very recent writes may still be in flight between
/// healthy replicas, so they are sent only if they are still missing after a short wait.
/// </remarks>
internal sealed class Exchange
{
    /// <summary>A range is copied instead of compared if one replica has at least this many times as many rows in it as the other.</summary>
    private const int CopyThresholdDivisor = 8;

    /// <summary>If the smaller side has more rows, the range is split first, so that an interrupted copy does not start again.</summary>
    private const int CopiedAgainMax = 2_048;

    /// <summary>The maximum number of ranges in one hash request.</summary>
    private const int RangesPerRequest = 64;

    /// <summary>A summed range with so few entries is read anew without being split first, which would cost more than it saves.</summary>
    private const int UnsplitEntriesMax = 1_024;

    /// <summary>About this many entries are read anew for one request.</summary>
    private const int ResetEntriesMax = 32 * 1_024;

    private readonly ExchangeTopic _topic;
    private readonly ReplicaRequests _replicas;
    private readonly ExchangeFigures _figures;
    private readonly TreeRequestHead _head;
    private readonly Func<Task> _pace;
    private readonly ExchangeClock _clock;
    private readonly InFlightRows _onTheirWay;
    private readonly RowDelivery _delivery;
    private readonly RangeCopy _copy;
    private readonly SumReset _reset;
    private readonly Stack<Item> _left = new();
    private int _cutsForPeer;
    private int _differentRanges;

    /// <param name="topic">The scope of the comparison.</param>
    /// <param name="replicas">Sends requests to the two replicas.</param>
    /// <param name="figures">The statistics to update.</param>
    /// <param name="salt">The salt of the short digests, new for each exchange.</param>
    /// <param name="pace">Awaited after each step, to limit the rows per second.</param>
    /// <param name="clock">Times the wait for in-flight writes.</param>
    public Exchange(ExchangeTopic topic, ReplicaRequests replicas, ExchangeFigures figures, ulong salt, Func<Task> pace, ExchangeClock clock)
    {
        _topic = topic;
        _replicas = replicas;
        _figures = figures;
        _head = new TreeRequestHead(topic.Table, topic.Cut, salt, topic.WithRecent);
        _pace = pace;
        _clock = clock;
        _onTheirWay = new InFlightRows(topic, replicas, figures, _head, clock);
        _delivery = new RowDelivery(topic, replicas, figures);
        _copy = new RangeCopy(replicas, figures, _head, _delivery, pace);
        _reset = new SumReset(topic, replicas, figures);
    }

    /// <param name="differentRangesMax">The exchange stops early once it has found different rows in this many ranges.</param>
    /// <returns>The first token that is not finished; null if all are.</returns>
    /// <exception cref="ExchangeFailedException">A replica did not reply, refused, or is not ready.</exception>
    /// <exception cref="MalformedDataException">A replica's reply was malformed.</exception>
    public async Task<Token?> RunAsync(int differentRangesMax = int.MaxValue)
    {
        foreach (var span in _topic.Group.Ranges.Reverse())
        {
            _left.Push(new Item(KeyRange.OfTokens(_topic.Table, span.Start, span.End)));
        }

        while (_differentRanges < differentRangesMax && _left.TryPeek(out var next))
        {
            if (next.Busy is not null)
            {
                await NarrowBusyAsync();
            }
            else if (next.IsToReset)
            {
                await ResetAsync();
            }
            else if (next.Differs is { } difference)
            {
                await ResolveAsync(_left.Pop(), difference.Mine, difference.Theirs);
            }
            else
            {
                await CompareAsync(TakeSome());
            }

            await _pace();
        }

        await SendMissingAsync();
        return _left.Count == 0 ? null : _left.Min(static item =>
            item.Range.Lower.Length < DataKey.TokenStartBytes ? Token.Minimum : DataKey.TokenOf(item.Range.Lower));
    }

    /// <summary>Pops the next batch of ranges that have not been compared yet.</summary>
    private List<Item> TakeSome()
    {
        var ranges = new List<Item>();
        while (ranges.Count < RangesPerRequest && _left.TryPeek(out var next) && next.Differs is null && (!next.Alone || ranges.Count == 0))
        {
            ranges.Add(_left.Pop());
            if (next.Alone)
            {
                break;
            }
        }

        return ranges;
    }

    /// <summary>Hashes the parts of the next busy ranges, or the ranges again. It pauses only when nothing is left to split.</summary>
    private async Task NarrowBusyAsync()
    {
        var taken = new List<Item>();
        for (var width = 0; width < BusyRange.PartsPerStep && _left.TryPeek(out var next) && next.Differs is not null;)
        {
            taken.Add(_left.Pop());
            width += next.Busy?.Parts ?? 1;
        }

        var splits = await Task.WhenAll(
            taken.Select(async item => item.Busy?.Parts > 1 ? await SplitAsync(_topic.Driver, item.Range) : []));
        var due = _clock.Now();
        var mayPause = splits.All(static bounds => bounds.Count == 0);
        var items = new List<Item>();
        foreach (var (item, bounds) in taken.Zip(splits))
        {
            if (bounds.Count > 0)
            {
                items.AddRange(item.Range.CutAt(bounds).Select(item.Part));
            }
            else if (item.Busy is { } busy && (mayPause || busy.RecheckAt <= due))
            {
                due = busy.RecheckAt > due ? busy.RecheckAt : due;
                items.Add(item.Part(item.Range) with { Rechecks = busy.Rechecks + 1, IsUnsplit = true });
            }
            else
            {
                items.Add(item);
            }
        }

        if (due - _clock.Now() is { Ticks: > 0 } pause)
        {
            await _clock.WaitAsync(pause);
        }

        await CompareAsync(items);
    }

    /// <summary>Has the next ranges that may be false alarms read anew, and compares them again. The others keep their places.</summary>
    private Task ResetAsync()
    {
        var (items, entries) = (new List<Item>(), 0L);
        while (items.Count < RangesPerRequest && entries < ResetEntriesMax && _left.TryPeek(out var next) && next.Differs is not null)
        {
            _left.Pop();
            entries += next.IsToReset ? next.Entries : 0;
            items.Add(next.IsToReset ? next with { Differs = null, IsReset = true } : next);
        }

        return CompareAsync(items, resets: true);
    }

    private async Task<IReadOnlyList<byte[]>> SplitAsync(NodeId node, KeyRange range) =>
        RangeBounds.Read(await _replicas.AskAsync(node, Verb.TreeSplit, RangeRequest(range)), range).Bounds;

    /// <summary>The positions of the first items that have not been compared yet, as many as fit in one request.</summary>
    private static List<int> ToHash(List<Item> items)
    {
        var positions = new List<int>();
        for (int i = 0, bytes = 0; i < items.Count && positions.Count < Limits.TreeRangesMax && bytes < Limits.TreeKeyBytesMax; i++)
        {
            if (items[i] is { Differs: null, Range: var range })
            {
                positions.Add(i);
                bytes += range.Lower.Length + range.Upper.Length;
            }
        }

        return positions;
    }

    /// <summary>Hashes popped items, and pushes back all that are not equal.</summary>
    private async Task CompareAsync(List<Item> items, bool resets = false)
    {
        var asked = ToHash(items);
        var ranges = asked.ConvertAll(i => items[i].Range);
        var request = new TreeHashRequest(_head, ranges);
        var (local, peer) = resets
            ? await _reset.RunAsync(request)
            : await _replicas.HashesAsync(_topic.Driver, _topic.Peer, Verb.TreeHash, request);
        _figures.Count(rangesCompared: ranges.Count, rowsRead: local.RowsRead + peer.RowsRead);
        var isCheap = BusyRange.IsCheap(local) && BusyRange.IsCheap(peer);

        // Push in reverse, so that differences are resolved in key order and a tombstone is sent before the rows that it shadows.
        for (var i = items.Count - 1; i >= 0; i--)
        {
            if (asked.BinarySearch(i) is not (>= 0 and var answer))
            {
                _left.Push(items[i]);
                continue;
            }

            var (mine, theirs) = (local.Hashes[answer], peer.Hashes[answer]);
            if (mine.Matches(theirs) && (mine.AwaitsCheck || theirs.AwaitsCheck) && !_topic.WithRecent && !items[i].IsReset)
            {
                _left.Push(items[i] with { Differs = (mine, theirs) });
            }
            else if (mine.Matches(theirs))
            {
                _figures.Count(rangesEqual: 1);
            }
            else if (ranges.Count > 1 && (_topic.WithRecent ? !mine.IsKnown || !theirs.IsKnown : !mine.IsKnown && !theirs.IsKnown))
            {
                // The hash may be unknown only because this range shared one request's limits with other ranges, so retry it in a request of its own.
                _left.Push(items[i] with { Alone = true });
            }
            else
            {
                var busy = isCheap ? BusyRange.Of(items[i].Range, mine, theirs, items[i].Rechecks, _clock.Now()) : null;
                _left.Push(items[i] with { Differs = (mine, theirs), Busy = busy });
            }
        }
    }

    private Task ResolveAsync(Item item, RangeHash mine, RangeHash theirs) =>
        _topic.DryRun ? DescendAsync(item, theirs)
        : HasLittle(mine, theirs) ? CopyAsync(item.Range, _topic.Driver, mine, _topic.Peer, theirs)
        : HasLittle(theirs, mine) ? CopyAsync(item.Range, _topic.Peer, theirs, _topic.Driver, mine)
        : DescendAsync(item, theirs);

    /// <summary>Whether copying is cheaper than comparing: one side's range is empty or, while a replica recovers lost data, much smaller. At other times,
    /// recent rows may be in flight and must be compared individually.</summary>
    private bool HasLittle(RangeHash one, RangeHash other) => _topic.WithRecent
        ? one.IsKnown && one.Count <= Math.Min((other.IsKnown ? other.Count : Limits.TreeRowsMax) / CopyThresholdDivisor, CopiedAgainMax)
        : one.IsEmpty && other is { IsKnown: true, HasRecent: false };

    /// <summary>Copies the range both ways, from the side with fewer rows first. In the other order, it would send back the rows it just got.</summary>
    private async Task CopyAsync(KeyRange range, NodeId one, RangeHash little, NodeId other, RangeHash much)
    {
        _differentRanges++;
        if (!little.IsEmpty)
        {
            await TransferAsync(() => _copy.RunAsync(range, one, other, little.Count));
        }

        if (await TransferAsync(() => _copy.RunAsync(range, other, one, much.IsKnown ? much.Count : null)) is { } rest)
        {
            CutForPeer(1);
            _left.Push(new Item(rest));
        }
    }

    /// <summary>Splits the range at this node's leaf boundaries or else the peer's. If neither splits it, goes on to its rows.</summary>
    private async Task DescendAsync(Item item, RangeHash theirs)
    {
        var range = item.Range;
        var bounds = await SplitAsync(_topic.Driver, range);
        if (bounds.Count == 0 && (!theirs.IsKnown || theirs.Count > Limits.TreeRowsMax))
        {
            bounds = await SplitAsync(_topic.Peer, range);
            CutForPeer(bounds.Count);
        }

        if (bounds.Count > 0)
        {
            foreach (var part in Enumerable.Reverse(range.CutAt(bounds)))
            {
                _left.Push(item.Part(part) with { Rechecks = item.Rechecks });
            }
        }
        else if (item.MayBeFalseAlarm)
        {
            _left.Push(item with { IsUnsplit = true });
        }
        else
        {
            await CompareRowsAsync(range);
        }
    }

    /// <param name="range">A range of at most one leaf.</param>
    private async Task CompareRowsAsync(KeyRange range)
    {
        var local = RowSummaries.Read(await _replicas.AskAsync(_topic.Driver, Verb.RowDigests, RangeRequest(range)), range);
        _figures.Count(rowsRead: local.RowsRead);
        if (local.CutAt is { } cut)
        {
            PushHalves(range, cut);
            return;
        }

        var request = new RowDifferenceRequest(_head, range, [.. local.Rows.Select(static row => row.Digest)]).ToBytes();
        var (unknown, others) = RowDifference.Read(await _replicas.AskAsync(_topic.Peer, Verb.RowDifference, request), range, local.Rows.Count);
        _figures.Count(rowsRead: others.RowsRead);
        if (others.CutAt is { } theirCut)
        {
            CutForPeer(1);
            PushHalves(range, theirCut);
            return;
        }

        var transfers = RowComparison.Compare(local.Rows, unknown, others.Rows);
        var different = DistinctKeys(transfers);
        _figures.Count(rowsDifferent: different);
        _differentRanges += different > 0 ? 1 : 0;
        for (var added = 0; added < transfers.Waiting.Count;)
        {
            added = await _onTheirWay.AddAsync(transfers.Waiting, added);
            if (_onTheirWay.IsFull)
            {
                await SendMissingAsync();
            }
        }

        if (_topic.DryRun)
        {
            return;
        }

        await SendAsync(transfers.ToPeer, _topic.Driver, _topic.Peer);
        await SendAsync(transfers.ToLocal, _topic.Peer, _topic.Driver);
        await RecheckAsync(transfers.LookAgain);
    }

    /// <summary>Compares rows again after one side's version was sent, and sends those that still differ both ways.</summary>
    private async Task RecheckAsync(IReadOnlyList<byte[]> keys)
    {
        for (var done = 0; done < keys.Count;)
        {
            var some = RowFetchRequest.NextBatch(keys, done);
            done += some.Count;
            var different = await StillDifferentAsync(some);
            await SendAsync(different, _topic.Driver, _topic.Peer);
            await SendAsync(different, _topic.Peer, _topic.Driver);
        }
    }

    private async Task<List<byte[]>> StillDifferentAsync(List<byte[]> keys)
    {
        var request = new RowFetchRequest(_head, keys).ToBytes();
        var (here, there) = await _replicas.AskBothAsync(_topic.Driver, _topic.Peer, Verb.RowRecheck, request);
        var (local, peer) = (KeyDigests.Read(here, keys.Count).Digests, KeyDigests.Read(there, keys.Count).Digests);
        _figures.Count(rowsRead: 2 * keys.Count);
        return [.. keys.Where((_, index) => local[index] != peer[index])];
    }

    /// <summary>Waits for the rows that seemed to be in flight, and sends those that have not arrived.</summary>
    private async Task SendMissingAsync()
    {
        var (peerLacks, localLacks) = await _onTheirWay.SettleAsync();
        _figures.Count(rowsDifferent: peerLacks.Concat(localLacks).Distinct(KeyComparer.Instance).Count());
        if (!_topic.DryRun)
        {
            await SendAsync(peerLacks, _topic.Driver, _topic.Peer);
            await SendAsync(localLacks, _topic.Peer, _topic.Driver);
        }
    }

    private async Task SendAsync(IReadOnlyList<byte[]> keys, NodeId source, NodeId target)
    {
        for (var sent = 0; sent < keys.Count;)
        {
            sent += await TransferAsync(async () =>
            {
                var fetched = await _replicas.FetchAsync(source, _head, keys, sent);
                await _delivery.SendAsync(target, fetched);
                return fetched.Keys;
            });
        }
    }

    private Task<T> TransferAsync<T>(Func<Task<T>> transfer) => _topic.Permits?.RunAsync(transfer) ?? transfer();

    private void CutForPeer(int cuts)
    {
        _cutsForPeer += cuts;
        if (_cutsForPeer > Limits.TreeCutsMax)
        {
            throw new ExchangeFailedException($"{_topic.Peer} keeps asking for ranges to be split.");
        }
    }

    private byte[] RangeRequest(KeyRange range) => new TreeRangeRequest(_head, range).ToBytes();

    private static int DistinctKeys(RowTransfers transfers) =>
        transfers.ToPeer.Concat(transfers.ToLocal).Distinct(KeyComparer.Instance).Count();

    private void PushHalves(KeyRange range, byte[] cut)
    {
        _left.Push(new Item(new KeyRange(cut, range.Upper)));
        _left.Push(new Item(new KeyRange(range.Lower, cut)));
    }

    /// <summary>A work item: a range still to be compared, or one known to differ.</summary>
    /// <param name="Range">The key range.</param>
    private sealed record Item(KeyRange Range)
    {
        /// <summary>Whether the range must be hashed in a request of its own.</summary>
        public bool Alone { get; init; }

        public (RangeHash Mine, RangeHash Theirs)? Differs { get; init; }

        /// <summary>Set if writes in flight may explain the difference.</summary>
        public BusyRange? Busy { get; init; }

        /// <summary>See <see cref="BusyRange.Rechecks"/>.</summary>
        public int Rechecks { get; init; }

        /// <summary>Whether the range is known to be about one leaf.</summary>
        public bool IsUnsplit { get; init; }

        /// <summary>Whether this exchange has had the range's summed leaves read anew.</summary>
        public bool IsReset { get; init; }

        /// <summary>The larger of the two replicas' counts.</summary>
        public long Entries => Differs is var (mine, theirs) ? Math.Max(mine.Count, theirs.Count) : 0;

        public bool MayBeFalseAlarm => !IsReset
            && Differs is ({ IsKnown: true, IsEmpty: false } mine, { IsKnown: true, IsEmpty: false } theirs)
            && (mine.IsSummed || theirs.IsSummed);

        public bool IsToReset => MayBeFalseAlarm && Busy is null && (IsUnsplit || Entries <= UnsplitEntriesMax);

        /// <summary>Returns a part of the range, to be compared.</summary>
        public Item Part(KeyRange part) => new(part) { IsReset = IsReset };
    }
}
