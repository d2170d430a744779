using System.Buffers;
using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

public sealed class RestoreFenceTests
{
    [Fact]
    public async Task A_leader_refuses_a_restored_row_once_its_table_is_finished()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(
            "CREATE KEYSPACE g WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global'",
            "CREATE TABLE g.plain (k text PRIMARY KEY)");
        var (node, token) = (cluster.Nodes[0], Partitioner.TokenOf("a"u8));
        var plain = node.Metadata.Table("g", "plain")!;
        var marked = new RestoreMark("one", null).On(plain.Options);
        var create = new CreateTable(new("g", "t", Guid.NewGuid(), default, plain.Columns, marked), IfNotExists: false);
        await node.MetadataChanger!.ChangeAsync(create, TestContext.Current.CancellationToken);
        var (table, row, mutation) = (node.Metadata.Table("g", "t")!, new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var cells = new RowWriter(row);
        cells.Marker(new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(1) });
        cells.Finish();
        var writer = new MutationWriter(mutation, table.StorageId, token, new(node.Time.GetUtcNow().ToUnixTimeMilliseconds()), "a"u8);
        writer.Entry([(byte)EntryKind.Row], row.WrittenSpan);
        writer.Finish();
        var one = new ReplicaRequirement(RequirementScope.Anywhere, 1);
        var request = new WriteRequest(
            node.Metadata.Keyspaces["g"], table, token, mutation.WrittenMemory, one, TimeSpan.FromMinutes(1), WantReport: false);
        Assert.Equal(RequestResult.Success, await WriteAsync(isOfRestore: true));

        await client.RunAsync("ALTER TABLE g.t WITH comment = ''");

        Assert.Equal(RequestResult.Failure, await WriteAsync(isOfRestore: true));
        Assert.Equal(RequestResult.Success, await WriteAsync(isOfRestore: false));

        async Task<RequestResult> WriteAsync(bool isOfRestore) =>
            (await node.Writes!.WriteAsync(request with { IsOfRestore = isOfRestore })).Outcome.Result;
    }
}
