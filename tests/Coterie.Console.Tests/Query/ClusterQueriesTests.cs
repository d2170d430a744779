using System.Net;
using System.Net.Sockets;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Tests.Query;

/// <summary>Tests how queries handle failing nodes.</summary>
public sealed class ClusterQueriesTests
{
    private const byte Int = 0x09;

    /// <summary>The tuple type id. The test omits the field types that must follow it, so the result is malformed.</summary>
    private const byte Tuple = 0x31;

    private static readonly QueryRequest Request = new("SELECT a FROM k.t");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_that_is_lost_between_request_and_answer_is_not_asked_again_and_the_next_request_goes_to_another()
    {
        await using var dying = new FakeCqlNode(result: null);
        await using var well = new FakeCqlNode(RowsOf(Int));
        var queries = Over(dying.Place, well.Place);

        var first = await queries.AskAsync(Request, Cancel);
        Assert.Equal("NodeLost", first.Problem?.Code);
        Assert.StartsWith("node1 was lost during the request (", first.Problem?.Message, StringComparison.Ordinal);
        Assert.Contains("The statement may or may not have run", first.Problem?.Message, StringComparison.Ordinal);
        Assert.Equal((1, 0), (dying.Asked, well.Asked));

        var second = await queries.AskAsync(Request, Cancel);
        Assert.Equal($"{well.Place.Cql}", second.Answer?.Node);
        Assert.Equal(["7"], Assert.Single(second.Answer!.Rows));
        Assert.Equal((1, 1), (dying.Asked, well.Asked));
    }

    [Fact]
    public async Task A_console_with_one_node_promises_no_other()
    {
        await using var dying = new FakeCqlNode(result: null);
        var outcome = await Over(dying.Place).AskAsync(Request, Cancel);
        Assert.EndsWith("The statement may or may not have run.", outcome.Problem?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreadable_response_does_not_mark_the_node_as_lost()
    {
        await using var node = new FakeCqlNode(RowsOf(Tuple));
        var queries = Over(node.Place, UnreachableNode());

        for (var i = 1; i <= 2; i++)
        {
            var outcome = await queries.AskAsync(Request, Cancel);
            Assert.Equal("Unreadable", outcome.Problem?.Code);
            Assert.StartsWith("node1 answered, but this console cannot read the answer: ", outcome.Problem?.Message, StringComparison.Ordinal);
            Assert.Equal(i, node.Asked);
        }
    }

    [Fact]
    public async Task An_unreachable_node_is_skipped()
    {
        await using var well = new FakeCqlNode(RowsOf(Int));
        var outcome = await Over(UnreachableNode(), well.Place).AskAsync(Request, Cancel);
        Assert.Equal($"{well.Place.Cql}", outcome.Answer?.Node);
    }

    [Fact]
    public async Task A_node_that_answers_IsBootstrapping_is_skipped()
    {
        await using var sick = new FakeCqlNode([0, 0, 0x10, 2, 0, 0]) { IsError = true };
        await using var well = new FakeCqlNode(RowsOf(Int));
        Assert.Equal($"{well.Place.Cql}", (await Over(sick.Place, well.Place).AskAsync(Request, Cancel)).Answer?.Node);
        Assert.Equal("IsBootstrapping", (await Over(sick.Place).AskAsync(Request, Cancel)).Problem?.Code);
    }

    private static ClusterQueries Over(params ConsoleNode[] nodes) => Over(new ConsoleCluster(nodes));

    private static ClusterQueries Over(ConsoleCluster cluster) => new(cluster, new FirstNode(), new Visitor(cluster), TimeProvider.System);

    /// <summary>A node that nothing listens for: its port was free a moment ago.</summary>
    private static ConsoleNode UnreachableNode()
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        return new ConsoleNode("nobody", (IPEndPoint)free.LocalEndpoint, (IPEndPoint)free.LocalEndpoint);
    }

    /// <summary>A RESULT body with one row of <c>k.t</c>, whose column <c>a</c> has the given type and the bytes of int 7.</summary>
    private static byte[] RowsOf(byte type) =>
    [
        0, 0, 0, 2, // rows
        0, 0, 0, 1, // flags: one table for all columns
        0, 0, 0, 1, // columns
        0, 1, (byte)'k', 0, 1, (byte)'t', 0, 1, (byte)'a',
        0, type,
        0, 0, 0, 1, // rows
        0, 0, 0, 4, 0, 0, 0, 7,
    ];
}
