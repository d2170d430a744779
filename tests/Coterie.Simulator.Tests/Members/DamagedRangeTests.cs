using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Tests.Members;

public sealed class DamagedRangeTests
{
    private const int Keys = 60;

    /// <summary>A former member of a Raft group deletes its rows after a minute. The damage appears before that.</summary>
    [Fact]
    public void Damaged_rows_are_deleted_when_their_range_has_moved() => Script.Run(new() { Configure = Hurried.Members }, static script =>
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {new Replication(3)} AND consistency = 'global'",
            "CREATE TABLE k.t (k int PRIMARY KEY)");
        script.Must([.. Enumerable.Range(0, Keys).Select(static key => $"INSERT INTO k.t (k) VALUES ({key})")]);
        var old = script.Cluster.Nodes.ToList();
        script.Cluster.Join();
        script.Cluster.AwaitServing(Script.Limit);
        var before = old.Sum(CountRows);

        old.ForEach(static node => node.Disk.IsDamaged = static (area, _) => area == StorageArea.Data);
        script.Wait(70);
        old.ForEach(static node => node.Disk.IsDamaged = null);

        Assert.InRange(old.Sum(CountRows), 2 * Keys, before - 1);
    });

    private static int CountRows(SimulatedNode node)
    {
        using var rows = node.Engine!.Scan(StorageArea.Data, [0], [0xFF], reverse: false);
        var count = 0;
        while (rows.MoveNext())
        {
            count++;
        }

        return count;
    }
}
