using Bunit;
using Coterie.Host.Admin.Partitions;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Cluster;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.WebConsole.Tests.Cluster;

public sealed class PartitionsCardTests : BunitContext
{
    private static readonly DateTimeOffset At = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private readonly FakeWatch _watch = new();

    public PartitionsCardTests()
    {
        Services.AddSingleton<IClusterWatch>(_watch);
        Services.AddSingleton(TimeProvider.System);
    }

    [Fact]
    public async Task An_outlier_partition_is_shown_once_with_all_nodes_that_report_it()
    {
        await using var one = await FakeAdmin.StartAsync(Xunit.TestContext.Current.CancellationToken);
        await using var two = await FakeAdmin.StartAsync(Xunit.TestContext.Current.CancellationToken);
        one.Partitions = new PartitionsReport([], [new HugePartition("shop", "cart", "id = 5", 200 << 20, At)], []);
        two.Partitions = new PartitionsReport(
            [new HotPartition("shop", "cart", "id = 7", 4_000, 0.25, At)],
            [new HugePartition("shop", "cart", "id = 5", 300 << 20, At.AddMinutes(1))],
            [new DeletedRowsRead("shop", "queue", "", 12_000, At)]);
        Services.AddSingleton(new Visitor(new ConsoleCluster([])));
        var card = Render<PartitionsCard>();
        _watch.Publish(FakeSnapshots.Of(FakeSnapshots.Answer(1) with { Target = one.Address }, FakeSnapshots.Answer(2) with { Target = two.Address }, FakeSnapshots.Silent(3)));

        card.WaitForState(() => card.FindAll("#partitions").Count == 1);
        Assert.Equal(
            [
                "shop.cart|id = 7|hot: 4,000 requests a second, 25.0 % of the node's|node2|03:04 UTC",
                "shop.cart|id = 5|huge: 300 MiB|node1, node2|03:05 UTC",
                "shop.queue|many|12,000 deleted rows in one read|node2|03:04 UTC",
            ],
            card.FindAll("#partitions tbody tr").Select(static row => string.Join('|', row.Children.Select(static cell => cell.TextContent))));
    }

    [Fact]
    public void Without_an_answer_the_card_does_not_say_that_there_are_none()
    {
        Services.AddSingleton(new Visitor(new ConsoleCluster([])));
        var card = Render<PartitionsCard>();
        _watch.Publish(FakeSnapshots.Of(FakeSnapshots.Silent(1)));

        card.WaitForAssertion(() => Assert.Contains("No node has answered.", card.Markup, StringComparison.Ordinal));
    }

    [Fact]
    public void Partition_keys_are_hidden_from_non_superusers()
    {
        Services.AddSingleton(new Visitor(new ConsoleCluster([]) { NeedsLogin = true }));
        Assert.Equal("", Render<PartitionsCard>().Markup.Trim());
    }
}
