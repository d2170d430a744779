using System.Text;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using CsCheck;

namespace Coterie.Dynamo.Tests;

/// <summary>Tests global indexes whose keys have several hash or range attributes.</summary>
public sealed class IndexKeyTests
{
    /// <summary>A few values of each type, in ascending order. Some are prefixes of others, or contain the bytes that encodings use as separators.</summary>
    private static readonly Dictionary<ItemKind, ItemValue[]> Values = new()
    {
        [ItemKind.S] = [.. "\0 a a\0 aa b \uFFFD \U0001F600".Split(' ').Select(static text => ItemValue.Of(text))],
        [ItemKind.N] = [.. "-1e20 -1.5 0 0.001 9 10 1e20".Split(' ').Select(static text => ItemValue.Of(ItemNumber.Parse(text)))],
        [ItemKind.B] = [.. "00 0000 00FF 01 40 FF FFFF".Split(' ').Select(static hex => ItemValue.OfBytes(ItemKind.B, Convert.FromHexString(hex)))],
    };

    private static readonly Gen<ItemKind> AnyKind = AnyOf(ItemKind.S, ItemKind.N, ItemKind.B);

    /// <summary>A position in a list of <see cref="Values"/> for each attribute.</summary>
    private static readonly Gen<int[]> AnyRanks = Gen.Int[0, 6].Array[8];

    /// <summary>
    /// The query's values are a centre, and each item differs from it in a few attributes. A rank of -1 leaves an attribute out. The model compares
    /// ranks, so it does not depend on any encoding.
    /// </summary>
    [Fact]
    public void A_query_returns_the_matching_items_in_key_order_over_all_pages()
    {
        var differences = Gen.Select(Gen.Int[0, 7], Gen.Int[-1, 6]).Array[0, 3].Array[40];
        var comparators = AnyOf("=", "<", "<=", ">", ">=", "BETWEEN", "begins_with");
        var partial = 0;

        Gen.Select(AnyKind.Array[1, 4], AnyKind.Array[0, 4], AnyRanks, differences, Gen.Int[0, 4], comparators, Gen.Bool, Gen.Int[1, 9]).ForAll(
            input =>
            {
                var (hashes, ranges, centre, changes, depth, comparator, isForward, limit) = input;
                ItemKind[] kinds = [.. hashes, .. ranges];
                var last = hashes.Length + Math.Min(depth, ranges.Length) - 1;
                comparator = last < hashes.Length || (comparator, kinds[last]) is ("begins_with", ItemKind.N) ? "=" : comparator;
                var (low, high) = (centre[last], Math.Min(centre[last] + 2, 6));
                var items = changes.Select(change => Changed(centre, change)[..kinds.Length]).ToList();

                var indexed = Enumerable.Range(0, items.Count).Where(id => !items[id].Contains(-1) && items[id].AsSpan(0, last).SequenceEqual(centre.AsSpan(0, last))).ToList();
                var expected = indexed.Where(id => Holds(comparator, kinds[last], items[id][last], low, high)).OrderBy(id => string.Concat(items[id]), StringComparer.Ordinal).ToList();
                partial += last > hashes.Length && expected.Count > limit && expected.Count < indexed.Count ? 1 : 0;

                var values = Enumerable.Range(0, last + 1).ToDictionary(static place => $":a{place}", place => Values[kinds[place]][centre[place]]);
                if (comparator == "BETWEEN")
                {
                    values[":high"] = Values[kinds[last]][high];
                }

                var condition = string.Join(" AND ", Enumerable.Range(0, last + 1).Reverse().Select(place => Text(place == last ? comparator : "=", $"a{place}")));
                var catalog = CatalogWith([.. kinds.Select((kind, place) => ($"a{place}", kind, place < hashes.Length ? "HASH" : "RANGE"))]);
                var query = $"'KeyConditionExpression': '{condition}', 'ExpressionAttributeValues': {Json(new Item(values))}, 'ScanIndexForward': '{(isForward ? "true" : "false")}'";

                Assert.Equal(isForward ? expected : expected.AsEnumerable().Reverse(), ReadPages(catalog, query, limit, [.. items.Select((ranks, id) => ItemOf(id, kinds, ranks))]));
            },
            iterations: 500,
            inEveryTier: true);

        Assert.True(partial > 20, $"only {partial} queries compared a later range attribute, excluded items and took several pages");
    }

    /// <summary>source: Alternator's test_gsi_composite_keys.py; the tests of ExtendDB, which were measured on the service.</summary>
    [Theory]
    [InlineData("a:RANGE b:HASH", "The first KeySchemaElement is not a HASH key type")]
    [InlineData("a:HASH b:RANGE c:HASH", "All HASH key attributes must precede RANGE key attributes")]
    [InlineData("a:HASH b:HASH c:HASH d:HASH e:HASH", "maximum allowed number of HASH key attributes")]
    [InlineData("a:HASH b:RANGE c:RANGE d:RANGE e:RANGE f:RANGE", "maximum allowed number of RANGE key attributes")]
    [InlineData("a:HASH a:HASH", "multiple key attributes with the same name")]
    [InlineData("a:HASH b:HASH a:RANGE", "multiple key attributes with the same name")]
    [InlineData("a:HASH a:RANGE", "Both the Hash Key and the Range Key element in the KeySchema have the same name")]
    public void An_invalid_key_is_refused_in_the_words_of_DynamoDB(string key, string words) =>
        Assert.Contains(words, Assert.Throws<DynamoException>(() => CatalogWith(key)).Message, StringComparison.Ordinal);

    /// <summary>source: as above.</summary>
    [Theory]
    [InlineData("a = :v", "HASH key attributes b must have equality conditions")]
    [InlineData("a > :v AND c = :v", "HASH key attributes a, b must have equality conditions")]
    [InlineData("a = :v AND b = :v AND e = :v", "RANGE key attributes c, d must have equality conditions specified in the query because a condition is present on key attribute e")]
    [InlineData("a = :v AND b = :v AND c > :v AND d > :v", "RANGE key attributes c must have equality conditions")]
    [InlineData("a = :v AND b = :v AND c = :v AND z = :v", "Query condition missed key schema element: d")]
    [InlineData("a = :v AND b = :v AND b = :v", "only contain one condition per key")]
    [InlineData("a = :long AND b = :long", "Aggregated size of all hash keys has exceeded the size limit of 2048 bytes")]
    [InlineData("a = :v AND b = :v AND c = :v AND d BETWEEN :v AND :full", "Aggregated size of all range keys has exceeded the size limit of 1024 bytes")]
    public void An_invalid_key_condition_is_refused_in_the_words_of_DynamoDB(string condition, string words)
    {
        var values = new Item(new() { [":v"] = ItemValue.Of("v"), [":full"] = ItemValue.Of(new string('x', 1024)), [":long"] = ItemValue.Of(new string('x', 1025)) });
        var used = values.Where(name => condition.Contains(name, StringComparison.Ordinal));
        var catalog = CatalogWith("a:HASH b:HASH c:RANGE d:RANGE e:RANGE");

        var refusal = Assert.Throws<DynamoException>(() => Query(catalog, $"'KeyConditionExpression': '{condition}', 'ExpressionAttributeValues': {Json(used)}"));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Reads the index's entries as a replica would, and returns the ids of their items.</summary>
    private static List<int> ReadPages(TestCatalog catalog, string query, int limit, List<Item> items)
    {
        var (ids, start) = (new List<int>(), "null");
        while (ids.Count <= items.Count)
        {
            var plan = Query(catalog, $"{query}, 'Limit': {limit}, 'ExclusiveStartKey': {start}");
            var (read, page) = (plan.Read, new Page(plan));
            var sign = read.Reversed ? -1 : 1;
            var entries = items.Select(item => plan.Index!.EntryOf(item, basis: 1)).OfType<RowKey>()
                .Where(entry => entry.Token == read.Token && entry.Partition.Span.SequenceEqual(read.PartitionKey!.Value.Span))
                .Where(entry => read.Slices.Any(slice => Compare(slice.Start, entry.Entry) <= 0 && Compare(entry.Entry, slice.End) < 0))
                .Where(entry => read.ResumeAfter is not { } after || sign * Compare(entry.Entry, after.EntryKey) > 0)
                .Order(Comparer<RowKey>.Create((left, right) => sign * Compare(left.Entry, right.Entry)));
            foreach (var entry in entries.Take(limit))
            {
                ids.Add((int)plan.Index!.Read(entry, written: default).Key.Attributes["id"]!.Number.ToWhole()!.Value);
                page.Add(items[ids[^1]]);
            }

            if (page.LastKey is not { } key)
            {
                break;
            }

            start = Json(key);
        }

        return ids;

        static int Compare(ReadOnlyMemory<byte> left, ReadOnlyMemory<byte> right) => left.Span.SequenceCompareTo(right.Span);
    }

    private static Gen<T> AnyOf<T>(params T[] choices) => Gen.Int[0, choices.Length - 1].Select(place => choices[place]);

    private static bool Holds(string comparator, ItemKind kind, int rank, int low, int high) => comparator switch
    {
        "=" => rank == low,
        "<" => rank < low,
        "<=" => rank <= low,
        ">" => rank > low,
        ">=" => rank >= low,
        "BETWEEN" => rank >= low && rank <= high,
        _ => Values[kind][rank].Bytes.Span.StartsWith(Values[kind][low].Bytes.Span),
    };

    private static string Text(string comparator, string name) => comparator switch
    {
        "BETWEEN" => $"{name} BETWEEN :{name} AND :high",
        "begins_with" => $"begins_with({name}, :{name})",
        _ => $"{name} {comparator} :{name}",
    };

    private static int[] Changed(int[] ranks, (int Place, int Rank)[] changes)
    {
        var changed = ranks.ToArray();
        Array.ForEach(changes, change => changed[change.Place] = change.Rank);
        return changed;
    }

    private static Item ItemOf(int id, ItemKind[] kinds, int[] ranks) => new(ranks.Index().Where(static one => one.Item >= 0)
        .Select(one => (Name: $"a{one.Index}", Value: Values[kinds[one.Index]][one.Item])).Append(("id", ItemValue.Of(id))).ToDictionary());

    private static string Json(Item item) => Encoding.UTF8.GetString(ItemJson.ToUtf8(item));

    private static PagePlan Query(TestCatalog catalog, string members) =>
        (PagePlan)catalog.Compile("Query", TestCatalog.Json($"{{'TableName': 'things', 'IndexName': 'wide', {members}}}"));

    /// <param name="key">String attributes, as in <c>a:HASH b:RANGE</c>.</param>
    private static TestCatalog CatalogWith(string key) => CatalogWith([.. key.Split(' ').Select(static part => (part[..1], ItemKind.S, part[2..]))]);

    private static TestCatalog CatalogWith((string Name, ItemKind Kind, string Type)[] key)
    {
        var definitions = string.Join(", ", key.Select(static part => $"{{'AttributeName': '{part.Name}', 'AttributeType': '{part.Kind}'}}").Distinct());
        var elements = string.Join(", ", key.Select(static part => $"{{'AttributeName': '{part.Name}', 'KeyType': '{part.Type}'}}"));
        var catalog = new TestCatalog();
        catalog.Create((CreateTablePlan)catalog.Compile("CreateTable", TestCatalog.Json($$"""
            {'TableName': 'things', 'BillingMode': 'PAY_PER_REQUEST', 'KeySchema': [{'AttributeName': 'id', 'KeyType': 'HASH'}],
             'AttributeDefinitions': [{'AttributeName': 'id', 'AttributeType': 'N'}, {{definitions}}],
             'GlobalSecondaryIndexes': [{'IndexName': 'wide', 'Projection': {'ProjectionType': 'ALL'}, 'KeySchema': [{{elements}}]}]}
            """)));
        return catalog;
    }
}
