using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Semantics;

/// <summary>Runs generated statements against complete nodes and against <see cref="ModelTable"/>, which stores only the history of writes. Every read must
/// match the model, however it is paged.</summary>
public sealed class SemanticsTests
{
    private const int StatementsPerTable = 150;

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(50);

    /// <summary>The cluster has more nodes than replicas. Ranges move during the test, and in a leaderless keyspace a replica is sometimes slow.</summary>
    [Theory]
    [InlineData(1, WriteOrder.Client, 24)]
    [InlineData(4, WriteOrder.Client, 6)]
    [InlineData(4, WriteOrder.Server, 4)]
    [InlineData(4, WriteOrder.Leader, 4)]
    public async Task Reads_match_the_model_after_generated_writes(int nodes, WriteOrder order, int tables)
    {
        var first = int.Parse(Environment.GetEnvironmentVariable("COTERIE_SEMANTICS_SEED") ?? "1", System.Globalization.CultureInfo.InvariantCulture);
        var count = int.Parse(Environment.GetEnvironmentVariable("COTERIE_SEMANTICS_TABLES") ?? "0", System.Globalization.CultureInfo.InvariantCulture);
        var time = new SteppedTime();
        await using var cluster = await TestCluster.StartAsync(
            nodes,
            static options => options with
            {
                Ring = options.Ring with { CheckInterval = Moment, GatherFor = Moment, MaxWait = Moment },
                AllowsAnyTimestamp = true,
            },
            expiry: time);
        var clients = new List<TestClient>();
        for (var i = 0; i < nodes; i++)
        {
            clients.Add(await cluster.ConnectAsync(i));
        }

        await clients[0].RunAsync(Schema.KeyspaceOf(Math.Min(nodes, 3), order == WriteOrder.Leader ? "global" : "eventual"));
        for (var seed = first; seed < first + (count == 0 ? Tier.Count(tables, 8 * tables) : count); seed++)
        {
            await new Run(cluster, clients, order, time, seed).ExecuteAsync();
        }

        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    /// <summary>One generated table and the statements run against it.</summary>
    private sealed class Run(TestCluster cluster, List<TestClient> clients, WriteOrder order, SteppedTime time, int seed)
    {
        private readonly Random _random = new(seed);
        private readonly List<string> _history = [];
        private readonly List<ModelColumn> _dropped = [];

        /// <summary>The node whose inbound requests are currently delayed, or -1.</summary>
        private int _slow = -1;

        public async Task ExecuteAsync()
        {
            var schema = ModelSchema.Generate($"k.t{seed}", order, _random);
            var created = await clients[0].QueryAsync(schema.CreateTable);
            Assert.True(created.Opcode == Opcode.Result, created.Opcode == Opcode.Error ? $"{created.Error()}: {schema.CreateTable}" : "");
            if (schema.Indexed is { } indexed)
            {
                var usage = indexed.Shape == Shape.Int && _random.Next(2) == 0 ? " USING 'sai'" : "";
                Assert.Equal(Opcode.Result, (await clients[0].QueryAsync($"CREATE INDEX ON {schema.Name} ({indexed.Name}){usage}")).Opcode);
            }

            var table = new ModelTable(schema);
            var writes = new WriteMaker(table, _random);
            var selects = new SelectMaker(table, writes, _random);
            _history.Add(schema.CreateTable);
            for (var i = 0; i < StatementsPerTable; i++)
            {
                time.Step(_random.Next(5) == 0 ? _random.Next(4) : 0);
                if (_slow < 0 && _random.Next(20) == 0)
                {
                    await AlterAsync(table);
                }

                await DisturbAsync(i);
                await WriteAsync(writes.Make(time.NowSeconds));
                await ReadAsync(selects.Make(time.NowSeconds));
            }
        }

        private async Task DisturbAsync(int statement)
        {
            var metadata = cluster.Nodes.Select(static node => node.Metadata).MaxBy(static one => one.Epoch.Value)!;
            var keyspace = metadata.Keyspaces["k"];
            if (_slow >= 0 && statement % 50 == 15)
            {
                cluster.Network.LetGo();
                _slow = -1;
            }
            else if (statement % 50 == 10 && order != WriteOrder.Leader && keyspace is { Replication: SimpleStrategy { ReplicationFactor: 3 }, PendingReplication: null })
            {
                _slow = _random.Next(clients.Count);
                _history.Add($"-- node {_slow} is slow");
                cluster.Network.Hold(TestCluster.PeerAddress(_slow));
            }
            else if (statement % 100 == 20 && clients.Count > 1)
            {
                _history.Add($"ALTER KEYSPACE k WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {(statement < 100 ? 2 : 3)}}}");
                await Client().RunAsync(_history[^1]);
            }
        }

        /// <summary>Drops a column or re-adds a dropped one.</summary>
        private async Task AlterAsync(ModelTable table)
        {
            var columns = table.Schema.Values.Where(column => column != table.Schema.Indexed).ToList();
            var comesBack = _dropped.Count > 0 && (columns.Count == 0 || _random.Next(2) == 0);
            if (!comesBack && columns.Count == 0)
            {
                return;
            }

            var column = comesBack ? _dropped[^1] : columns[_random.Next(columns.Count)];
            var statement = $"ALTER TABLE {table.Schema.Name} {(comesBack ? $"ADD {column.Definition}" : $"DROP {column.Name}")}";
            _history.Add(statement);
            var answer = await Client().QueryAsync(statement);
            Assert.True(answer.Opcode == Opcode.Result, answer.Opcode == Opcode.Error ? Explain($"{answer.Error()}") : "");
            if (comesBack)
            {
                _dropped.RemoveAt(_dropped.Count - 1);
                table.Add(column);
            }
            else
            {
                _dropped.Add(column);
                table.Drop(column);
            }
        }

        private TestClient Client() => _random.Next(clients.Count) is var node && node == _slow ? clients[(node + 1) % clients.Count] : clients[node];

        private async Task WriteAsync(MadeWrite made)
        {
            _history.Add(Describe(made.Statement, $" @{made.DefaultTimestamp} now {time.NowSeconds}"));
            var answer = await Client().AskAsync(Opcode.Query, TestClient.Body(w => Write(w, made.Statement, 0, null, made.DefaultTimestamp)));
            Assert.True(answer.Opcode == Opcode.Result, answer.Opcode == Opcode.Error ? Explain($"{answer.Error()}") : "");
            if (made.Holds is { } holds)
            {
                Assert.True(answer.Rows()[0, "[applied]"] is [var applied] && applied == (holds ? 1 : 0), Explain($"[applied] must be {holds}"));
            }

            foreach (var (partition, write) in made.Holds == false ? [] : made.Writes)
            {
                partition.Add([write]);
            }
        }

        private async Task ReadAsync(MadeSelect made)
        {
            var rows = new List<string>();
            byte[]? state = null;
            do
            {
                var answer = await Client().AskAsync(Opcode.Query, TestClient.Body(w => Write(w, made.Statement, made.PageSize, state, null)));
                Assert.True(answer.Opcode == Opcode.Result, answer.Opcode == Opcode.Error ? Explain($"{answer.Error()} {Describe(made.Statement, "")}") : "");
                var page = answer.Rows();
                Assert.True(made.PageSize == 0 || page.Rows.Count <= made.PageSize, Explain("a page has too many rows"));
                Assert.True(page.PagingState is null || page.Rows.Count > 0, Explain("an empty page has another after it"));
                rows.AddRange(page.Rows.Select(r => string.Join(", ", r.Select(SelectMaker.Show))));
                state = page.PagingState;
            }
            while (state is not null);
            if (!rows.SequenceEqual(made.Expected))
            {
                Assert.Fail(Explain(
                    $"{Describe(made.Statement, $" page {made.PageSize} now {time.NowSeconds}")}\nexpected:\n  {string.Join("\n  ", made.Expected)}\nactual:\n  {string.Join("\n  ", rows)}"));
            }
        }

        private static void Write(FrameWriter w, StatementText statement, int pageSize, byte[]? state, long? timestamp)
        {
            w.WriteBytes(TestClient.Text(statement.Text));
            w.WriteShort((int)ConsistencyLevel.Quorum);
            w.WriteByte((byte)((statement.Values.Count > 0 ? 1 : 0) | (pageSize != 0 ? 4 : 0) | (state is not null ? 8 : 0) | (timestamp is not null ? 0x20 : 0)));
            if (statement.Values.Count > 0)
            {
                w.WriteShort(statement.Values.Count);
                foreach (var value in statement.Values)
                {
                    if (value is null || ReferenceEquals(value, StatementText.Unset))
                    {
                        w.WriteInt(value is null ? -1 : -2);
                    }
                    else
                    {
                        w.WriteBytes(value);
                    }
                }
            }

            if (pageSize != 0)
            {
                w.WriteInt(pageSize);
            }

            if (state is not null)
            {
                w.WriteBytes(state);
            }

            if (timestamp is { } stamp)
            {
                w.WriteInt((int)(stamp >> 32));
                w.WriteInt((int)stamp);
            }
        }

        private static string Describe(StatementText statement, string rest) =>
            $"{statement.Text}{rest} [{string.Join(", ", statement.Values.Select(v => ReferenceEquals(v, StatementText.Unset) ? "unset" : SelectMaker.Show(v)))}]";

        private string Explain(string what) => $"seed {seed}: {what}\nafter:\n{string.Join("\n", _history)}\nwarnings:\n{string.Join("\n", cluster.Warnings.All.TakeLast(20))}";
    }

    /// <summary>The clock for TTL expiry. It is ahead of the real clock and advances only when stepped.</summary>
    private sealed class SteppedTime : TimeProvider
    {
        private DateTimeOffset _now = DateTimeOffset.UtcNow.AddDays(1);

        public long NowSeconds => _now.ToUnixTimeSeconds();

        public override DateTimeOffset GetUtcNow() => _now;

        public void Step(int seconds) => _now = _now.AddSeconds(seconds);
    }
}
