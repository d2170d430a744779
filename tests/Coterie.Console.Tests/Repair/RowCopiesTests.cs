using Bunit;
using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Repair;

namespace Coterie.WebConsole.Tests.Repair;

public sealed class RowCopiesTests : BunitContext
{
    private static readonly RowCellReport Overwrite = new("l, all earlier contents", null, "deletion", "1") { Id = "0001" };

    [Fact]
    public void An_element_that_one_replica_lacks_is_shown_at_its_place_in_the_list() => Assert.Equal(
        ["a", "missing", "c", "a", "b", "c"],
        Values([Overwrite, Element("a"), Element("c")], [Overwrite, Element("a"), Element("b"), Element("c")]));

    [Fact]
    public void A_collection_is_called_deleted_only_if_nothing_has_replaced_it()
    {
        Assert.Equal(["deleted", "missing", "replaced", "a"], Values([Overwrite], [Overwrite, Element("a")]));
        Assert.Equal(["deleted", "deleted"], Values([Overwrite], [Overwrite]));
    }

    [Fact]
    public void An_element_beyond_the_limit_of_a_report_is_not_called_missing() => Assert.Equal(
        ["a", "b", "not shown", "missing", "b", "c"], Values([Element("a"), Element("b")], [Element("b"), Element("c")], leftOut: 1));

    private static RowCellReport Element(string value) => new("l[…]", value, "value", "2") { Id = $"0001/{value}" };

    private IEnumerable<string> Values(RowCellReport[] left, RowCellReport[] right, int leftOut = 0)
    {
        RowVersionReport[] versions = [new("1", left, leftOut), new("2", right, leftOut)];
        return Render<RowCopies>(parameters => parameters
                .Add(static one => one.Id, "row")
                .Add(static one => one.Copies, [.. versions.Select(static version => new RowCopy("node", version, version))]))
            .FindAll(".value").Select(static value => value.TextContent);
    }
}
