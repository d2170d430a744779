using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Repair;
using Coterie.WebConsole.Schema;

namespace Coterie.WebConsole.Tests.Cluster;

/// <summary>Knows one table, shop.cart, whose partition key has two columns. Every key has the token 0.</summary>
internal sealed class FakeKeyLocator : IKeyLocator
{
    public IReadOnlyList<string> Asked { get; private set; } = [];

    public bool IsThirdUp { get; set; } = true;

    public Task<RepairReply<IReadOnlyList<SchemaColumn>>> ColumnsAsync(TableName table, CancellationToken cancellationToken) =>
        Task.FromResult(new RepairReply<IReadOnlyList<SchemaColumn>>(
            table.Table == "cart"
                ? [new("customer", "partition_key", 0, "text", "none"), new("year", "partition_key", 1, "int", "none")] : null, null));

    public Task<RepairReply<KeyPlace>> LocateAsync(TableName table, IReadOnlyList<string> key, CancellationToken cancellationToken)
    {
        Asked = key;
        return Task.FromResult(table.Table == "cart"
            ? new RepairReply<KeyPlace>(
                new($"{table}", key, "0", [new("3", "node3", "dc1", "r", IsThirdUp), new("1", "node1", "dc1", "r", false)]), null)
            : RepairReply<KeyPlace>.Refused($"There is no table {table}.", 404));
    }
}
