using System.Globalization;
using System.Text;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Repair.Exchanges;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Storage.Merkle;

namespace Coterie.Simulator.Stories;

/// <summary>Chapter 4. Two replicas differ in one row. No read repairs it, and a Merkle tree exchange finds it.</summary>
/// <param name="Newer">The node that has "coffee".</param>
/// <param name="Levels">The comparisons of the exchange, from the root down to the rows of one leaf.</param>
/// <param name="Hashes">The hashes that the exchange compared until it had found the row, of ranges and of rows.</param>
/// <param name="Bytes">The size of all messages of the exchange.</param>
/// <param name="Before">The older replica's value before the exchange.</param>
/// <param name="After">The same after the exchange.</param>
/// <param name="MendedHash">The older replica's root hash after the exchange.</param>
public sealed record MerkleStory(
    int Rows,
    string Newer,
    IReadOnlyList<MerkleLevel> Levels,
    long Hashes,
    long RowsSent,
    long Bytes,
    string Before,
    string After,
    string MendedHash)
{
    private const int RowsPerPartition = 1_000;
    private const string Key = "p = 7 AND c = 617";

    /// <param name="rows">A multiple of 1,000, and at least 8,000.</param>
    public static MerkleStory Record(int rows)
    {
        var frames = new List<(Verb Verb, byte[] Body)>();
        var story = new StoryCluster(2, repairs: true, _ => new FrameTampering((verb, header, body) =>
        {
            if (verb is Verb.TreeHash or Verb.RowDifference)
            {
                frames.Add((verb, body));
            }

            return (header, body);
        }));
        Fill(story, rows);

        // The node that drives the exchanges gets the newer value.
        var newer = story.Nodes.Single(static node => Totals(node).RangesCompared > 0);
        var older = story.Nodes.Single(node => node != newer);
        story.CutOff(newer);
        story.Ask(newer, $"UPDATE s.t SET v = 'coffee' WHERE {Key}", ConsistencyLevel.One);
        story.Simulation.RunFor(TimeSpan.FromMinutes(2));
        Rehash(story, newer);
        Rehash(story, older);
        var before = ValueAt(story, older);
        story.Heal();

        frames.Clear();
        var start = Totals(newer);
        story.Await(() => Totals(newer).RowsSent > start.RowsSent, "no exchange sent the row");
        var end = Totals(newer);
        var asked = frames.Chunk(2).Select(static pair => (pair[0].Verb, Request: pair[0].Body, Reply: pair[1].Body)).ToList();
        var ranges = asked.Where(static one => one.Verb == Verb.TreeHash).Select(one => OfRanges(story, newer, one.Request, one.Reply));
        var leaf = asked.First(static one => one.Verb == Verb.RowDifference);
        List<MerkleLevel> levels = [.. ranges, OfRows(RowDifferenceRequest.Read(leaf.Request), leaf.Reply)];
        var hashes = end.RangesCompared - start.RangesCompared + levels[^1].Parts;
        var mended = Short(HashesAt(story, older, asked[0].Request)[0].Hash);
        story.CutOff(newer);
        var (sent, bytes) = (end.RowsSent - start.RowsSent, end.BytesSent - start.BytesSent);
        return new MerkleStory(rows, StoryCluster.NameOf(newer), levels, hashes, sent, bytes, before, ValueAt(story, older), mended);
    }

    private static void Fill(StoryCluster story, int rows)
    {
        story.Create("s", "p int, c int, v text, PRIMARY KEY (p, c)");
        for (var p = 0; p < rows / RowsPerPartition; p++)
        {
            var updates = Enumerable.Range(0, RowsPerPartition).Select(c => $"UPDATE s.t SET v = 'tea' WHERE p = {p} AND c = {c};");
            story.Ask(story.Nodes[0], $"BEGIN UNLOGGED BATCH {string.Concat(updates)} APPLY BATCH", ConsistencyLevel.All);
        }

        // Let the nodes hash their leaves and compare them once.
        story.Simulation.RunFor(TimeSpan.FromMinutes(4));
    }

    /// <summary>Has a node read its summed leaves anew, because the chapter shows the hashes of rows, and exact counts.</summary>
    private static void Rehash(StoryCluster story, SimulatedNode replica)
    {
        var table = replica.Node!.Metadata.Table("s", "t")!.StorageId;
        var whole = KeyRange.OfTokens(table, Token.Minimum, new Token(long.MaxValue));
        var summed = replica.Node.Leaves.Survey.From(whole.Lower, int.MaxValue).Where(static leaf => leaf.State == LeafState.Summed);
        foreach (var some in summed.Select(leaf => whole.Within(leaf.Start, leaf.End)).Chunk(64))
        {
            HashesAt(story, replica, new TreeHashRequest(new(table, Cut: 0, Salt: 1, WithRecent: true), some).ToBytes(), Verb.TreeRehash);
        }
    }

    /// <summary>Reads the row from a node that is cut off, so that the read repairs nothing.</summary>
    private static string ValueAt(StoryCluster story, SimulatedNode node) =>
        Encoding.UTF8.GetString(story.Ask(node, $"SELECT v FROM s.t WHERE {Key}", ConsistencyLevel.One)[0][0]);

    private static ExchangeFigures Totals(SimulatedNode node) => node.Node!.Counters.Repair.Total();

    /// <summary>The driver's own hashes never cross the network, so it is asked again. Its rows have not changed.</summary>
    private static MerkleLevel OfRanges(StoryCluster story, SimulatedNode driver, byte[] request, byte[] reply)
    {
        var newer = HashesAt(story, driver, request);
        var count = newer.Count;
        var older = RangeHashes.Read(reply, count).Hashes;
        var differs = Enumerable.Range(0, count).Single(i => newer[i].Hash != older[i].Hash);
        return new MerkleLevel(count, differs, newer[differs].Count, Short(newer[differs].Hash), Short(older[differs].Hash));
    }

    private static IReadOnlyList<RangeHash> HashesAt(StoryCluster story, SimulatedNode replica, byte[] request, Verb verb = Verb.TreeHash)
    {
        var node = replica.Node!;
        var reply = story.Simulation.Run(
            replica.Machine.Process!,
            async () => await node.Messenger!.AskAsync(node.Id, verb, request, StoryCluster.MaxWait, CancellationToken.None),
            StoryCluster.MaxWait);
        return RangeHashes.Read(reply.Body, TreeHashRequest.Read(request).Ranges.Count).Hashes;
    }

    private static MerkleLevel OfRows(RowDifferenceRequest request, byte[] reply)
    {
        var (unknown, others) = RowDifference.Read(reply, request.Range, request.Digests.Length);
        var differs = unknown.Single();
        return new MerkleLevel(request.Digests.Length, differs, 1, Short(request.Digests[differs]), Short(others.Rows.Single().Digest));
    }

    private static string Short(UInt128 hash) => ((ushort)hash).ToString("x4", CultureInfo.InvariantCulture);
}

/// <summary>One round of comparison, in which exactly one part differed.</summary>
/// <param name="Parts">The number of hashes compared.</param>
/// <param name="Differs">The index of the part that differed.</param>
/// <param name="Rows">The number of rows in that part.</param>
/// <param name="NewerHash">The last four hexadecimal digits of that part's hash on the replica that has "coffee".</param>
public sealed record MerkleLevel(int Parts, int Differs, long Rows, string NewerHash, string OlderHash);
