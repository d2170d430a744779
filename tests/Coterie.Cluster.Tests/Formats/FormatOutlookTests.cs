using Coterie.Cluster.Formats;
using Coterie.Model.Formats;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Formats;

public sealed class FormatOutlookTests
{
    /// <summary>
    /// Each member is written as the format level it can read, or ? if it is absent. A trailing ! means it holds the level back.
    /// </summary>
    [Theory]
    [InlineData(0, "1 1 1", 1, true)]
    [InlineData(0, "1 0 1", 0, false)]
    [InlineData(0, "1 ? 1", 1, false)]
    [InlineData(0, "1 1! 1", 1, false)]
    [InlineData(1, "1 1 1", 1, false)]
    [InlineData(1, "3 2 3", 2, true)]
    [InlineData(0, "? ? 2", 2, false)]
    [InlineData(2, "1 2 2", 2, false)]
    public void The_level_rises_to_the_highest_common_one_automatically_if_no_node_is_absent_or_holds_it(ushort level, string members, ushort next, bool risesByItself)
    {
        var outlook = FormatOutlook.Of(new FormatLevel(level), members.Split(' ').Select(Member));
        Assert.Equal(new FormatLevel(next), outlook.Next);
        Assert.Equal(next > level, outlook.CanRise);
        Assert.Equal(risesByItself, outlook.RisesByItself);
        Assert.Equal(members.Count(static letter => letter == '?'), outlook.Absent.Count());
    }

    private static MemberFormat Member(string text, int index) => new(
        new NodeId(new Guid(index + 1, 0, 0, new byte[8])),
        text[0] == '?' ? null : new FormatLevel(ushort.Parse(text.AsSpan(0, 1), System.Globalization.CultureInfo.InvariantCulture)),
        text.EndsWith('!'));
}
