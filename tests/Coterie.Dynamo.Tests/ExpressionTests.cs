using System.Text.Json;
using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Tests;

/// <summary>Conditions, updates and projections, each on the same item.</summary>
public sealed class ExpressionTests
{
    private const string Values = """
        {'ExpressionAttributeNames': {'#dotted': 'm.x'}, 'ExpressionAttributeValues': {':one': {'N': '1'}, ':two': {'N': '2.0'}, ':he': {'S': 'he'}, ':N': {'S': 'N'},
          ':last': {'S': '\uFFFD'}, ':list': {'L': [{'N': '9'}]}, ':set': {'NS': ['2', '3']}, ':both': {'NS': ['2', '1']}}}
        """;

    private static readonly Item Given = TestCatalog.ItemOf("""
        {'n': {'N': '1'}, 's': {'S': 'hello'}, 'smile': {'S': '😀'}, 'ns': {'NS': ['1', '2']}, 'l': {'L': [{'N': '0'}, {'N': '1'}, {'N': '2'}]}, 'm': {'M': {'x': {'N': '2'}}}}
        """);

    [Theory]
    [InlineData("m.x = :two", true)]
    [InlineData("#dotted = :two", false)]
    [InlineData("ns = :both", true)]
    [InlineData("n < s OR n >= s", false)]
    [InlineData("gone <> lost", true)]
    [InlineData("gone = lost", false)]
    [InlineData("smile > :last", true)]
    [InlineData("n between :one and :two and l[2] BETWEEN n AND :two", true)]
    [InlineData("n IN (:he, gone, l[1])", true)]
    [InlineData("n = :one OR n = :two AND n = :he", true)]
    [InlineData("(n = :one OR n = :two) AND n = :he", false)]
    [InlineData("NOT n = :one AND n = :two", false)]
    [InlineData("begins_with(s, :he) AND contains(s, :he) AND contains(ns, :two) AND contains(l, :two)", true)]
    [InlineData("contains(ns, :both) OR contains(m, :two) OR begins_with(n, :he)", false)]
    [InlineData("attribute_type(l[0], :N) AND attribute_not_exists(l[3]) AND attribute_not_exists(l.x)", true)]
    [InlineData("size(ns) = :two AND size(m) = :one AND size(s) > size(l)", true)]
    [InlineData("size(n) >= :one OR size(n) < :one", false)]
    [InlineData("(n) = (:one) AND ((size(ns)) between (n) and :two) AND (l[1]) IN ((n)) AND contains((s), :he)", true)] // source: dynalite's grammar of conditions
    public void A_condition_evaluates_as_expected(string text, bool holds) => Assert.Equal(holds, ConditionParser.Parse(Reader(text)).Holds(Given));

    [Theory]
    [InlineData(" ", "can not be empty")]
    [InlineData("n != :one", "Syntax error")]
    [InlineData("n IN ()", "Syntax error")]
    [InlineData("l[-1] = :one", "Syntax error")]
    [InlineData("name = :one", "reserved keyword")]
    [InlineData("n = :other", "not defined")]
    [InlineData("((n = :one))", "redundant parentheses")]
    [InlineData("((n)) = :one", "redundant parentheses")]
    [InlineData("(n = :one) = :one", "Syntax error")]
    [InlineData("(n = :one", "Syntax error")]
    [InlineData("n < :list", "Incorrect operand type for operator or function; operator or function: <, operand type: L")]
    [InlineData("begins_with(s, :one)", "operator or function: begins_with, operand type: N")]
    [InlineData("n BETWEEN :two AND :one", "upper bound")]
    [InlineData("contains(s, s)", "must be distinct")]
    [InlineData("attribute_exists(:one)", "requires a document path")]
    [InlineData("attribute_type(n, :he)", "Invalid attribute type")]
    [InlineData("attribute_type(n, s)", "must be an expression attribute value")]
    [InlineData("CONTAINS(s, :he)", "Invalid function name")]
    public void A_bad_condition_is_refused(string text, string why) => AssertRefused(why, () => ConditionParser.Parse(Reader(text)));

    [Fact]
    public void An_expression_may_have_300_operators()
    {
        Assert.False(ConditionParser.Parse(Reader(string.Concat(Enumerable.Repeat("NOT ", 299)) + "n = :one")).Holds(Given));
        AssertRefused("too many operators", () => ConditionParser.Parse(Reader(string.Concat(Enumerable.Repeat("NOT ", 300)) + "n = :one")));
    }

    /// <param name="changed">The attributes that are new or different.</param>
    [Theory]
    [InlineData("SET n = s, s = n", "{'n': {'S': 'hello'}, 's': {'N': '1'}}", "")]
    [InlineData("set z = if_not_exists(z, :two) - m.x, n = if_not_exists(n, :two) + n", "{'z': {'N': '0'}, 'n': {'N': '2'}}", "")]
    [InlineData("SET z = list_append(if_not_exists(z, :list), :list)", "{'z': {'L': [{'N': '9'}, {'N': '9'}]}}", "")]
    [InlineData("REMOVE l[0], l[7] SET l[2] = :he", "{'l': {'L': [{'N': '1'}, {'S': 'he'}]}}", "")]
    [InlineData("SET l[9] = :he, l[5] = :N REMOVE l[0], l[1], l[2]", "{'l': {'L': [{'S': 'N'}, {'S': 'he'}]}}", "")]
    [InlineData("SET #dotted = :one REMOVE m.x, s, gone", "{'m.x': {'N': '1'}, 'm': {'M': {}}}", "s")]
    [InlineData("ADD n :two, z :two, ns :set", "{'n': {'N': '3'}, 'z': {'N': '2'}, 'ns': {'NS': ['1', '2', '3']}}", "")]
    [InlineData("DELETE ns :set, gone :set", "{'ns': {'NS': ['1']}}", "")]
    [InlineData("DELETE ns :both", "{}", "ns")]
    public void An_update_changes_only_the_attributes_it_names(string text, string changed, string removed)
    {
        var expected = Given.Where(name => name != removed).Copy();
        foreach (var (name, value) in TestCatalog.ItemOf(changed))
        {
            expected[name] = value;
        }

        Assert.Equal(new Item(expected), UpdateParser.Parse(Reader(text)).Apply(Given));
    }

    [Theory]
    [InlineData("SET a = :one SET b = :one", "only be used once")]
    [InlineData("SET m = :one REMOVE m.x", "overlap")]
    [InlineData("REMOVE m.x, m[0]", "conflict")]
    [InlineData("SET a = n + n + n", "Syntax error")]
    [InlineData("SET a = list_append(list_append(l, l), l)", "not allowed to be used this way")]
    [InlineData("SET a = gone", "does not exist")]
    [InlineData("SET a = s + :one", "incorrect data type")]
    [InlineData("SET gone.x = :one", "invalid for update")]
    [InlineData("REMOVE s[0]", "invalid for update")]
    [InlineData("ADD l :list", "Incorrect operand type")]
    [InlineData("DELETE n :set", "incorrect data type")]
    public void A_bad_update_is_refused(string text, string why) => AssertRefused(why, () => UpdateParser.Parse(Reader(text)).Apply(Given));

    [Theory]
    [InlineData("l[2], l[0], l[8], m.x", "{'l': {'L': [{'N': '0'}, {'N': '2'}]}, 'm': {'M': {'x': {'N': '2'}}}}")]
    [InlineData("m.y, l.x, s[0], gone", "{}")]
    public void A_projection_keeps_only_the_values_at_its_paths(string text, string kept)
    {
        var reader = Reader(text);
        Assert.Equal(TestCatalog.ItemOf(kept), PathTree.Of(reader.List(reader.Path), "Expression").Project(Given));
    }

    private static ExpressionReader Reader(string text)
    {
        using var json = JsonDocument.Parse(TestCatalog.Json(Values));
        return new ExpressionReader("Expression", text, new Placeholders(new Fields(json.RootElement, "the request")));
    }

    private static void AssertRefused(string why, Func<object> action)
    {
        var refusal = Assert.Throws<DynamoException>(action);
        Assert.Equal(DynamoException.ValidationType, refusal.Type);
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
