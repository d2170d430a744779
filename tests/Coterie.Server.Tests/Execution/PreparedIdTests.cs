using System.Net;
using Coterie.Protocol;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

public sealed class PreparedIdTests
{
    private const string Qualified = "SELECT id FROM k.t";

    [Theory]
    [InlineData(Qualified, false)]
    [InlineData("SELECT id FROM t", true)]
    [InlineData("BEGIN BATCH DELETE FROM k.t WHERE id = 1; DELETE FROM t WHERE id = 2; APPLY BATCH", true)]
    public async Task The_id_includes_the_session_s_keyspace_only_if_the_statement_needs_it(string text, bool includesKeyspace)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.Keyspace, Schema.Table, "USE k");

        Assert.Equal(IdOf(includesKeyspace ? "k" : null, text), await client.PrepareAsync(text));
    }

    /// <summary>The node has restarted after an upgrade. The client's statement id was computed either with or without the keyspace name.</summary>
    [Theory]
    [InlineData("k")]
    [InlineData(null)]
    public async Task A_client_that_prepares_again_gets_the_id_that_it_holds(string? keyspaceInId)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.Keyspace, Schema.Table, "USE k");
        var held = IdOf(keyspaceInId, Qualified);

        Assert.Equal(ErrorCode.Unprepared, (await client.ExecuteAsync(held)).Error().Code);
        Assert.Equal(held, await client.PrepareAsync(Qualified));
        Assert.False((await client.ExecuteAsync(held)).IsError);
    }

    [Fact]
    public void Two_clients_on_one_host_each_get_the_id_that_they_hold()
    {
        var (choice, old, current) = (new PreparedIdChoice(), PreparedId.Of("k", Qualified), PreparedId.Of(null, Qualified));
        IPEndPoint first = new(IPAddress.Loopback, 1), second = new(IPAddress.Loopback, 2);
        choice.Missed(first, IdOf("k", Qualified));
        choice.Missed(second, IdOf(null, Qualified));

        Assert.Equal((old, current), (choice.Choose(first, old, current), choice.Choose(second, old, current)));
    }

    private static byte[] IdOf(string? keyspace, string text)
    {
        var id = new byte[PreparedId.Size];
        PreparedId.Of(keyspace, text).Write(id);
        return id;
    }
}
