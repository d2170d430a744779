using System.Text;
using Coterie.Model.Consistency;
using Coterie.Model.Rows;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Stories;

/// <summary>Chapter 3. B takes a write while it is cut off. After the network has healed, a read asks all three replicas.</summary>
/// <param name="Start">The stored cell on A, B and C at the start.</param>
/// <param name="Before">The cells just before the read.</param>
/// <param name="After">The cells when the read returns.</param>
public sealed record ReadRepairStory(
    IReadOnlyList<StoryCell> Start, IReadOnlyList<StoryCell> Before, string Returned, IReadOnlyList<StoryCell> After)
{
    public static ReadRepairStory Record()
    {
        var story = new StoryCluster(3);
        var (a, b) = (story.Nodes[0], story.Nodes[1]);
        story.Create("s", "k int PRIMARY KEY, v text");
        story.Ask(a, "UPDATE s.t SET v = 'tea' WHERE k = 1", ConsistencyLevel.All);
        var start = Stored();

        story.Simulation.RunFor(TimeSpan.FromMinutes(1));
        story.CutOff(b);
        story.Ask(b, "UPDATE s.t SET v = 'coffee' WHERE k = 1", ConsistencyLevel.One);
        story.Simulation.RunFor(TimeSpan.FromSeconds(30));
        story.Heal();
        story.Simulation.RunFor(TimeSpan.FromSeconds(10));
        var before = Stored();

        var returned = Encoding.UTF8.GetString(story.Ask(a, "SELECT v FROM s.t WHERE k = 1", ConsistencyLevel.All)[0][0]);
        return new ReadRepairStory(start, before, returned, Stored());

        List<StoryCell> Stored() => [.. story.Nodes.Select(StoryCell.Of)];
    }
}

/// <summary>A stored value with its timestamp, in microseconds since 1970.</summary>
public sealed record StoryCell(string Value, long Timestamp)
{
    /// <summary>Reads the only cell in the node's own store.</summary>
    internal static StoryCell Of(SimulatedNode node)
    {
        using var cursor = node.Engine!.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
        StoryCluster.Require(cursor.MoveNext(), "a store is empty");
        var reader = new RowReader(cursor.Value);
        StoryCluster.Require(reader.MoveNext(), "a row has no cell");
        return new StoryCell(Encoding.UTF8.GetString(reader.Cell.Value), reader.Cell.Timestamp.Microseconds);
    }
}
