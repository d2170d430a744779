using System.Globalization;
using System.Text;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Messages;
using Coterie.Repair;
using Coterie.Repair.Exchanges;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Stories;

/// <summary>Chapter 4. Two replicas differ in one row that nobody reads, and an anti-entropy exchange finds it.</summary>
/// <param name="Newer">The node that has "coffee".</param>
/// <param name="Levels">The comparisons of the exchange, from the root down to the rows of one leaf.</param>
/// <param name="Hashes">All hashes that the exchange compared, of ranges and of rows.</param>
/// <param name="Bytes">The size of all messages of the exchange.</param>
/// <param name="Before">The older replica's value before the exchange.</param>
/// <param name="After">The same after the exchange.</param>
public sealed record MerkleStory(
    int Rows, string Newer, IReadOnlyList<MerkleLevel> Levels, long Hashes, long RowsSent, long Bytes, string Before, string After)
{
    private const int RowsPerPartition = 1_000;
    private const string Key = "p = 7 AND c = 617";

    /// <param name="rows">A multiple of 1,000, and at least 8,000.</param>
    public static MerkleStory Record(int rows)
    {
        var frames = new List<(Verb Verb, byte[] Body)>();
        var story = new StoryCluster(2, _ => new FrameTampering((verb, header, body) =>
        {
            if (verb is Verb.TreeHash or Verb.RowDifference)
            {
                frames.Add((verb, body));
            }

            return (header, body);
        }));
        Fill(story, rows);

        // The first exchange hashes the leaves, as background repair would. It also shows which node drives the exchanges.
        var newer = story.Nodes.Single(node => Repair(story, node) is not null);
        var older = story.Nodes.Single(node => node != newer);
        story.CutOff(newer);
        story.Ask(newer, $"UPDATE s.t SET v = 'coffee' WHERE {Key}", ConsistencyLevel.One);
        story.Simulation.RunFor(TimeSpan.FromMinutes(2));
        var before = ValueAt(story, older);
        story.Heal();
        story.Simulation.RunFor(TimeSpan.FromSeconds(10));

        frames.Clear();
        var figures = Repair(story, newer)!;
        var asked = frames.Chunk(2).Select(static pair => (pair[0].Verb, Request: pair[0].Body, Reply: pair[1].Body)).ToList();
        var ranges = asked.Where(static one => one.Verb == Verb.TreeHash).Select(one => OfRanges(story, newer, one.Request, one.Reply));
        var leaves = asked.Where(static one => one.Verb == Verb.RowDifference)
            .Select(static one => (Request: RowDifferenceRequest.Read(one.Request), one.Reply)).ToList();
        List<MerkleLevel> levels = [.. ranges, OfRows(leaves[0].Request, leaves[0].Reply)];
        var hashes = figures.RangesCompared + leaves.Sum(static one => one.Request.Digests.Length);
        story.CutOff(newer);
        return new MerkleStory(
            rows, StoryCluster.NameOf(newer), levels, hashes, figures.RowsSent, figures.BytesSent, before, ValueAt(story, older));
    }

    private static void Fill(StoryCluster story, int rows)
    {
        story.Create("s", "p int, c int, v text, PRIMARY KEY (p, c)");
        for (var p = 0; p < rows / RowsPerPartition; p++)
        {
            var updates = Enumerable.Range(0, RowsPerPartition).Select(c => $"UPDATE s.t SET v = 'tea' WHERE p = {p} AND c = {c};");
            story.Ask(story.Nodes[0], $"BEGIN UNLOGGED BATCH {string.Concat(updates)} APPLY BATCH", ConsistencyLevel.All);
        }

        story.Simulation.RunFor(TimeSpan.FromMinutes(2));
    }

    /// <summary>Reads the row from a node that is cut off, so that the read repairs nothing.</summary>
    private static string ValueAt(StoryCluster story, SimulatedNode node) =>
        Encoding.UTF8.GetString(story.Ask(node, $"SELECT v FROM s.t WHERE {Key}", ConsistencyLevel.One)[0][0]);

    /// <summary>Runs the exchange that this node drives, as <c>coterie repair</c> does. Returns null if the other node drives it.</summary>
    private static ExchangeFigures? Repair(StoryCluster story, SimulatedNode node)
    {
        var run = new RepairRun("s", "t", dryRun: false);
        node.Machine.Process!.Post(() => node.Node!.Repair!.Begin(run));
        story.Await(() => run.IsDone, "the exchange did not end");
        var part = run.Parts().SingleOrDefault();
        StoryCluster.Require(part?.Failure is null, $"the exchange failed: {part?.Failure}");
        return part?.Figures;
    }

    /// <summary>The driver's own hashes never cross the network, so it gets the request again. The exchange has not changed its rows.</summary>
    private static MerkleLevel OfRanges(StoryCluster story, SimulatedNode driver, byte[] request, byte[] reply)
    {
        var count = TreeHashRequest.Read(request).Ranges.Count;
        var node = driver.Node!;
        var own = story.Simulation.Run(
            driver.Machine.Process!,
            async () => await node.Messenger!.AskAsync(node.Id, Verb.TreeHash, request, StoryCluster.MaxWait, CancellationToken.None),
            StoryCluster.MaxWait);
        var (newer, older) = (RangeHashes.Read(own.Body, count).Hashes, RangeHashes.Read(reply, count).Hashes);
        var differs = Enumerable.Range(0, count).Single(i => newer[i].Hash != older[i].Hash);
        return new MerkleLevel(count, differs, newer[differs].Count, Short(newer[differs].Hash), Short(older[differs].Hash));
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
