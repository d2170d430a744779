using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Stories;

/// <summary>
/// Chapter 6. C takes an order while it is cut off, and a hint delivers it after a later one. One reader follows the table by the time of
/// each order, and one follows its feed. Both read through A at QUORUM, a minute after each step.
/// </summary>
public sealed record FeedStory(FeedStep Start, FeedStep Cut, FeedStep Later, FeedStep Heal, FeedStep Next)
{
    public static FeedStory Record()
    {
        var story = new StoryCluster(3, hints: true);
        var (a, c) = (story.Nodes[0], story.Nodes[2]);
        story.Create("s", "k int, at timestamp, item text, PRIMARY KEY (k, at)", tableOptions: "WITH feed = {'shards': 1}");
        var (byTime, byFeed) = (new List<StoryRow>(), new List<StoryRow>());

        var start = Order(a, "tea", ConsistencyLevel.Quorum);
        story.CutOff(c);
        var cut = Order(c, "coffee", ConsistencyLevel.One);
        var later = Order(a, "milk", ConsistencyLevel.Quorum);
        story.Heal();
        var heal = Observe();
        return new FeedStory(start, cut, later, heal, Order(a, "sugar", ConsistencyLevel.Quorum));

        FeedStep Order(SimulatedNode node, string item, ConsistencyLevel level)
        {
            story.Ask(node, $"INSERT INTO s.t (k, at, item) VALUES (1, toTimestamp(now()), '{item}')", level);
            return Observe();
        }

        FeedStep Observe()
        {
            story.Simulation.RunFor(TimeSpan.FromMinutes(1));
            var stored = story.Nodes.Select(node => Read(node, "SELECT at, item FROM s.t WHERE k = 1", ConsistencyLevel.One)).ToList();
            Poll(byTime, "SELECT at, item FROM s.t WHERE k = 1 AND at");
            Poll(byFeed, "SELECT feed_seq, item FROM s.t_feed WHERE feed_shard = 0 AND feed_seq");
            return new FeedStep(stored, [.. byTime], [.. byFeed]);
        }

        void Poll(List<StoryRow> seen, string query) =>
            seen.AddRange(Read(a, $"{query} > {seen.LastOrDefault().Position}", ConsistencyLevel.Quorum));

        StoryRow[] Read(SimulatedNode node, string query, ConsistencyLevel level) =>
        [
            .. story.Ask(node, query, level)
                .Select(static row => new StoryRow(BinaryPrimitives.ReadInt64BigEndian(row[0]), Encoding.UTF8.GetString(row[1]))),
        ];
    }
}

/// <summary>The rows on A, B and C after a step, and all that each reader has got so far.</summary>
public sealed record FeedStep(IReadOnlyList<IReadOnlyList<StoryRow>> Stored, IReadOnlyList<StoryRow> ByTime, IReadOnlyList<StoryRow> ByFeed);

/// <summary>An order with its position: milliseconds since 1970 in the table, and its number in the feed.</summary>
public readonly record struct StoryRow(long Position, string Item);
