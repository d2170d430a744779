using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Repair.Exchanges;

namespace Coterie.Repair.Inspections;

/// <summary>
/// Inspects two replicas' Merkle trees one range at a time, to show a user what a repair would find. Sends the same requests as an
/// <see cref="Exchange"/> but changes nothing. Recent writes are shown like any others.
/// </summary>
/// <param name="messenger">Reaches both replicas by message, even if one is this node.</param>
/// <param name="self">This node.</param>
/// <param name="table">The table to inspect.</param>
/// <param name="shared">The token ranges that both replicas hold, in order.</param>
/// <param name="left">One replica.</param>
/// <param name="right">The other replica.</param>
/// <param name="salt">The digest salt, new for each inspection.</param>
public sealed class MerkleInspection(
    IMessenger messenger, NodeId self, StorageId table, IReadOnlyList<TokenSpan> shared, NodeId left, NodeId right, ulong salt)
{
    /// <summary>The maximum number of subranges per step; small, because they are displayed to a user.</summary>
    public const int PartsMax = 4;

    /// <summary>The maximum number of differing rows listed per step.</summary>
    public const int RowsMax = 50;

    private const int RangesPerRequest = 64;

    /// <summary>The rows of a range with summed leaves are read if it has at most this many entries.</summary>
    private const int ReadEntriesMax = 32 * 1_024;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    private readonly TreeRequestHead _head = new(table, Cut: 0, salt, WithRecent: true);

    /// <summary>All keys of the table.</summary>
    public KeyRange Whole { get; } = KeyRange.OfTokens(table, Token.Minimum, new Token(long.MaxValue));

    /// <exception cref="ExchangeFailedException">A replica did not reply.</exception>
    /// <exception cref="MalformedDataException">A replica's reply was malformed.</exception>
    public async Task<TreeLook> LookAsync(KeyRange range, CancellationToken cancellationToken)
    {
        var replicas = Replicas(cancellationToken);
        var spans = TreeCuts.Within(shared.Select(span => KeyRange.OfTokens(table, span.Start, span.End)), range);
        var pieces = spans.Count == 1 ? await CutAsync(replicas, spans[0]) : spans;
        if (pieces.Count == 1)
        {
            var (leaf, cut) = await LeafAsync(replicas, pieces[0]);
            if (cut is null)
            {
                var (mine, theirs) = await HashesAsync(replicas, pieces);
                return new TreeLook(range, mine[0], theirs[0], [], leaf);
            }

            pieces = pieces[0].CutAt([cut]);
        }

        var parts = await PartsAsync(replicas, TreeCuts.Group(pieces, PartsMax));
        return new TreeLook(range, TreeCuts.Sum(parts.Select(static part => part.Left)), TreeCuts.Sum(parts.Select(static part => part.Right)), parts, null);
    }

    /// <summary>Fetches a row from both replicas. A side is null if that replica does not have it.</summary>
    /// <exception cref="ExchangeFailedException">A replica did not reply.</exception>
    /// <exception cref="MalformedDataException">A replica's reply was malformed.</exception>
    public async Task<(byte[]? Left, byte[]? Right)> RowAsync(byte[] key, CancellationToken cancellationToken)
    {
        var replicas = Replicas(cancellationToken);
        return (await FetchAsync(replicas, left, key), await FetchAsync(replicas, right, key));
    }

    private ReplicaRequests Replicas(CancellationToken cancellationToken) => new(messenger, self, MaxWait, new ExchangeFigures(), cancellationToken);

    /// <summary>Splits the range at the first replica's leaf boundaries or, if it is a single leaf there, at the second replica's.</summary>
    private async Task<List<KeyRange>> CutAsync(ReplicaRequests replicas, KeyRange range)
    {
        foreach (var node in new[] { left, right })
        {
            var cuts = RangeBounds.Read(await replicas.AskAsync(node, Verb.TreeSplit, RangeRequest(range)), range);
            if (cuts.Bounds.Count > 0)
            {
                return range.CutAt(cuts.Bounds);
            }
        }

        return [range];
    }

    private async Task<List<TreePart>> PartsAsync(ReplicaRequests replicas, List<List<KeyRange>> groups)
    {
        var (mine, theirs) = await HashesAsync(replicas, [.. groups.SelectMany(static group => group)]);
        var parts = new List<TreePart>();
        var at = 0;
        foreach (var group in groups)
        {
            parts.Add(new TreePart(
                new KeyRange(group[0].Lower, group[^1].Upper),
                TreeCuts.Sum(mine.GetRange(at, group.Count)),
                TreeCuts.Sum(theirs.GetRange(at, group.Count))));
            at += group.Count;
        }

        return parts;
    }

    /// <summary>
    /// Summed hashes that differ prove nothing. In a small range they are replaced by the hashes of the rows. In a large one they are
    /// returned as unknown, and the user can step down into them.
    /// </summary>
    private async Task<(List<RangeHash> Left, List<RangeHash> Right)> HashesAsync(ReplicaRequests replicas, List<KeyRange> ranges)
    {
        var pairs = await AskHashesAsync(replicas, _head, ranges, RangesPerRequest);
        if (pairs.Exists(IsSummed) && pairs.Sum(static pair => (double)Math.Max(pair.Left.Count, pair.Right.Count)) <= ReadEntriesMax)
        {
            // One request may read only a few leaves.
            pairs = await AskHashesAsync(replicas, _head with { OfRows = true }, ranges, perRequest: 1);
        }

        pairs = pairs.ConvertAll(static pair => IsSummed(pair) && !pair.Left.Matches(pair.Right) ? default : pair);
        return (pairs.ConvertAll(static pair => pair.Left), pairs.ConvertAll(static pair => pair.Right));

        static bool IsSummed((RangeHash Left, RangeHash Right) pair) => pair.Left.IsSummed || pair.Right.IsSummed;
    }

    private async Task<List<(RangeHash Left, RangeHash Right)>> AskHashesAsync(
        ReplicaRequests replicas, TreeRequestHead head, List<KeyRange> ranges, int perRequest)
    {
        var pairs = new List<(RangeHash, RangeHash)>();
        foreach (var some in ranges.Chunk(perRequest))
        {
            var (mine, theirs) = await replicas.HashesAsync(left, right, Verb.TreeHash, new TreeHashRequest(head, some));
            pairs.AddRange(mine.Hashes.Zip(theirs.Hashes));
        }

        return pairs;
    }

    /// <summary>Compares a leaf's rows, or returns a split key if one replica has too many for one reply.</summary>
    private async Task<(LeafLook? Leaf, byte[]? Cut)> LeafAsync(ReplicaRequests replicas, KeyRange range)
    {
        var mine = await RowsAsync(replicas, left, range);
        var theirs = await RowsAsync(replicas, right, range);
        return (mine.CutAt ?? theirs.CutAt) is { } cut ? (null, cut) : (TreeCuts.Compare(mine.Rows, theirs.Rows, RowsMax), null);
    }

    private async Task<RowSummaries> RowsAsync(ReplicaRequests replicas, NodeId node, KeyRange range) =>
        RowSummaries.Read(await replicas.AskAsync(node, Verb.RowDigests, RangeRequest(range)), range);

    private async Task<byte[]?> FetchAsync(ReplicaRequests replicas, NodeId node, byte[] key)
    {
        var fetched = FetchedRows.OfKeys(await replicas.AskAsync(node, Verb.RowFetch, new RowFetchRequest(_head, [key]).ToBytes()), [key]);
        return fetched.Rows == 0 ? null : RowIn(fetched.Entries.Span);
    }

    private static byte[] RowIn(ReadOnlySpan<byte> entries)
    {
        var reader = new ByteReader(entries);
        Check.That(EntryList.TryRead(ref reader, out _, out var row));
        return row.ToArray();
    }

    private byte[] RangeRequest(KeyRange range) => new TreeRangeRequest(_head, range).ToBytes();
}

/// <summary>Two replicas' Merkle trees at one range: its subranges with both hashes or, for a leaf, its rows.</summary>
/// <param name="Range">The inspected range.</param>
/// <param name="Left">The whole range's hash on one replica; unknown if any subrange's is.</param>
/// <param name="Right">The whole range's hash on the other replica.</param>
/// <param name="Parts">The subranges in key order; empty for a leaf.</param>
/// <param name="Leaf">The row comparison; null unless the range is a leaf.</param>
public sealed record TreeLook(KeyRange Range, RangeHash Left, RangeHash Right, IReadOnlyList<TreePart> Parts, LeafLook? Leaf);

/// <summary>A subrange with its hash on each replica.</summary>
public sealed record TreePart(KeyRange Range, RangeHash Left, RangeHash Right)
{
    /// <summary>Whether both hashes are known and equal.</summary>
    public bool IsEqual => Left.Matches(Right);
}

/// <summary>The comparison of one Merkle leaf's rows on two replicas.</summary>
/// <param name="Left">The row count on one replica.</param>
/// <param name="Right">The row count on the other replica.</param>
/// <param name="Different">The number of rows that differ or exist on one side only.</param>
/// <param name="Rows">The first differing rows, in key order.</param>
public sealed record LeafLook(int Left, int Right, int Different, IReadOnlyList<RowPair> Rows);

/// <summary>A row that differs between two replicas.</summary>
/// <param name="Left">One replica's version; null if it has none.</param>
/// <param name="Right">The other replica's version; null if it has none.</param>
public sealed record RowPair(byte[] Key, RowSummary? Left, RowSummary? Right);
