using System.Globalization;
using Coterie.Host.Configuration;

namespace Coterie.Host.Admin.Findings;

/// <summary>The phrases that findings share.</summary>
internal static class FindingText
{
    private const int NamedMax = 5;

    /// <summary>Joins names as in a sentence: "a, b and c". A long list ends with a count.</summary>
    public static string List(IEnumerable<string> names) => names.Distinct().ToList() switch
    {
        { Count: < 2 } few => string.Concat(few),
        { Count: <= NamedMax } some => $"{string.Join(", ", some[..^1])} and {some[^1]}",
        var many => $"{string.Join(", ", many[..(NamedMax - 1)])} and {many.Count - NamedMax + 1} more",
    };

    public static string List(IEnumerable<Member> members) => List(members.Select(static member => member.Name));

    /// <summary>Says what is wrong with members: "a and b are down, and c has a full disk".</summary>
    public static string Describe(IEnumerable<Member> members, Func<Member, Trouble?> troubleOf) => string.Join(
        ", and ",
        from member in members
        group member by troubleOf(member) into same
        where same.Key is not null
        select $"{List(same)} {(same.Count() == 1 ? same.Key.OfOne : same.Key.OfSeveral)}");

    public static string Age(double seconds) => Duration.Describe(TimeSpan.FromSeconds(seconds));

    public static string Count(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:#,##0} {noun}{(count == 1 ? "" : "s")}");

    public static string Percent(double part) => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1, 100 * part):0} %");
}
