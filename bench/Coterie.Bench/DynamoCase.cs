using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>Compares DynamoDB's API with CQL on leader-based tables with equal data, alternating between the two.</summary>
internal static class DynamoCase
{
    private const int Rounds = 3;
    private const int Clients = 64;
    private const int FewClients = 2;
    private const int Rows = 10_000;
    private const int Port = 8000;
    private const int ValueBytes = 100;
    private const string Streamed = "stream";
    private const int StreamedPutsPerSecond = 500;

    /// <summary>Measured: 0.31. The same ratio in <see cref="FeedCase"/> varies by a third, so the bound is half of the figure.</summary>
    private const double StreamedRatioBound = 0.15;
    private const double StreamedRatioAim = 0.25;

    /// <summary>The load fills most of two cores: medians range from 36 to 147 ms. A stream that falls behind takes seconds.</summary>
    private const double RecordMillisecondsBound = 500;
    private const double RecordMillisecondsAim = 100;

    private static readonly string Value = $$"""{"S":"{{new string('x', ValueBytes)}}"}""";

    private delegate Task<(double Rate, double Median)> Load(int clients, TimeSpan duration);

    public static async Task RunAsync(int seconds)
    {
        await using var cluster = await BenchCluster.StartAsync(static (nodes, _) =>
        {
            foreach (var node in nodes)
            {
                node.Settings["DynamoDb"] = new JsonObject { ["Address"] = new IPEndPoint(node.Address, Port).ToString() };
            }

            return [];
        });
        IPEndPoint[] servers = [.. cluster.Servers.Select(static server => new IPEndPoint(server.Address, Port))];
        await CreateAsync(cluster, servers[0]);
        var (added, fresh, streamedRatio) = (0L, (long)Rows, double.MaxValue);
        var (stream, crowded) = (await StreamLoad.CreateAsync(servers, "streamed", "id"), await StreamLoad.CreateAsync(servers, "crowded", "p", "id"));
        var put = Items("PutItem", static _ => Put("plain", Random.Shared.Next(Rows)));
        var compared = "UPDATE g.w SET value = ? WHERE id = ? IF v = 1";
        (string Name, Load Own, string Beside, Load Other)[] pairs =
        [
            ("PutItem", put, "INSERT", await CqlAsync(cluster, "INSERT INTO g.w (id, value) VALUES (?, ?)", LoadWorkload.Write, Rows)),
            ("consistent GetItem", Items("GetItem", static _ => $$"""{"TableName":"plain","Key":{{Key(Random.Shared.Next(Rows))}},"ConsistentRead":true}"""),
                "SELECT", await CqlAsync(cluster, "SELECT value FROM g.w WHERE id = ?", LoadWorkload.Read, Rows)),
            ("conditional UpdateItem", Items("UpdateItem", static _ => Update(Random.Shared.Next(Rows))), "UPDATE IF", await CqlAsync(cluster, compared, LoadWorkload.Write, Rows, valueFirst: true)),
            ("ADD to one item", AddAsync, "UPDATE IF, one row", await CqlAsync(cluster, compared, LoadWorkload.Write, 1, valueFirst: true)),
            ("index: new item", Items("PutItem", _ => Put("indexed", Interlocked.Increment(ref fresh), Random.Shared.Next())), "PutItem", put),
            ("index: same key", Items("PutItem", static _ => Unmoved(Random.Shared.Next(Rows))), "PutItem", put),
            ("index: other key", Items("PutItem", static _ => Put("indexed", -1 - Random.Shared.Next(Rows), Random.Shared.Next())), "PutItem", put),
            ("transaction of two", Items("TransactWriteItems", Transaction), "two PutItem", TwoPutsAsync),
            ($"{Streamed}: one partition", StreamedPuts(crowded), "PutItem", put),
            ($"{Streamed} of both images", StreamedPuts(stream), "PutItem", put),
        ];

        await Task.WhenAll(servers.Select(async (server, first) =>
        {
            for (var id = first; id < Rows; id += servers.Length)
            {
                await DynamoLoad.AskAsync(server, "PutItem", Put("plain", id));
            }
        }));
        Console.WriteLine($"{Clients} clients with one request each, values of {ValueBytes} bytes, medians of {Rounds} rounds of {seconds} s; p50 with {FewClients} clients");
        Console.WriteLine($"{"",-24}{"a second",10}{"p50 ms",8}   {"beside",-20}{"a second",10}{"p50 ms",8}{"ratio",8}");
        foreach (var (name, own, beside, other) in pairs)
        {
            var rounds = new List<(double Own, double Other)>();
            for (var round = -1; round < Rounds; round++)
            {
                // The first round is JIT warm-up.
                rounds.Add(((await own(Clients, TimeSpan.FromSeconds(seconds))).Rate, (await other(Clients, TimeSpan.FromSeconds(seconds))).Rate));
            }

            rounds.RemoveAt(0);
            var calm = (Own: await own(FewClients, TimeSpan.FromSeconds(1)), Other: await other(FewClients, TimeSpan.FromSeconds(1)));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{name,-24}{Median(static one => one.Own),10:F0}{calm.Own.Median,8:F2}   {beside,-20}"
                + $"{Median(static one => one.Other),10:F0}{calm.Other.Median,8:F2}{Median(static one => one.Own / one.Other),8:F2}"));
            streamedRatio = name.StartsWith(Streamed, StringComparison.Ordinal) ? Math.Min(streamedRatio, Median(static one => one.Own / one.Other)) : streamedRatio;

            double Median(Func<(double Own, double Other), double> figure) => Figures.Median(rounds.Select(figure));
        }

        var sum = JsonNode.Parse(await DynamoLoad.AskAsync(servers[0], "GetItem", $$"""{"TableName":"plain","Key":{{Key(-1)}},"ConsistentRead":true}"""))!["Item"]!["n"]!["N"]!.GetValue<string>();
        Verdict.Require($"the item has all {added} acknowledged additions: {sum}", sum == added.ToString(CultureInfo.InvariantCulture));

        // The first run compiles the code that reads streams.
        await stream.DelaysAsync(StreamedPutsPerSecond, TimeSpan.FromSeconds(5 * seconds));
        var delays = await stream.DelaysAsync(StreamedPutsPerSecond, TimeSpan.FromSeconds(2 * seconds));
        Console.WriteLine($"{delays.Count / (2 * seconds)} puts a second: p99 {delays[delays.Count * 99 / 100]:F0} ms to the reader");
        Verdict.AtMost("median ms from a put to the reader", Figures.Median(delays), RecordMillisecondsBound, RecordMillisecondsAim);
        Verdict.AtLeast("rate of puts with a stream, against none", streamedRatio, StreamedRatioBound, StreamedRatioAim);

        // Every put changes an item that most likely exists, and the time includes that until the last one has its number.
        Load StreamedPuts(StreamLoad load) => async (clients, duration) =>
        {
            var (rate, median, all) = await DynamoLoad.RunAsync(servers, clients, duration, "PutItem", _ => Put(load.Table, Random.Shared.Next(Rows), Interlocked.Increment(ref fresh)));
            return (rate * duration / (duration + await load.CatchUpAsync(all)), median);
        };

        Load Items(string operation, Func<int, string> body) => async (clients, duration) =>
        {
            var (rate, median, _) = await DynamoLoad.RunAsync(servers, clients, duration, operation, body);
            return (rate, median);
        };

        async Task<(double, double)> TwoPutsAsync(int clients, TimeSpan duration)
        {
            var (rate, median) = await put(clients, duration);
            return (rate / 2, median);
        }

        async Task<(double, double)> AddAsync(int clients, TimeSpan duration)
        {
            var body = $$$$"""{"TableName":"plain","Key":{{{{Key(-1)}}}},"UpdateExpression":"ADD n :one","ExpressionAttributeValues":{":one":{"N":"1"}}}""";
            var (rate, median, all) = await DynamoLoad.RunAsync(servers, clients, duration, "UpdateItem", _ => body);
            added += all;
            return (rate, median);
        }
    }

    private static async Task CreateAsync(BenchCluster cluster, IPEndPoint server)
    {
        await cluster.CreateLeaderBasedAsync("g");
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync("CREATE TABLE g.w (id bigint PRIMARY KEY, value blob, v int)");
        new LoadLoop(OptionsOf(cluster, await cluster.PrepareAsync("INSERT INTO g.w (id, value, v) VALUES (?, ?, 1)"), LoadWorkload.Write, Rows)).Fill(CancellationToken.None);
        const string Common = """ "BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],"AttributeDefinitions":[{"AttributeName":"id","AttributeType":"N"}""";
        await DynamoLoad.AskAsync(server, "CreateTable", $$"""{"TableName":"plain",{{Common}}]}""");
        await DynamoLoad.AskAsync(server, "CreateTable", $$$"""
            {"TableName":"indexed",{{{Common}}},{"AttributeName":"v","AttributeType":"N"}],
             "GlobalSecondaryIndexes":[{"IndexName":"by-v","KeySchema":[{"AttributeName":"v","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}}]}
            """);
    }

    /// <summary>Creates a CQL load. Only successful requests count: writes that contend for one row may time out.</summary>
    private static async Task<Load> CqlAsync(BenchCluster cluster, string statement, LoadWorkload workload, long rows, bool valueFirst = false)
    {
        var options = OptionsOf(cluster, await cluster.PrepareAsync(statement), workload, rows) with { ValueFirst = valueFirst };
        return (clients, duration) =>
        {
            var report = new LoadLoop(options with { Connections = clients, Duration = duration }).Run(CancellationToken.None);
            return Task.FromResult((report.ThroughputPerSecond, report.P50Ms));
        };
    }

    private static LoadOptions OptionsOf(BenchCluster cluster, ReadOnlyMemory<byte> id, LoadWorkload workload, long rows) => new()
    {
        Workload = workload,
        Consistency = ConsistencyLevel.Quorum,
        Servers = cluster.Servers,
        Connections = Clients,
        InFlight = 1,
        Rate = null,
        Warmup = TimeSpan.FromSeconds(1),
        Duration = TimeSpan.Zero,
        ValueBytes = ValueBytes,
        Rows = rows,
        WriteId = id,
        ReadId = id,
    };

    private static string Key(long id) => $$$"""{"id":{"N":"{{{id}}}"}}""";

    private static string Put(string table, long id, long v = 1) => $$$$"""{"TableName":"{{{{table}}}}","Item":{"p":{"N":"1"},"id":{"N":"{{{{id}}}}"},"payload":{{{{Value}}}},"v":{"N":"{{{{v}}}}"}}}""";

    /// <summary>A PutItem request that leaves the item's index key unchanged.</summary>
    private static string Unmoved(long id) => Put("indexed", id, id);

    private static string Update(long id) =>
        $$$$"""{"TableName":"plain","Key":{{{{Key(id)}}}},"UpdateExpression":"SET payload = :p","ConditionExpression":"v = :v","ExpressionAttributeValues":{":p":{{{{Value}}}},":v":{"N":"1"}}}""";

    /// <summary>Builds a transaction request with a client token, as SDKs send. Each client has its own items, so transactions never conflict.</summary>
    private static string Transaction(int client)
    {
        var first = Rows + (2 * (client + (Clients * Random.Shared.Next(Rows / Clients))));
        return $$"""{"ClientRequestToken":"{{Guid.NewGuid()}}","TransactItems":[{"Put":{{Put("plain", first)}}},{"Put":{{Put("plain", first + 1)}}}]}""";
    }
}
