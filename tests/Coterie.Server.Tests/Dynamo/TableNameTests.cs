using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Dynamo;

/// <summary>DynamoDB tables live in two keyspaces but share one namespace.</summary>
public sealed class TableNameTests
{
    [Theory]
    [InlineData("global", "eventual")]
    [InlineData("agreed", "global")]
    public async Task A_name_is_taken_for_tables_of_every_kind(string kind, string other)
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.CreateTableAsync("carts", kind);

        Assert.EndsWith("#ResourceInUseException", (string?)(await cluster.CreateTableAsync("carts", other))["__type"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_undropped_table_does_not_hide_one_of_another_kind()
    {
        await using var cluster = await TestCluster.StartAsync();
        await cluster.CreateTableAsync("carts", "global");
        await cluster.CreateTableAsync("baskets", "eventual");
        var drop = new DropTable("dynamodb", "carts", IfExists: false) { DroppedAt = DateTimeOffset.UnixEpoch };
        var dropped = MetadataTransition.Apply(cluster.Nodes[0].Metadata, drop).Metadata;
        var name = Assert.Single(DroppedThing.AllOf(dropped)).Name;

        Assert.Equal(ChangeRefusal.TableExists, MetadataTransition.Apply(dropped, new UndropTable(name, "dynamodb", "baskets", new Guid(1, 0, 0, new byte[8]))).Refusal);
        Assert.Equal(ChangeRefusal.None, MetadataTransition.Apply(dropped, new UndropTable(name, "dynamodb", "carts", new Guid(1, 0, 0, new byte[8]))).Refusal);
    }
}
