using System.Buffers;
using System.Buffers.Binary;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Carts;

/// <summary>Replicas leave deleted rows out of the reads of a cart. That must save work, and the answers must stay right.</summary>
public sealed class CartReadTests
{
    private const string Create = "CREATE TABLE k.cart (customer text, sku text, line uuid, quantity int, "
        + "PRIMARY KEY (customer, sku, line)) WITH conflicts = 'add_wins'";

    private static readonly string Keyspace = $"CREATE KEYSPACE k WITH replication = {Replication.Three}";

    /// <summary>The cart changes before every read, so reads also meet replicas that lack the latest write.</summary>
    [Fact]
    [Quick]
    public void Reads_of_ten_lines_scan_at_most_twice_as_much_after_ten_thousand_have_come_and_gone()
    {
        // Seeds run side by side, each on its own thread.
        using var steps = new ThreadLocal<long>();

        // Comparisons of replicas and the counting of Merkle leaves read rows in the background, which would count as steps.
        var options = new SimulatedClusterOptions
        {
            Engine = engine => new CountingEngine(engine, steps),
            Configure = static node => node with
            {
                Repair = node.Repair with { Enabled = false },
                Trees = node.Trees with { CleanRowsPerSecond = 0 },
            },
        };
        Script.Run(options, script =>
        {
            var random = script.Cluster.Simulation.RandomStream("lines");
            script.Must(Keyspace, Create);
            var lines = new Queue<string>(NewLines(10));
            script.Must(Adding("shopper", lines));

            // Count the fresh cart's steps before it has a single tombstone.
            var fresh = StepsPerRead(rounds: 20, static () => { });
            for (var batch = 0; batch < 20; batch++)
            {
                var passing = NewLines(500);
                script.Must(Adding("shopper", passing), Removing("shopper", passing));
            }

            // Hashing the new rows for the Merkle trees would count as steps too.
            script.Await(() => script.Cluster.Nodes.Select(static node => node.Node!.Leaves.Survey)
                .All(static leaves => leaves.Tables().All(table => leaves.Describe(table).Dirty == 0)));
            var first = StepsPerRead(rounds: 1, static () => { });
            var same = StepsPerRead(rounds: 20, static () => { });
            var changing = StepsPerRead(rounds: 100, () =>
            {
                lines.Enqueue(NewLines(1)[0]);
                script.Must(Adding("shopper", lines.TakeLast(1)), Removing("shopper", [lines.Dequeue()]));
            });

            TestContext.Current.TestOutputHelper?.WriteLine(
                $"steps per read: fresh {fresh}, first {first}, unchanged {same}, changing {changing}");
            Assert.InRange(fresh, 2 * 10, 3 * 11);
            Assert.InRange(same, 1, 2 * fresh);
            Assert.InRange(changing, 1, 2 * fresh);

            List<string> NewLines(int count) => [.. Enumerable.Range(0, count).Select(_ => NewLine())];

            string NewLine() => $"'sku{random.Next(5)}', {random.NextBits():x8}-0000-4000-8000-{random.NextBits():x12}";

            // Each round reads through one more node, so that all three replicas take part.
            double StepsPerRead(int rounds, Action change)
            {
                var before = steps.Value;
                for (var read = 0; read < 3 * rounds; read++)
                {
                    change();
                    var sums = "SELECT sum(quantity) FROM k.cart WHERE customer = 'shopper' GROUP BY sku";
                    Assert.Equal(10, Ints(script.Must(new CqlRequest(sums, Quorum), node: read % 3)).Sum());
                }

                return (steps.Value - before) / (3.0 * rounds);
            }
        });
    }

    /// <summary>The third node misses the removal of lines 1 to 3 and the add of line 6, and no hint or exchange delivers them.</summary>
    [Theory]
    [InlineData("BLOCKING", "", new[] { 4, 5, 6 })]
    [InlineData("BLOCKING", "LIMIT 2", new[] { 4, 5 })]
    [InlineData("BLOCKING", "PER PARTITION LIMIT 2", new[] { 4, 5 })]
    [InlineData("BLOCKING", "ORDER BY sku DESC", new[] { 6, 5, 4 })]
    [InlineData("ASYNC", "", new[] { 4, 5, 6 })]
    public void A_read_repairs_the_removals_that_one_replica_missed(string repair, string clause, int[] expected) => Script.Run(
        new SimulatedClusterOptions
        {
            Configure = static options => options with
            {
                Hints = options.Hints with { Window = TimeSpan.Zero },
                Repair = options.Repair with { Interval = TimeSpan.FromHours(1), PauseAfterReturn = TimeSpan.FromHours(1) },
            },
        },
        script =>
        {
            var select = $"SELECT quantity FROM k.cart WHERE customer = 'ann' {clause}";
            script.Must(Keyspace, $"{Create} AND read_repair = '{repair}'");
            script.Must(new CqlRequest(Batch(Enumerable.Range(1, 5).Select(Numbered)), All));
            script.Cluster.Nodes[2].Crash(silent: false);
            script.Must(Removing("ann", Enumerable.Range(1, 3).Select(Key)), Numbered(6));
            script.Cluster.Nodes[2].Start();
            script.Cluster.AwaitServing(Script.Limit);
            Assert.NotEqual(expected, Ints(script.Must(new CqlRequest(select, One), node: 2)));

            Assert.Equal(expected, Ints(script.Must(new CqlRequest(select, All), node: 2)));

            script.Wait(1);
            Assert.Equal(expected, Ints(script.Must(new CqlRequest(select, One), node: 2)));

            static string Key(int number) => $"'tea', 00000000-0000-4000-8000-{number:x12}";

            static string Numbered(int number) =>
                $"INSERT INTO k.cart (customer, sku, line, quantity) VALUES ('ann', {Key(number)}, {number})";
        });

    private static string Batch(IEnumerable<string> statements) => $"BEGIN BATCH {string.Join("; ", statements)} APPLY BATCH";

    private static string Adding(string customer, IEnumerable<string> lines) =>
        Batch(lines.Select(line => $"INSERT INTO k.cart (customer, sku, line, quantity) VALUES ('{customer}', {line}, 1)"));

    private static string Removing(string customer, IEnumerable<string> lines) =>
        $"DELETE FROM k.cart WHERE customer = '{customer}' AND (sku, line) "
        + $"IN ({string.Join(", ", lines.Select(static line => $"({line})"))})";

    private static int[] Ints(CqlAnswer answer) => [.. answer.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0]))];

    /// <summary>Counts lookups of the shopper's rows and moves of cursors over them, on all nodes. A seek is one move.</summary>
    private sealed class CountingEngine(IStorageEngine inner, ThreadLocal<long> steps) : WrappedEngine(inner)
    {
        public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
        {
            using var current = OpenSnapshot();
            return current.Get(area, key, destination, cachedOnly);
        }

        public override IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse)
        {
            using var current = OpenSnapshot();
            return current.Scan(area, lower, upper, reverse);
        }

        public override IEngineSnapshot OpenSnapshot() => new CountingSnapshot(Inner.OpenSnapshot(), steps);
    }

    private sealed class CountingSnapshot(IEngineSnapshot inner, ThreadLocal<long> steps) : IEngineSnapshot
    {
        public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly)
        {
            steps.Value += IsOfShopper(area, key) ? 1 : 0;
            return inner.Get(area, key, destination, cachedOnly);
        }

        public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse)
        {
            var cursor = inner.Scan(area, lower, upper, reverse);
            return IsOfShopper(area, lower) && IsOfShopper(area, upper) ? new CountingCursor(cursor, steps) : cursor;
        }

        public void Dispose() => inner.Dispose();

        private static bool IsOfShopper(StorageArea area, ReadOnlySpan<byte> key) =>
            area == StorageArea.Data && key.IndexOf("shopper"u8) >= 0;
    }

    private sealed class CountingCursor(IStorageCursor cursor, ThreadLocal<long> steps) : IStorageCursor
    {
        public ReadOnlySpan<byte> Key => cursor.Key;

        public ReadOnlySpan<byte> Value => cursor.Value;

        public bool MoveNext()
        {
            steps.Value++;
            return cursor.MoveNext();
        }

        public void SkipTo(ReadOnlySpan<byte> key) => cursor.SkipTo(key);

        public void Dispose() => cursor.Dispose();
    }
}
