using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Coterie.AspireHosting.Tests.TestApplication;

namespace Coterie.AspireHosting.Tests;

[Integration]
public sealed class RunningTests : IDisposable
{
    private const string Schema = """
        CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};
        USE shop;
        -- A comment; with a semicolon.
        CREATE TABLE cart (id int PRIMARY KEY, item text);
        INSERT INTO cart (id, item) VALUES (1, 'tea; green')
        """;

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_dependent_program_gets_the_node_addresses_and_the_dashboard_gets_the_console()
    {
        IPEndPoint[] nodes;
        string console;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await using (var application = await StartAsync(builder =>
        {
            var db = builder.AddCoterie("db").WithNodes(3).WithInitScript(_folder.Write("schema.cql", Schema));
            builder.AddExecutable("app", "/bin/sh", _folder.PathOf(""), "-c", "printenv ConnectionStrings__db >given").WithReference(db).WaitFor(db);
        }))
        {
            // Wait only for the program: WaitFor guarantees that the init script has run by then.
            await application.UntilAsync("app", KnownResourceStates.Finished);
            nodes = await application.NodesAsync("db", (await File.ReadAllTextAsync(_folder.PathOf("given"))).Trim());
            Assert.Equal(3, nodes.Distinct().Count());
            foreach (var node in nodes)
            {
                Assert.Equal(["tea; green"], await QueryAsync(node, "SELECT item FROM shop.cart WHERE id = 1", ConsistencyLevel.All));
            }

            console = Assert.Single((await application.ReadyAsync("db")).Urls, static url => url.DisplayProperties.DisplayName == "Console").Url;
            Assert.Contains("Coterie", await http.GetStringAsync(console), StringComparison.Ordinal);

            // On a busy machine, no node may answer the console's first poll in time.
            using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while (await http.GetStringAsync($"{console}/api/cluster") is var seen
                && !seen.Contains($"{nodes[2]}", StringComparison.Ordinal))
            {
                Assert.False(deadline.IsCancellationRequested, seen);
            }

            var second = await application.ReadyAsync("db-node2");
            Assert.Contains(second.Relationships, static relation => relation is { Type: "Parent", ResourceName: "db" });
            Assert.Contains("coterie_", await http.GetStringAsync(second.Urls.Single(static url => url.Name == "metrics").Url), StringComparison.Ordinal);
            await application.LogLineAsync("db-node2", $"{nodes[1]}");
        }

        await Assert.ThrowsAsync<IOException>(() => QueryAsync(nodes[0], "SELECT item FROM shop.cart"));
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync(console));
    }

    [Fact]
    [Quick]
    public async Task Health_and_state_follow_nodes_that_are_stopped_and_started()
    {
        await using var application = await StartAsync(builder => builder.AddCoterie("db").WithInitScript(_folder.Write("schema.cql", Schema)));
        await application.ReadyAsync("db");
        var nodes = await application.NodesAsync("db");
        Assert.Equal([KnownResourceCommands.StopCommand, KnownResourceCommands.RestartCommand], Offered(await application.ReadyAsync("db-node3")));

        await CommandAsync("db-node3", KnownResourceCommands.StopCommand);
        Assert.Equal([KnownResourceCommands.StartCommand], Offered(await application.UntilAsync("db-node3", KnownResourceStates.Exited)));
        Assert.Equal(HealthStatus.Degraded, await application.CheckAsync("db"));
        Assert.Equal(HealthStatus.Healthy, await application.CheckAsync("db-node1"));

        // The timeout is shorter than the interval of Aspire's own health checks.
        var degraded = await application.UntilAsync("db", HealthStatus.Degraded).WaitAsync(TimeSpan.FromSeconds(20));
        Assert.Equal("2 of 3 nodes serve clients; db-node3 does not answer", Assert.Single(degraded.HealthReports).Description);
        await QueryAsync(nodes[0], "INSERT INTO shop.cart (id, item) VALUES (2, 'milk')");

        await CommandAsync("db-node2", KnownResourceCommands.StopCommand);
        await application.UntilAsync("db", HealthStatus.Unhealthy);
        await application.UntilAsync("db-node1", HealthStatus.Unhealthy);
        await Assert.ThrowsAsync<CqlErrorException>(() => QueryAsync(nodes[0], "SELECT item FROM shop.cart WHERE id = 2"));

        await CommandAsync("db-node1", KnownResourceCommands.RestartCommand);
        await CommandAsync("db-node2", KnownResourceCommands.StartCommand);
        await CommandAsync("db-node3", KnownResourceCommands.StartCommand);
        await application.UntilAsync("db", HealthStatus.Healthy);
        await application.UntilAsync("db-node3", HealthStatus.Healthy);
        Assert.Equal(["milk"], await QueryAsync(nodes[2], "SELECT item FROM shop.cart WHERE id = 2", ConsistencyLevel.All));

        async Task CommandAsync(string node, string command) => Assert.True((await application.CommandAsync(node, command)).Success);

        static IEnumerable<string> Offered(CustomResourceSnapshot node) =>
            node.Commands.Where(static command => command.State == ResourceCommandState.Enabled).Select(static command => command.Name);
    }
}
