using System.Reflection;
using System.Runtime.Loader;
using Coterie.Clients;
using Coterie.Clients.Feeds;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Feeds;

/// <summary>The feed processor of the released 0.10.0 client, against this version's nodes.</summary>
public sealed class ReleasedClientTests(SharedCluster shared)
{
    private const string Create = "CREATE TABLE shared.released (k int PRIMARY KEY) WITH feed = {'shards': 1}";

    [Fact]
    [Long]
    public async Task It_continues_after_undrop_and_fails_at_a_break_and_this_client_reports_its_checkpoints()
    {
        var context = new ReleasedContext(Path.GetDirectoryName(await Repository.ReleasedAsync("0.10.0"))!);
        var released = context.LoadFromAssemblyPath(typeof(Application).Assembly.Location).GetType(typeof(Application).FullName!)!
            .GetMethod(nameof(Application.ProcessAsync))!.CreateDelegate<Func<string, int, Task<string>>>();
        var connection = shared.Cluster.ConnectionString;
        await RunAsync(Create, Insert(1));
        Assert.Equal("1", await released(connection, 1));
        Assert.Contains(context.Assemblies, static one => one.GetName() is { Name: "Coterie.Clients", Version.Minor: 10 });

        await RunAsync(Insert(2), "DROP TABLE shared.released");
        var undrop = await CoterieCommand.RunAsync("undrop", "shared.released", "--contact", $"{shared.Cluster.Nodes[0].AdminAddress}");
        Assert.True(undrop.ExitCode == 0, undrop.ToString());
        Assert.Equal("2", await released(connection, 2));

        await RunAsync("ALTER TABLE shared.released WITH feed = {}", "ALTER TABLE shared.released WITH feed = {'shards': 1}", Insert(3));
        Assert.Contains("is at a break", await released(connection, 3), StringComparison.Ordinal);
        Assert.Contains("is at a break", await Application.ProcessAsync(connection, 3), StringComparison.Ordinal);

        await RunAsync("DROP TABLE shared.released", Create, Insert(4));
        Assert.Contains("checkpoints for an earlier table", await Application.ProcessAsync(connection, 4), StringComparison.Ordinal);

        // Both clients can also share a lease table of this version.
        await RunAsync("DROP TABLE shared.released_leases");
        Assert.Equal("4", await Application.ProcessAsync(connection, 4));
        await RunAsync(Insert(5));
        Assert.Equal("5", await released(connection, 5));

        // A lease table of the released client records names once it has the column that the manual gives.
        await RunAsync("DROP TABLE shared.released_leases");
        Assert.Equal("4 5", await released(connection, 5));
        await RunAsync("ALTER TABLE shared.released_leases ADD table_name text STATIC", Insert(6));
        Assert.Equal("6", await Application.ProcessAsync(connection, 6));
        await using var db = new CoterieClient(connection);
        var names = await db.QueryAsync<string>($"SELECT table_name FROM shared.released_leases")
            .ToListAsync(TestContext.Current.CancellationToken);
        Assert.Equal(["shared.released"], names.Distinct());
    }

    private static string Insert(int key) => $"INSERT INTO shared.released (k) VALUES ({key})";

    private Task RunAsync(params string[] statements) =>
        shared.Cluster.ExecuteScriptAsync(string.Join(";\n", statements) + ";", TestContext.Current.CancellationToken);

    /// <summary>The application under test. It uses whichever version of the client its assembly load context has.</summary>
    private static class Application
    {
        /// <returns>The keys that were handled up to the last one, or the message of a cursor's error.</returns>
        public static async Task<string> ProcessAsync(string connection, int last)
        {
            await using var db = new CoterieClient(connection);
            using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(3));
            var keys = new List<int>();
            var processor = new FeedProcessor<Row>(new(db, "released", "shared"), "p", "released_leases")
            {
                Interval = TimeSpan.FromMilliseconds(100),
            };
            await processor.CreateTableAsync(stop.Token);
            try
            {
                await processor.RunAsync(HandleAsync, stop.Token);
                return string.Join(' ', keys);
            }
            catch (FeedCursorException e)
            {
                return e.Message;
            }

            Task HandleAsync(FeedRecord<Row> record, CancellationToken cancellation)
            {
                keys.Add(record.Row.K);
                if (record.Row.K == last)
                {
                    stop.CancelAfter(0);
                }

                return Task.CompletedTask;
            }
        }
    }

    private sealed record Row(int K);

    private sealed class ReleasedContext(string directory) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) => assemblyName.Name!.StartsWith("Coterie.", StringComparison.Ordinal)
            ? LoadFromAssemblyPath(Path.Combine(directory, $"{assemblyName.Name}.dll"))
            : null;
    }
}
