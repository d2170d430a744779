using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

public sealed class StateComparisonTests
{
    [Fact]
    public void A_state_whose_JSON_is_equal_after_reading_may_still_differ()
    {
        var (line, list) = (new Line(), new List<int>());

        Assert.Contains("comparer", DifferenceOf(new HashSet<string>(StringComparer.OrdinalIgnoreCase)));
        Assert.Contains("comparer", DifferenceOf(new SortedDictionary<string, int>(StringComparer.Ordinal)));
        Assert.Contains("comparer", DifferenceOf(ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase)));
        Assert.Contains("Line._secret", DifferenceOf(new[] { new Line().Raise() }));
        Assert.Contains("Line.Ignored", DifferenceOf(new Line { Ignored = 1 }));
        Assert.Contains("one object", DifferenceOf(new Pair<Line, Line[]>(line, [line])));
        Assert.Contains("one object", DifferenceOf(new Pair<List<int>, List<int>>(list, list)));
        Assert.Contains("static instance", DifferenceOf(Stage.Open));
        Assert.Contains("would be read as", DifferenceOf<object>(1));
        Assert.Contains("would be read as", DifferenceOf<ICollection<int>>(new HashSet<int>()));
        Assert.Contains("not known", DifferenceOf(new Stack<int>()));
        Assert.Contains("not known", DifferenceOf(new OwnList()));
    }

    [Fact]
    public void Records_of_values_and_collections_come_back_whole()
    {
        var money = new Pair<decimal, string>(1.50m, "EUR");

        Assert.Null(DifferenceOf(new Pair<DayOfWeek, DateTimeOffset?>(DayOfWeek.Monday, DateTimeOffset.UnixEpoch)));
        Assert.Null(DifferenceOf(new Pair<Guid, byte[]>(Guid.NewGuid(), [1])));
        Assert.Null(DifferenceOf(new[] { money, money }));
        Assert.Null(DifferenceOf(new Pair<IReadOnlyList<int>, IReadOnlyList<int>>([], [1, 2])));
        Assert.Null(DifferenceOf(new Pair<ImmutableList<int>, ImmutableList<int>>([], [])));
        Assert.Null(DifferenceOf(new Pair<ImmutableArray<int>, ImmutableHashSet<string>>([1], ["a", "b"])));
        Assert.Null(DifferenceOf(new Dictionary<string, List<Line>>(StringComparer.Ordinal) { ["a"] = [new() { Count = 2 }] }));
        Assert.Null(DifferenceOf(new Pair<Queue<int>, SortedSet<int>>(new([2, 1]), [2, 1])));
    }

    private static string? DifferenceOf<T>(T state) =>
        StateComparison.FindDifference(state, JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(state)));

    private sealed record Pair<TFirst, TSecond>(TFirst First, TSecond Second);

    private sealed class OwnList : List<int>;

    private sealed class Stage
    {
        public static Stage Open { get; } = new();
    }

    private sealed class Line
    {
        private int _secret;

        public int Count { get; set; }

        [JsonIgnore]
        public int Ignored { get; set; }

        public Line Raise() => new() { _secret = _secret + 1 };
    }
}
