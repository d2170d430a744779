using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;
using Coterie.Model;
using CsCheck;

namespace Coterie.Cql.Tests;

/// <summary>Repeats and nests each grammar production up to the statement size limit. Each statement must run or be rejected, on a small stack.</summary>
public sealed class DepthFuzzTests
{
    /// <summary>The prefix and suffix around the inner expression. A production without a prefix forms a chain or a list.</summary>
    private static readonly (string Before, string After)[] Productions =
    [
        ("", ".a"), ("", "[1]"), ("", "[1..]"), ("", " + 1"), ("", " * n"), ("", " - ?"), ("1 + ", ""), ("-", ""), ("- ", ""), ("(", ")"), ("(int)", ""), ("(1, ", ")"), ("[", "]"), ("{", "}"), ("{1: ", "}"),
        ("{a: ", "}"), ("m[", "]"), ("abs(", ")"), ("toJson(", ")"), ("cast(", " as int)"), ("blobAsInt(intAsBlob(", "))"), ("token(", ")"), ("max(", ")"), ("writetime(", ")"), ("", ", 1"), ("", ", n"),
        ("", " AND n = 1"), ("frozen<list<", ">>"), ("tuple<", ">"), ("map<int, ", ">"), ("vector<", ", 1>"), ("{\"a\": ", "}"), ("/*", "*/"),
    ];

    private static readonly string[] Places =
    [
        "SELECT # FROM t", "SELECT writetime(#) FROM t", "SELECT n FROM t GROUP BY #", "SELECT * FROM t WHERE k = #", "SELECT * FROM t WHERE k IN (#)", "SELECT * FROM t WHERE m[#] = 1 ALLOW FILTERING",
        "SELECT * FROM t WHERE n = # ALLOW FILTERING", "INSERT INTO t (k, n) VALUES (1, #)", "INSERT INTO t JSON '#'", "INSERT INTO t (k, m) VALUES (1, fromJson('#'))", "UPDATE t SET n = # WHERE k = 1",
        "UPDATE t SET m = m + # WHERE k = 1", "UPDATE t SET n = 1 WHERE k = 1 IF n = #", "DELETE m[#] FROM t WHERE k = 1", "CREATE TABLE u (k int PRIMARY KEY, v #)", "ALTER TABLE t WITH compaction = #",
    ];

    private static readonly string[] Cores = ["1", "n", "m", "int"];

    /// <summary>Repeat counts near the limits, and as many as fit in a statement.</summary>
    private static readonly int[] Counts = [1, 15, Limits.NestingMax - 2, Limits.OperatorsMax / 2, Limits.OperatorsMax, 20_000];

    private readonly Database _db = new();

    public DepthFuzzTests()
    {
        _db.Create("CREATE TABLE t (k int PRIMARY KEY, n int, m map<int, int>)");
        _db.Write("INSERT INTO t (k, n, m) VALUES (1, 1, {1: 1})");
    }

    [Theory]
    [InlineData(".a")]
    [InlineData("[1]")]
    [InlineData("[1..]")]
    [InlineData("+1")]
    public void A_chain_up_to_the_size_of_a_statement_is_refused(string link) => SmallStack.Run(() => Assert.Contains(
        "in one value", Assert.Throws<CqlSyntaxException>(() => _db.Compile($"SELECT m{Repeat(link, 200_000)} FROM t")).Message, StringComparison.Ordinal));

    [Fact]
    public void A_long_sum_is_computed() => SmallStack.Run(() => Assert.Equal(["301"], _db.Read($"SELECT n{Repeat(" + n", 300)} FROM t")));

    [Fact]
    public void Every_production_at_its_limit_is_answered_or_refused() => SmallStack.Run(() =>
    {
        foreach (var (production, count) in Productions.SelectMany(static production => new[] { (production, Limits.NestingMax - 2), (production, Limits.OperatorsMax) }))
        {
            Array.ForEach(Places, place => Array.ForEach(Cores, core => Execute(place, Wrap(core, production, count))));
        }
    });

    [Fact]
    public void Mixed_productions_are_answered_or_refused() => SmallStack.Run(() =>
        Gen.Select(AnyOf(Places), AnyOf(Cores), Gen.Select(AnyOf(Productions), AnyOf([.. Counts, .. Tier.IsLong ? [Limits.StatementBytesMax] : (int[])[]])).Array[1, 4]).ForAll(
            (place, core, layers) => Execute(place, layers.Aggregate(core, static (inner, layer) => Wrap(inner, layer.Item1, layer.Item2))), iterations: 3_000));

    private static Gen<T> AnyOf<T>(T[] choices) => Gen.Int[0, choices.Length - 1].Select(place => choices[place]);

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static string Wrap(string inner, (string Before, string After) production, int count)
    {
        count = Math.Clamp((Limits.StatementBytesMax - 100 - inner.Length) / (production.Before.Length + production.After.Length), 0, count);
        return Repeat(production.Before, count) + inner + Repeat(production.After, count);
    }

    private void Execute(string place, string part)
    {
        var text = place.Replace("#", part, StringComparison.Ordinal);
        try
        {
            var plan = _db.Compile(text);
            object?[] values = [.. plan.Markers.Select(static _ => (object)1)];
            _ = plan switch
            {
                SelectPlan => _db.Read(text, values),
                ModificationPlan { IsConditional: true } => _db.WriteIf(text, values),
                ModificationPlan => (object)_db.Write(text, values),
                _ => null,
            };
        }
        catch (Exception e) when (e is CqlSyntaxException or CqlInvalidException or CqlConfigurationException or CqlFunctionException)
        {
            // Rejecting the statement is a valid outcome.
        }
    }
}
