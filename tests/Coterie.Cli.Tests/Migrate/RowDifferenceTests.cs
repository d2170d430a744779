using System.Text;
using Coterie.Cli.Migrate.Rows;

namespace Coterie.Cli.Tests.Migrate;

/// <summary>
/// Cell notation: <c>value@time</c>, followed by <c>/ttl</c> if the cell expires and by <c>*</c> if it is written whole. <c>-</c> is null.
/// A collection is in braces.
/// </summary>
public sealed class RowDifferenceTests
{
    private const int CopiedUpTo = 100;

    [Theory]

    // Rows only in the source: cells are grouped by write time and TTL, and the oldest group becomes the INSERT.
    [InlineData("a@5 b@5 c@7/60 d@7", null, "Insert@5 0=a 1=b; Update@7/60 2=c; Update@7 3=d")]
    [InlineData("-", null, "Insert@101")]
    [InlineData("{x@5,y@7,z@5}", null, "Insert@5 0+xz; Update@7 0+y")]

    // A cell without a write time gets a timestamp at least as late as any copy, and the TTL of the row.
    [InlineData("a@5/60 l@?*", null, "Insert@5/60 0=a; Update@101/60 1=l")]
    [InlineData("a@5 l@?*", null, "Insert@5 0=a; Update@101 1=l")]

    // Rows in both the source and the target.
    [InlineData("a@5 b@5", "a@5 b@5", "")]
    [InlineData("a@9 b@5", "x@5 b@5", "Update@9 0=a")]
    [InlineData("a@9/60", "a@5/10", "Update@9/60 0=a")]
    [InlineData("a@5", "x@500", "")]
    [InlineData("a@5 -", "a@5 b@6", "DeleteCells@6 1")]
    [InlineData("a@5 -", "a@5 b@500", "")]
    [InlineData("{x@5,y@9}", "{x@5,z@6,n@500}", "Remove@6 0-z; Update@9 0+y")]
    [InlineData("{x@9}", "{x@5}", "Update@9 0+x")]

    // Removing list elements does not raise the list's write time, so the source's list can differ from the target's without being newer.
    [InlineData("l@5*", "lm@5*", "Update@101 0=l")]
    [InlineData("l@5*", "lm@500*", "")]
    [InlineData("l@?*", "lm@100*", "Update@101 0=l")]
    [InlineData("l@?*", "l@100*", "")]
    [InlineData("l@?*", "lm@500*", "")]

    // Rows only in the target: deleted at the newest timestamp of their copied cells, and kept if all their cells were written after the copy.
    [InlineData(null, "a@5 b@7", "DeleteRow@7")]
    [InlineData(null, "a@5 b@500", "DeleteRow@5")]
    [InlineData(null, "a@500 b@500", "")]
    [InlineData(null, "-", "DeleteRow@100")]
    public void The_difference_brings_the_target_row_up_to_the_source(string? source, string? target, string expected) =>
        Assert.Equal(expected, Text(RowDifference.Between(Row(source), Row(target), new CopyTimes(CopiedUpTo, CopiedUpTo + 1))));

    [Theory]
    [InlineData(null, "a@5 b@7")]
    [InlineData(null, "-")]
    [InlineData("- b@7", "a@5 b@7")]
    [InlineData("{x@5}", "{x@5,y@5}")]
    public void Nothing_is_deleted_from_a_row_that_was_never_copied(string? source, string? target) =>
        Assert.Empty(RowDifference.Between(Row(source), Row(target), new CopyTimes(null, CopiedUpTo)));

    [Theory]
    [InlineData("a@5", null, "Update@5 0=a")]
    [InlineData(null, "a@5 b@500", "DeleteCells@5 0")]
    public void A_static_row_is_changed_by_cell_updates_and_cell_deletes(string? source, string? target, string expected) =>
        Assert.Equal(expected, Text(RowDifference.Between(Row(source, isStatic: true), Row(target, isStatic: true), new CopyTimes(CopiedUpTo, CopiedUpTo + 1))));

    [Theory]
    [InlineData("a@5 -", "a@7 -", true)]
    [InlineData("a@5 -", "a@5 b@5", false)]
    [InlineData("a@5 b@5", "a@5 -", false)]
    [InlineData("a@5", "b@5", false)]
    public void Rows_are_alike_if_their_values_are(string source, string target, bool expected) => Assert.Equal(expected, RowDifference.AreAlike(Row(source)!, Row(target)!));

    private static StoredRow? Row(string? text, bool isStatic = false) => text is null ? null : new StoredRow([], default, isStatic, [.. text.Split(' ').Select(Cell)]);

    private static StoredCell? Cell(string text)
    {
        if (text == "-")
        {
            return null;
        }

        if (text[0] == '{')
        {
            StoredElement[] elements = [.. text[1..^1].Split(',').Select(Cell).Select(static cell => new StoredElement(cell!.Value, cell.Value, cell.Stamp))];
            return new StoredCell(CellReader.Join([.. elements.Select(static element => element.Entry)]), new Stamp(elements.Max(static element => element.Stamp.Time), 0), elements);
        }

        var parts = text.TrimEnd('*').Split('@', '/');
        return new StoredCell(
            Encoding.UTF8.GetBytes(parts[0]), new Stamp(parts[1] == "?" ? null : Number(parts[1]), parts.Length > 2 ? Number(parts[2]) : 0), IsWhole: text.EndsWith('*'));
    }

    private static int Number(string text) => int.Parse(text, System.Globalization.CultureInfo.InvariantCulture);

    private static string Text(IEnumerable<RowChange> changes) => string.Join("; ", changes.Select(static change =>
        $"{(change.Cells.Any(static cell => cell.Kind == CellChangeKind.Remove) ? "Remove" : change.Kind)}@{change.Time}{(change.TimeToLive > 0 ? $"/{change.TimeToLive}" : "")}"
            + string.Concat(change.Cells.Select(Text))));

    private static string Text(CellChange cell) => cell.Kind switch
    {
        CellChangeKind.Set => $" {cell.Column}={Encoding.UTF8.GetString(cell.Value.Span)}",
        CellChangeKind.Add => $" {cell.Column}+{Encoding.UTF8.GetString(cell.Value.Span[sizeof(int)..])}",
        CellChangeKind.Remove => $" {cell.Column}-{Encoding.UTF8.GetString(cell.Value.Span[sizeof(int)..])}",
        _ => $" {cell.Column}",
    };
}
