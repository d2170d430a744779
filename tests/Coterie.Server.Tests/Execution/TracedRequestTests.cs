using Coterie.Model;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Execution;

/// <summary>Every response to a traced request, even an error, begins with the trace id. Drivers use it to query the trace tables.</summary>
public sealed class TracedRequestTests
{
    [Theory]
    [InlineData("SELECT * FROM k.t")]
    [InlineData("INSERT INTO k.t (id) VALUES (1)")]
    [InlineData("SELECT * FROM k.nope")]
    public async Task An_answer_begins_with_the_id_of_the_trace_that_was_asked_for(string text)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        var body = Body(w => WriteQuery(w, text, Model.Consistency.ConsistencyLevel.One));

        var plain = await client.AskAsync(Opcode.Query, body);
        var traced = await client.AskAsync(Opcode.Query, body, FrameFlags.Tracing);
        var again = await client.AskAsync(Opcode.Query, body, FrameFlags.Tracing);

        Assert.Equal(FrameFlags.None, plain.Header.Flags);
        Assert.Equal(FrameFlags.Tracing, traced.Header.Flags);
        Assert.Equal(plain.Body, traced.Body[16..]);
        Assert.NotEqual(traced.Body[..16], again.Body[..16]);
    }

    [Fact]
    public async Task The_trace_of_a_read_is_available_from_any_node()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var client = await cluster.ConnectAsync();
        await CreateAsync(client);

        // Otherwise a slow replica on a busy machine causes a request to the third.
        await client.QueryAsync("ALTER TABLE kept.t WITH speculative_retry = 'NONE'");
        var id = await TraceAsync(client, "SELECT v FROM kept.t WHERE id = 1");
        for (var node = 0; node < 3; node++)
        {
            await using var other = await cluster.ConnectAsync(node);
            var session = (await other.QueryAsync("SELECT * FROM system_traces.sessions WHERE session_id = ?", id)).Rows();
            Assert.Equal("Execute CQL3 query", session.Text(0, "request"));
            Assert.Equal(TestCluster.PeerAddress(0).Address, session.Inet(0, "coordinator"));
            Assert.Contains("SELECT v FROM kept.t WHERE id = 1", session.Text(0, "parameters"), StringComparison.Ordinal);
            var duration = session.Int(0, "duration");

            var events = (await other.QueryAsync("SELECT * FROM system_traces.events WHERE session_id = ?", id)).Rows();
            var elapsed = Enumerable.Range(0, events.Rows.Count).Select(i => events.Int(i, "source_elapsed")).ToList();
            Assert.Equal(elapsed.Order(), elapsed);
            Assert.True(elapsed[^1] <= duration);
            var activities = Enumerable.Range(0, events.Rows.Count).Select(i => events.Text(i, "activity")!).ToList();
            Assert.Contains("2 of 3 replicas must answer", activities);
            Assert.Single(activities, a => a.EndsWith("for the rows", StringComparison.Ordinal));
            Assert.Equal(2, activities.Count(a => a == "The read is answered"));
        }
    }

    [Fact]
    public async Task The_trace_of_a_write_shows_each_replicas_acknowledgement()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var client = await cluster.ConnectAsync();
        await CreateAsync(client);
        var id = await TraceAsync(client, "INSERT INTO kept.t (id, v) VALUES (1, 'x')");
        var events = (await client.QueryAsync("SELECT activity FROM system_traces.events WHERE session_id = ?", id)).Rows();
        var activities = Enumerable.Range(0, events.Rows.Count).Select(i => events.Text(i, "activity")!).ToList();
        Assert.Equal(3, activities.Count(a => a.StartsWith("Sending the write to", StringComparison.Ordinal)));
        Assert.Equal(3, activities.Count(a => a == "The write is acknowledged" || a.EndsWith("has not answered yet", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_oldest_traces_are_forgotten()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await Schema.CreateAsync(client);
        var first = await TraceAsync(client, "SELECT * FROM k.t");
        for (var i = 0; i < Limits.TracesMax; i++)
        {
            await TraceAsync(client, "SELECT * FROM k.t");
        }

        Assert.Empty((await client.QueryAsync("SELECT * FROM system_traces.sessions WHERE session_id = ?", first)).Rows().Rows);
        Assert.Equal(Limits.TracesMax, (await client.QueryAsync("SELECT session_id FROM system_traces.sessions")).Rows().Rows.Count);
    }

    private static async Task CreateAsync(TestClient client)
    {
        await client.QueryAsync("CREATE KEYSPACE kept WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await client.QueryAsync("CREATE TABLE kept.t (id int PRIMARY KEY, v text)");
    }

    /// <returns>The trace's id.</returns>
    private static async Task<byte[]> TraceAsync(TestClient client, string text) =>
        (await client.AskAsync(Opcode.Query, Body(w => WriteQuery(w, text, Model.Consistency.ConsistencyLevel.Quorum)), FrameFlags.Tracing)).Body[..16];
}
