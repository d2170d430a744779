using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Plans;
using Coterie.Model.Items;
using CsCheck;

namespace Coterie.Dynamo.Tests;

/// <summary>Mutates the requests in tests/Coterie.Processes/DynamoDb/Answers. Each must be compiled, applied and answered, or refused with an error that
/// clients know.</summary>
public sealed partial class FuzzTests
{
    private static readonly string[] OddValues =
    [
        "null", "true", "0", "-1", "1.5", "1e400", "9223372036854775808", "[]", "{}", "[null]", "[[]]", "{\"\": {}}", "{\"S\": null}", "{\"\\ud800\": 1}",
        "\"\"", "\"\\ud800\"", "\"\\u0000\"", "\"/w==\"", "\"1e-999999999999\"", "\"arn::table/\"", "\"a[2147483648]\"",
    ];

    private static readonly string[] OddWords = ["", "(", ")", ",", ".", "[0]", "#", ":", " NOT ", " AND ", " IN ", "size(", " + ", "'", "?", "<<", "{", "--", "/*", "é", "\\ud800", "\\"];

    public static TheoryData<string> Files => [.. typeof(FuzzTests).Assembly.GetManifestResourceNames()];

    [Theory]
    [MemberData(nameof(Files))]
    public void A_mutated_request_is_answered_or_refused(string file)
    {
        using var reader = new StreamReader(typeof(FuzzTests).Assembly.GetManifestResourceStream(file)!);
        var requests = Request().Matches(reader.ReadToEnd()).Select(static match => (Operation: match.Groups[1].Value, Body: match.Groups[2].Value)).ToArray();
        var (catalog, items) = Prepare(requests);
        string[] values = [.. OddValues, .. requests.SelectMany(static request => Value().Matches(request.Body)).Select(static match => match.Value).Distinct()];
        string[] words = [.. OddWords, .. requests.SelectMany(static request => Word().Matches(request.Body)).Select(static match => match.Value).Distinct()];
        var mutation = Gen.OneOf(
            Gen.Select(Gen.Const(Value()), Gen.Int[0, 999], AnyOf(OddValues)),
            Gen.Select(Gen.Const(Value()), Gen.Int[0, 999], AnyOf(values)),
            Gen.Select(Gen.Const(Word()), Gen.Int[0, 999], AnyOf(words)));
        var accepted = 0;

        Gen.Select(AnyOf(requests), mutation.Array[1, 2], static (request, mutations) => (request.Operation, Body: mutations.Aggregate(request.Body, Mutate))).ForAll(
            request => IgnoreRefusal(() =>
            {
                var plan = catalog.Compile(request.Operation, Encoding.UTF8.GetBytes(request.Body));
                Interlocked.Increment(ref accepted);
                items.ForEach(item => IgnoreRefusal(() => Execute(plan, item)));
            }),
            iterations: 5_000,
            inEveryTier: true);

        Assert.True(accepted > 20, $"only {accepted} mutants got past the compiler");
    }

    /// <summary>Repeats and nests each production of expressions and values up to the size limit.</summary>
    [Fact]
    public void A_deep_request_is_answered_or_refused_on_a_small_stack()
    {
        (string Before, string After)[] productions =
        [
            ("(", ")"), ("NOT ", ""), ("NOT(", ")"), ("", " AND a=:v"), ("a=:v OR(", ")"), ("size(", ")"), ("contains(a,", ")"), ("", ".a"), ("", "[0]"), ("", ",a"), ("", "+:v"),
            ("if_not_exists(a,", ")"), ("list_append(a,", ")"), ("{'L':[", "]}"), ("{'M':{'a':", "}}"), ("[", "]"),
        ];
        (string Operation, string Body, int Room)[] places =
        [
            ("Scan", "'FilterExpression':'#','ExpressionAttributeValues':{':v':{'N':'1'}}", 4_090), ("Scan", "'ProjectionExpression':'#'", 4_090),
            ("UpdateItem", "'Key':{'id':{'N':'1'}},'UpdateExpression':'SET a=#','ExpressionAttributeValues':{':v':{'N':'1'}}", 4_090), ("PutItem", "'Item':{'id':{'N':'1'},'a':#}", 400_000),
        ];
        var (catalog, items) = Prepare([("CreateTable", """{"TableName":"deep","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],"AttributeDefinitions":[{"AttributeName":"id","AttributeType":"N"}]}"""),
            ("PutItem", """{"TableName":"deep","Item":{"id":{"N":"1"},"a":{"N":"1"}}}""")]);
        var answered = 0;

        SmallStack.Run(() => Gen.Select(AnyOf(places), AnyOf(["a", ":v", "a=:v", "{'N':'1'}"]), Gen.Select(AnyOf(productions), AnyOf([1, 30, 149, 299, 100_000])).Array[1, 3]).ForAll(
            (place, core, layers) => IgnoreRefusal(() =>
            {
                var part = layers.Aggregate(core, (inner, layer) => Wrap(inner, layer.Item1, Math.Min(layer.Item2, (place.Room - inner.Length) / (layer.Item1.Before.Length + layer.Item1.After.Length))));
                Execute(catalog.Compile(place.Operation, TestCatalog.Json($"{{'TableName':'deep',{place.Body.Replace("#", part, StringComparison.Ordinal)}}}")), items[^1]);
                answered++;
            }),
            iterations: 30_000));

        Assert.True(answered > 10, $"only {answered} were answered");

        static string Wrap(string inner, (string Before, string After) production, int count) =>
            string.Concat([.. Enumerable.Repeat(production.Before, count), inner, .. Enumerable.Repeat(production.After, count)]);
    }

    /// <summary>Creates the tables of the requests, and collects the items that they put.</summary>
    private static (TestCatalog Catalog, List<Item?> Items) Prepare((string Operation, string Body)[] requests)
    {
        var (catalog, items) = (new TestCatalog(), new List<Item?> { null });
        foreach (var (operation, body) in requests)
        {
            IgnoreRefusal(() =>
            {
                var plan = catalog.Compile(operation, Encoding.UTF8.GetBytes(body));
                items.AddRange((plan as WritesPlan)?.Actions.Select(static action => action.Item).OfType<Item>() ?? []);
                if (plan is CreateTablePlan create)
                {
                    catalog.Create(create);
                }
            });
        }

        return (catalog, items);
    }

    private static Gen<T> AnyOf<T>(T[] choices) => Gen.Int[0, choices.Length - 1].Select(place => choices[place]);

    private static string Mutate(string body, (Regex Part, int Place, string Replacement) mutation) =>
        mutation.Part.Matches(body) is { Count: > 0 } parts && parts[mutation.Place % parts.Count] is var part ? body.Remove(part.Index, part.Length).Insert(part.Index, mutation.Replacement) : body;

    private static void Execute(DynamoPlan plan, Item? item)
    {
        var answer = plan switch
        {
            GetPlan get => get.Answer(item),
            WritePlan write => write.Answer(item, write.Action.Apply(item)),
            BatchGetPlan batch => batch.Answer([.. batch.Reads.Select((_, place) => new BatchPart(item, place % 2 == 0))]),
            BatchWritePlan batch => batch.Answer([.. batch.Actions.Select(static (_, place) => new BatchPart(null, place % 2 == 0))]),
            TransactGetPlan transaction => transaction.Answer([.. transaction.Reads.Select(_ => item)]),
            TransactWritePlan transaction => Commit(transaction, item),
            PagePlan page when item is not null => Fill(page, item).Answer(),
            SelectPlan select when item is not null => Select(select, item),
            StatementBatchPlan batch => batch.Answer([.. batch.Statements.Select(one => new StatementOutcome(item, one.Action?.Apply(item), one.Refusal))]),
            _ => (DynamoAnswer?)null,
        };
        if (answer is { Body: var body })
        {
            JsonDocument.Parse(body).Dispose();
        }
    }

    private static DynamoAnswer Commit(TransactWritePlan plan, Item? item)
    {
        foreach (var action in plan.Actions)
        {
            action.Apply(item);
        }

        return plan.Answer();
    }

    private static DynamoAnswer Select(SelectPlan plan, Item item)
    {
        List<Page> pages = [];
        while (plan.Next(pages) is { } part)
        {
            pages.Add(Fill(part, item));
        }

        return plan.Answer(pages);
    }

    private static Page Fill(PagePlan plan, Item item)
    {
        var page = new Page(plan);
        page.Add(item);
        return page;
    }

    private static void IgnoreRefusal(Action action)
    {
        try
        {
            action();
        }
        catch (DynamoException refusal) when (refusal.Status == 400)
        {
            JsonDocument.Parse(DynamoAnswer.Of(refusal).Body).Dispose();
        }
    }

    [GeneratedRegex(@"^([A-Z]\w+) (\{.*?)\n--$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Request();

    /// <summary>Matches an innermost object or list, a string, or a literal.</summary>
    [GeneratedRegex("""\{[^{}\[\]]*\}|\[[^{}\[\]]*\]|"[^"]*"|true|false|\d+""")]
    private static partial Regex Value();

    [GeneratedRegex(@"[#:]?\w+")]
    private static partial Regex Word();
}
