using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Coterie.Processes.DynamoDb;

/// <summary>A request and DynamoDB's response, read from a file in <c>Answers/</c>. The README.md there describes the format.</summary>
/// <param name="Error">The expected error's type, HTTP status and optionally its message, or null for success.</param>
internal sealed partial record Exchange(int Line, Dictionary<string, string> Options, string Operation, string Request, string? Error, string Answer)
{
    private static readonly string[] KnownOptions = ["raw", "pages", "segments", "until", "unordered", "save"];

    private static readonly string[] Unordered =
        ["SS", "NS", "BS", "AttributeDefinitions", "GlobalSecondaryIndexes", "LocalSecondaryIndexes", "NonKeyAttributes", "Tags", "TableNames"];

    public bool ChangesTable => Operation is "CreateTable" or "UpdateTable" or "DeleteTable";

    public static IEnumerable<Exchange> Read(string file) =>
        from block in Block().Matches(file)
        let text = Comment().Replace(block.Value, "")
        where text.Length > 0
        select Parse(text, line: file.AsSpan(0, block.Index).Count('\n') + 1);

    /// <summary>Parses JSON and expands the shorthand for variables and repetition.</summary>
    public static JsonObject SpellOut(string json, IReadOnlyDictionary<string, string> variables)
    {
        return Spelled(JsonNode.Parse(json.Trim().Length == 0 ? "{}" : json))!.AsObject();

        JsonNode? Spelled(JsonNode? node) => node switch
        {
            JsonObject members => new JsonObject(members.Select(member => KeyValuePair.Create(Repeated(member.Key), Spelled(member.Value)))),
            JsonArray elements => new JsonArray([.. elements.SelectMany(Copies).Select(Spelled)]),
            JsonValue value when value.TryGetValue(out string? text) => variables.GetValueOrDefault(text) ?? Repeated(text),
            _ => node?.DeepClone(),
        };

        static IEnumerable<JsonNode?> Copies(JsonNode? element) => element is JsonObject form && form["$times"] is { } times
            ? Enumerable.Range(0, (int)times).Select(number => JsonNode.Parse(form["$of"]!.ToJsonString().Replace("$n", $"{number}", StringComparison.Ordinal)))
            : [element];
    }

    /// <summary>Returns true if the response matches the expected one in everything that DynamoDB guarantees.</summary>
    public bool IsAnsweredBy(string? error, JsonObject answer)
    {
        var whole = SpellOut(Answer, new Dictionary<string, string>());
        return IsExpected(error) && Fits(whole, answer, "");

        bool Fits(JsonNode? expected, JsonNode? got, string name) => (expected, got) switch
        {
            (JsonValue any, _) when any.ToString() == "..." => got is not null,
            (null, _) => got is null or JsonArray { Count: 0 } or JsonObject { Count: 0 },
            (JsonObject members, JsonObject others) =>
                (ChangesTable || Operation == "DescribeTable" || (members.Count == others.Count && members.All(member => others.ContainsKey(member.Key))))
                && members.All(member => (ChangesTable && member.Key == "TableStatus") || Fits(member.Value, others[member.Key], member.Key)),
            (JsonArray elements, JsonArray others) =>
                elements.Count == others.Count && (IsUnordered(name) ? FitInAnyOrder(elements, [.. others]) : elements.Zip(others).All(pair => Fits(pair.First, pair.Second, ""))),
            _ => JsonNode.DeepEquals(expected, got),
        };

        bool FitInAnyOrder(JsonArray elements, List<JsonNode?> left) =>
            elements.All(element => left.Find(candidate => Fits(element, candidate, "")) is { } match && left.Remove(match));

        bool IsUnordered(string name) => Unordered.Contains(name)
            || (name == "Items" && (Operation == "Scan" || Options.ContainsKey("unordered")))
            || (Operation == "BatchGetItem" && whole["Responses"]?[name] is not null);
    }

    /// <param name="error">The type, status and message of the error received, or null for success.</param>
    private bool IsExpected(string? error)
    {
        if (Error is null || error is null)
        {
            return Error == error;
        }

        var expected = Repeated(Error.Count(static letter => letter == ' ') > 1 ? Error : $"{Error} ...");
        return Regex.IsMatch(error, $@"\A{string.Join(".*", expected.Split("...").Select(Regex.Escape))}\z", RegexOptions.Singleline);
    }

    private static string Repeated(string text) =>
        Run().Replace(text, static run => string.Concat(Enumerable.Repeat(run.Groups[1].Value, int.Parse(run.Groups[2].Value, CultureInfo.InvariantCulture))));

    private static Exchange Parse(string block, int line)
    {
        var parts = Parts().Match(block);
        Assert.True(parts.Success, $"line {line} is no request with an answer");
        var options = parts.Groups["option"].Captures.Zip(parts.Groups["value"].Captures).ToDictionary(static pair => pair.First.Value, static pair => pair.Second.Value);
        Assert.Empty(options.Keys.Except(KnownOptions));
        return new Exchange(
            line, options, parts.Groups["operation"].Value, parts.Groups["request"].Value.Trim(), parts.Groups["error"] is { Success: true } error ? error.Value : null, parts.Groups["answer"].Value);
    }

    [GeneratedRegex(@"(?:^.+\n)+", RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^#.*\n", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"\A(?:@ (?<option>\w+) ?(?<value>.*)\n)*(?<operation>\w+)(?<request>(?s:.*?))\n--\n(?:error (?<error>\S+ \d+.*)\n)?(?<answer>(?s:.*))\z")]
    private static partial Regex Parts();

    [GeneratedRegex(@"<(.)\*(\d+)>")]
    private static partial Regex Run();
}
