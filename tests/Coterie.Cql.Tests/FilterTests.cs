using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;
using Coterie.Model.Formats;
using Coterie.Model.Reads;

namespace Coterie.Cql.Tests;

/// <summary>Tests the row filters that are sent to replicas for restrictions that no key can serve.</summary>
public sealed class FilterTests
{
    private readonly Database _db = new();

    public FilterTests() => _db.Create("CREATE TABLE t (k int PRIMARY KEY, v int, w text, d decimal, l list<int>, m map<text, int>)");

    [Theory]
    [InlineData("v >= 1 AND v < 9", "[1, 9)")]
    [InlineData("v > 3", "(3, ...")]
    [InlineData("v <= 5", "..., 5]")]
    [InlineData("v > 1 AND w = 'x' AND v <= 1000", "(1, 1000] [x, x]")]
    [InlineData("v >= 2 AND v <= 2", "[2, 2]")]
    [InlineData("d >= 1.0 AND d <= 1.00", "[1.0, 1.00]")]
    [InlineData("l CONTAINS 1 AND l CONTAINS 2", "[1, 1] [2, 2]")]
    [InlineData("m['a'] = 1 AND m['b'] = 2", "[1, 1] [2, 2]")]
    [InlineData("m['a'] = 1 AND m['a'] = 1", "[1, 1]")]
    public void Restrictions_on_one_value_merge_into_one_filter(string where, string expected)
    {
        var command = Assert.Single(Reads(where));
        Assert.True(command.FiltersSuffice);
        Assert.Equal(expected, string.Join(' ', command.Filters.Select(test => Assert.Single(test.Ranges)).Select(Show)));
    }

    [Theory]
    [InlineData("v > 5 AND v < 5")]
    [InlineData("v > 5 AND v <= 5")]
    [InlineData("v > 5 AND w = 'x' AND v < 3")]
    [InlineData("m['a'] = 1 AND m['a'] = 2")]
    public void Nothing_is_read_where_restrictions_contradict_each_other(string where) => Assert.Empty(Reads(where));

    [Theory]
    [InlineData("v > 1 AND v < 9", "(1, 9)", true)]
    [InlineData("v > 1 AND w = 'x'", "[x, x]", false)]
    [InlineData("m['a'] = 1 AND m['b'] = 2", "[1, 1]", false)]
    public void Replicas_whose_rows_are_merged_filter_by_one_cell(string where, string expected, bool suffices)
    {
        var command = Assert.Single(Reads(where, mergesReplicas: true));
        Assert.Equal((expected, suffices), (Show(Assert.Single(Assert.Single(command.Filters).Ranges)), command.FiltersSuffice));
        Assert.Equal(suffices ? 0 : 1, command.Alternatives.Count(static other => other.Filters.Count == 1));
    }

    private IReadOnlyList<ReadCommand> Reads(string where, bool mergesReplicas = false)
    {
        var plan = CqlCompiler.Compile($"SELECT * FROM t WHERE {where} ALLOW FILTERING", _db.Metadata with { FormatLevel = FormatLevel.Newest }, new NoSystem(), "ks", new TestIds());
        return Assert.IsType<TableSelectPlan>(plan).Reads(Values.Bind(), 0, mergesReplicas);
    }

    private static string Show(ValueRange range)
    {
        string End(ReadOnlyMemory<byte>? end) => end is not { } value ? "..."
            : value.Length switch { 4 => Values.Show(Model.Types.NativeType.Int, value.Span), 1 => Values.Show(Model.Types.NativeType.Text, value.Span), _ => Values.Show(Model.Types.NativeType.Decimal, value.Span) };
        var lower = range.Lower is null ? "" : range.IncludesLower ? "[" : "(";
        var upper = range.Upper is null ? "" : range.IncludesUpper ? "]" : ")";
        return $"{lower}{End(range.Lower)}, {End(range.Upper)}{upper}";
    }
}
