using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;
using CsCheck;

namespace Coterie.Dynamo.Tests;

/// <summary>Tests PartiQL's grammar and limits, and the reads that a SELECT becomes. Each table has the hash key p and the range key c.</summary>
public sealed class PartiQLTests
{
    private const string Key = "WHERE p = 1 AND c = 1";

    private static readonly JsonSerializerOptions Deep = new() { MaxDepth = 100 };

    private static readonly (int P, int C)[] Keys = [.. from p in Enumerable.Range(0, 3) from c in Enumerable.Range(0, 5) select (p, c)];

    private readonly TestCatalog _catalog = new();

    public PartiQLTests()
    {
        foreach (var kind in new[] { "global", "agreed", "eventual" })
        {
            _catalog.Create((CreateTablePlan)_catalog.Compile("CreateTable", TestCatalog.Json($$"""
                {'TableName': '{{kind}}', 'BillingMode': 'PAY_PER_REQUEST', 'Tags': [{'Key': 'coterie:consistency', 'Value': '{{kind}}'}],
                 'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'N'}, {'AttributeName': 'c', 'AttributeType': 'N'}],
                 'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'c', 'KeyType': 'RANGE'}]}
                """)));
        }
    }

    [Theory]
    [InlineData("n = .5e1 AND n != +6 AND -1 < n", true)]
    [InlineData("n = 5 or n = 6 and n = 7", true)]
    [InlineData("((n = 5 OR n = 6)) AND n = 7", false)]
    [InlineData("NOT n = 5 OR n = 5", true)]
    [InlineData("n NOT BETWEEN 1 AND 4 AND n NOT IN (1, 2)", true)]
    [InlineData("1 = 0", false)]
    [InlineData("N = 5", false)]
    [InlineData("/* n = 6 */ n = 5 -- AND n = 6\n;", true)]
    [InlineData("\"a.\"\"b\" = '-- ?'", true)]
    [InlineData("size IS STRING AND size(size) = 2 AND n IS NOT BOOL", true)]
    [InlineData("BEGINS_WITH(size, 'x') = FALSE", false)]
    [InlineData("(n > 5) = FALSE AND (n > 5) <> TRUE AND TRUE = (n = 5)", true)]
    [InlineData("(n > 5) = (n < 5) AND (n = 5) <> begins_with(size, 'y')", true)]
    [InlineData("NOT (n = 5) = NOT (n > 1)", true)]
    [InlineData("off = (n > 5) AND (n = 5) <> off AND off = ((n = 5) <> TRUE)", true)]
    [InlineData("n = (n > 5) OR absent = (n > 5)", false)]
    [InlineData("attribute_exists(n) AND attribute_not_exists(m) AND n IS NOT MISSING", true)]
    public void A_condition_means_what_it_does_in_SQL(string condition, bool holds)
    {
        var item = new Item(new()
        {
            ["n"] = ItemValue.Of(5), ["size"] = ItemValue.Of("xl"), ["a.\"b"] = ItemValue.Of("-- ?"), ["off"] = ItemValue.Of(false),
        });
        Assert.Equal(holds, Select($"SELECT * FROM global WHERE {condition}").Parts[0].Filter!.Holds(item));
    }

    [Theory]
    [InlineData("SELCT * FROM global", "Statement wasn't well formed, can't be processed: Expected data manipulation")]
    [InlineData("SELECT * FROM global g WHERE p = 1", "Expected the end of the statement, but found g at character 22")]
    [InlineData("SELECT * FROM global WHERE a = 'open''", "Expected a value, but found ' at character 32")]
    [InlineData("SELECT * FROM global WHERE a", "Expected a comparison, but found the end of the statement")]
    [InlineData("SELECT * FROM global /* WHERE p = 1", "but found /")]
    [InlineData("SELECT * FROM global; DELETE FROM global", "but found DELETE")]
    [InlineData("SELECT * FROM global LIMIT 1", "Unsupported clause: LIMIT")]
    [InlineData("SELECT COUNT(*) FROM global", "Unrecognized function")]
    [InlineData("SELECT a.x, b.x FROM global", "Duplicate identifiers in select clause: x")]
    [InlineData("SELECT a, a.b FROM global", "Two document paths overlap")]
    [InlineData("SELECT * FROM \"\"", "Path component cannot be an empty string")]
    [InlineData("SELECT * FROM a.b.c", "at most 2 components")]
    [InlineData("SELECT * FROM global WHERE a = MISSING", "MISSING must be compared using IS operator")]
    [InlineData("SELECT * FROM global WHERE a < TRUE", "operator or function: <, operand type: BOOL")]
    [InlineData("SELECT * FROM global WHERE (a = 1) < TRUE", "A condition can be compared only by = or <>")]
    [InlineData("SELECT * FROM global WHERE 1 = (a = 1)", "A condition can be compared only with TRUE or FALSE")]
    [InlineData("SELECT * FROM global WHERE a = 1e999", "Number overflow")]
    [InlineData("SELECT * FROM global WHERE a = ?", "Number of parameters in request and statement don't match.")]
    [InlineData("SELECT * FROM global ORDER BY c", "Must have WHERE clause")]
    [InlineData("SELECT * FROM global WHERE p = 1 OR a = 1 ORDER BY c", "at least one non-optional hash key condition")]
    [InlineData("SELECT * FROM global WHERE p IN [1, 2] ORDER BY c, p", "Must have hash key in ORDER BY clause")]
    [InlineData("INSERT INTO global VALUE [1]", "must be one item")]
    [InlineData("INSERT INTO global VALUE {'p': 1, 'p': 2}", "more than once")]
    [InlineData("INSERT INTO global VALUE {1: 1}", "must be strings")]
    [InlineData("INSERT INTO global VALUE {'a': <<>>}", "Empty bags")]
    [InlineData("INSERT INTO global VALUE {'a': <<1, 'a'>>}", "all strings, all numbers")]
    [InlineData("INSERT INTO global VALUE {'a': <<1, 1.0>>}", "duplicates")]
    [InlineData($"UPDATE global SET a = set_add(b, <<1>>) {Key}", "first argument")]
    [InlineData($"UPDATE global SET a = set_add(a, 1) {Key}", "second argument")]
    [InlineData($"UPDATE global.byA SET a = 1 {Key}", "not supported on an index")]
    [InlineData("DELETE FROM global", "mandatory equality on all key attributes")]
    [InlineData($"DELETE FROM global {Key} OR c = 2", "mandatory equality on all key attributes")]
    [InlineData($"DELETE FROM global {Key} RETURNING ALL NEW *", "RETURNING ALL NEW *. Only RETURNING ALL OLD * is allowed")]
    [InlineData($"EXISTS(SELECT * FROM global {Key})", "EXISTS can only be used in ExecuteTransaction")]
    [InlineData("INSERT INTO eventual VALUE {'p': 1, 'c': 1}", "INSERT on the eventual table")]
    [InlineData($"UPDATE eventual SET a = 1 {Key}", "UPDATE on the eventual table")]
    [InlineData($"DELETE FROM eventual {Key} AND a = 1", "on the eventual table")]
    [InlineData($"DELETE FROM eventual {Key} RETURNING ALL OLD *", "on the eventual table")]
    public void A_bad_statement_is_refused_with_the_reason(string statement, string words) => AssertRefused(words, () => Execute(new { Statement = statement }));

    [Theory]
    [InlineData($"DELETE FROM global {Key} RETURNING ALL OLD *", "TransactStatements[1]: RETURNING clause is not supported")]
    [InlineData("SELECT * FROM global.byA", "TransactStatements[1]: Reads on indices")]
    [InlineData($"DELETE FROM eventual {Key}", "ExecuteTransaction on the eventual table")]
    [InlineData("DELETE FROM agreed WHERE p = 2 AND c = 1", "over several partitions with the agreed table")]
    public void A_bad_transaction_is_refused_with_the_reason(string second, string words) => AssertRefused(words, () => Transaction($"DELETE FROM agreed {Key}", second));

    [Fact]
    public void Leaderless_tables_take_the_statements_that_their_kind_allows()
    {
        Assert.IsType<TransactWritePlan>(Transaction($"DELETE FROM agreed {Key}", "INSERT INTO agreed VALUE {'p': 1, 'c': 2}"));
        var batch = (StatementBatchPlan)Compile(
            "BatchExecuteStatement", new { Statements = Statements($"DELETE FROM eventual {Key}", "INSERT INTO eventual VALUE {'p': 1, 'c': 2}") });
        Assert.True(batch.Statements[0].Action!.IsBlind);
        Assert.Contains("INSERT on the eventual table", batch.Statements[1].Refusal!.Message, StringComparison.Ordinal);
    }

    /// <summary>The statement has the given number of copies of two parts, at <c>#</c> and <c>%</c>.</summary>
    [Theory]
    [InlineData("SELECT * FROM global#", " ", "", 8_172, "length")]
    [InlineData("SELECT * FROM global WHERE #a = 1%", "(", ")", 300, "levels of parentheses")]
    [InlineData("SELECT * FROM global WHERE #a = 1%", "NOT(", ")", 299, "operators")]
    [InlineData("SELECT * FROM global WHERE #a = 1", "p = 1 AND ", "", 149, "operators")]
    [InlineData("SELECT a# FROM global", "[0]", "", 31, "nesting levels")]
    [InlineData("SELECT * FROM global WHERE a IN [#1]", "1,", "", 99, "operands")]
    [InlineData("SELECT * FROM global WHERE p IN [1, 2] AND c IN [#1]", "1,", "", 49, "Too many decomposed read operations")]
    [InlineData("INSERT INTO global VALUE {'p': 1, 'c': 1, 'a': #1%}", "[", "]", 31, "Nesting Levels")]
    [InlineData("INSERT INTO global VALUE {'p': 1, 'c': 1, 'a': #1%}", "{'a':", "}", 31, "Nesting Levels")]
    [InlineData("INSERT INTO global VALUE {'p': 1, 'c': 1, 'a': #1%}", "<< ", ">>", 1, "bag")]
    [InlineData($"UPDATE global SET a = #1% {Key}", "(", ")", 300, "levels of parentheses")]
    [InlineData($"UPDATE global SET a = #1% {Key}", "if_not_exists(a,", ")", 297, "operators")]
    [InlineData($"UPDATE global SET a = #1 {Key}", "1+", "", 297, "operators")]
    public void A_statement_runs_on_a_small_stack_up_to_each_limit(string form, string before, string after, int most, string words) => SmallStack.Run(() =>
    {
        var plan = Execute(With(most));
        var item = ItemAt((1, 1));
        (plan as SelectPlan)?.Parts[0].Filter?.Holds(item);
        (plan as WritePlan)?.Action.Update?.Apply(item);
        AssertRefused(words, () => Execute(With(most + 1)));
        AssertRefused("", () => Execute(With(Math.Max(most + 1, 8_000 / (before.Length + after.Length)))));

        object With(int count) =>
            new { Statement = form.Replace("#", Repeated(before, count), StringComparison.Ordinal).Replace("%", Repeated(after, count), StringComparison.Ordinal) };
    });

    [Fact]
    public void Parameters_count_towards_the_limits_of_an_item()
    {
        const string Insert = "INSERT INTO global VALUE {'p': 1, 'c': 1, 'a': [?]}";
        AssertRefused("Item size has exceeded", () => Execute(new { Statement = Insert, Parameters = new[] { new { S = new string('x', DynamoLimits.ItemBytesMax) } } }));
        var deep = Enumerable.Range(0, 31).Aggregate((object)new { S = "x" }, static (inner, _) => new { L = new[] { inner } });
        AssertRefused("Nesting Levels", () => Execute(new { Statement = Insert, Parameters = new[] { deep } }));
        AssertRefused("Number of parameters", () => Execute(new { Statement = Insert, Parameters = new[] { new { S = "x" }, new { S = "y" } } }));
    }

    [Fact]
    public void The_memory_estimate_covers_the_text_of_statements()
    {
        var insert = $"INSERT INTO global VALUE {{'p': 1, 'c': 1, 'a': [{Repeated("1,", 4_000)}1]}}";
        var body = JsonSerializer.SerializeToUtf8Bytes(new { Statements = Statements(insert, insert, insert) });
        Assert.InRange(DynamoCompiler.MemoryFor(body), 3 * 4_000 * DynamoCompiler.TokenBytes, long.MaxValue);
    }

    [Theory]
    [InlineData("p = 1 AND c > 0 AND 3 > c", 2)]
    [InlineData("p IN [0, 2] AND (a = 1 OR a = 2)", 10)]
    [InlineData("p = 1 AND c IN [1, 3] OR p = 2 AND c <= 1", 4)]
    [InlineData("p = 1 AND (c < 3 OR c BETWEEN 1 AND 3)", 4)]
    [InlineData("p = 1 OR c = 1", 15)]
    [InlineData("p IN [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10] AND c IN [0, 1, 2, 3, 4, 5, 6, 7, 8, 9] OR c = 1", 15)]
    public void A_select_reads_only_the_key_ranges_that_it_names(string condition, int read) =>
        Assert.Equal(read, Run(Select($"SELECT * FROM global WHERE {condition}")).Sum(static page => page.Scanned));

    [Fact]
    public void The_pages_of_a_select_have_each_matching_item_once_and_in_order()
    {
        var term = Gen.Select(Gen.Int[0, 7], Gen.Int[0, 4], Gen.Int[0, 4], static (form, x, y) => form switch
        {
            0 => new Filter($"p = {x}", key => key.P == x),
            1 => new Filter($"c = {x}", key => key.C == x),
            2 => new Filter($"c < {x}", key => key.C < x),
            3 => new Filter($"{x} <= c", key => x <= key.C),
            4 => new Filter($"c BETWEEN {x} AND {x + y}", key => key.C >= x && key.C <= x + y),
            5 => new Filter($"c IN [{x}, {y}]", key => key.C == x || key.C == y),
            6 => new Filter($"NOT c > {x}", key => key.C <= x),
            _ => new Filter($"a = {x}", key => key.P + key.C == x),
        });
        var hash = Gen.Select(Gen.Int[0, 3], Gen.Int[0, 3], static (x, y) => new Filter($"p IN [{x}, {y}]", key => key.P == x || key.P == y));
        var branch = Gen.Select(hash, term.Array[1, 2].Select(Filter.Any).Array[0, 2], static (first, rest) => Filter.All([first, .. rest]));

        Gen.Select(branch.Array[1, 3].Select(Filter.Any), Gen.Bool, Gen.Bool, Gen.Int[1, 6]).ForAll(
            (filter, isPDown, isCDown, limit) =>
            {
                var statement = $"SELECT * FROM global WHERE {filter.Text} ORDER BY p {(isPDown ? "DESC" : "ASC")}, c {(isCDown ? "DESC" : "ASC")}";
                var (found, token) = (new List<Item>(), (string?)null);
                do
                {
                    var plan = (SelectPlan)Execute(new { Statement = statement, Limit = limit, NextToken = token });
                    var pages = Run(plan);
                    Assert.InRange(pages.Sum(static page => page.Scanned), 0, limit);
                    found.AddRange(pages.SelectMany(static page => page.Items));
                    token = TokenOf(plan, pages);
                }
                while (token is not null && found.Count <= Keys.Length);
                Assert.Equal(Keys.Where(filter.Holds).OrderBy(key => isPDown ? -key.P : key.P).ThenBy(key => isCDown ? -key.C : key.C).Select(ItemAt), found);
            },
            iterations: 1_000);
    }

    [Fact]
    public void The_queries_of_a_select_share_one_megabyte()
    {
        var plan = Select("SELECT * FROM global WHERE p IN [0, 1, 2] AND c < 2");
        var pages = Run(plan, padding: 400_000);
        Assert.Equal([2, 1], pages.Select(static page => page.Scanned));
        Assert.NotNull(TokenOf(plan, pages));
    }

    [Fact]
    public void A_token_is_valid_only_for_its_statement_and_inside_its_ranges()
    {
        const string Statement = "SELECT * FROM global WHERE p = ?";
        var first = (SelectPlan)Resume(null);
        var token = TokenOf(first, Run(first))!;
        var fingerprint = token.Split('.')[0];
        Assert.IsType<SelectPlan>(Resume(token));
        AssertRefused("NextToken does not match request", () => Resume(token, parameter: "2"));
        AssertRefused("NextToken does not match request", () => Resume(token, Statement + " AND a = 1"));
        AssertRefused("length", () => Resume(token + new string('A', DynamoLimits.NextTokenLengthMax)));
        AssertRefused("outside query boundaries", () => Resume($"{fingerprint}.0.Mg.Mg"));
        foreach (var rest in new[] { "", ".1", ".-1", ".0.MQ", ".0.MQ.*", ".0.MQ.eA", ".0.MQ.MWU5OTk" })
        {
            AssertRefused("Invalid NextToken", () => Resume(fingerprint + rest));
        }

        DynamoPlan Resume(string? next, string statement = Statement, string parameter = "1") =>
            Execute(new { Statement = statement, Parameters = new[] { new { N = parameter } }, Limit = 1, NextToken = next });
    }

    private static string Repeated(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static object[] Statements(params string[] texts) => [.. texts.Select(static text => new { Statement = text })];

    private static Item ItemAt((int P, int C) key) => new(new() { ["p"] = ItemValue.Of(key.P), ["c"] = ItemValue.Of(key.C), ["a"] = ItemValue.Of(key.P + key.C) });

    private static string? TokenOf(SelectPlan plan, List<Page> pages) => (string?)JsonNode.Parse(plan.Answer(pages).Body.Span)!["NextToken"];

    /// <summary>Answers the plan's reads from the items at <see cref="Keys"/>, as a replica would.</summary>
    private static List<Page> Run(SelectPlan plan, int padding = 0)
    {
        List<Page> pages = [];
        while (plan.Next(pages) is { Read: var read } part)
        {
            var page = new Page(part);
            foreach (var item in (read.Reversed ? Keys.Reverse() : Keys).Select(ItemAt).TakeWhile(_ => !page.IsFull))
            {
                var row = part.Table.KeyOf(item).Row;
                if (read.PartitionKey?.Span.SequenceEqual(row.Partition.Span) != false && Order(read.Slices[0].Start) >= 0 && Order(read.Slices[0].End) < 0
                    && (read.ResumeAfter is not { EntryKey: var last } || (read.Reversed ? Order(last) < 0 : Order(last) > 0)))
                {
                    page.Add(padding == 0 ? item : new Item(new(item.Copy()) { ["padding"] = ItemValue.Of(new string('x', padding)) }));
                }

                int Order(ReadOnlyMemory<byte> entry) => row.Entry.Span.SequenceCompareTo(entry.Span);
            }

            pages.Add(page);
        }

        return pages;
    }

    private static void AssertRefused(string words, Func<DynamoPlan> compile)
    {
        var refusal = Assert.Throws<DynamoException>(compile);
        Assert.Equal(DynamoException.ValidationType, refusal.Type);
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    private DynamoPlan Compile(string operation, object request) => _catalog.Compile(operation, JsonSerializer.SerializeToUtf8Bytes(request, Deep));

    private DynamoPlan Execute(object request) => Compile("ExecuteStatement", request);

    private SelectPlan Select(string statement) => (SelectPlan)Execute(new { Statement = statement });

    private DynamoPlan Transaction(params string[] statements) => Compile("ExecuteTransaction", new { TransactStatements = Statements(statements) });

    /// <summary>A condition in PartiQL, and the same in C#.</summary>
    private sealed record Filter(string Text, Func<(int P, int C), bool> Holds)
    {
        public static Filter All(Filter[] parts) => new(string.Join(" AND ", parts.Select(static part => part.Text)), key => parts.All(part => part.Holds(key)));

        public static Filter Any(Filter[] parts) => new($"({string.Join(" OR ", parts.Select(static part => part.Text))})", key => parts.Any(part => part.Holds(key)));
    }
}
