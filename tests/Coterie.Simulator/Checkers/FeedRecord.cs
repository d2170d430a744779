using System.Text.Json;

namespace Coterie.Simulator.Checkers;

/// <summary>A record of the feed workload's table, as <c>SELECT JSON</c> returns it.</summary>
public sealed record FeedRecord(
    int FeedShard, long FeedSeq, Guid FeedId, string FeedOp, long FeedTimestamp, int P, int? C, int? V, int[]? S, int[]? FeedRemovedS,
    int[]? FeedFrom, int[]? FeedTo)
{
    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>The number of the write. A deletion carries it negated, as a key that no row or element has. Null for its other records.</summary>
    public int? Write => V ?? S?[0] ?? (-(FeedRemovedS?[0] ?? FeedFrom?[0] ?? C) is > 0 and var number ? number : null);

    public static FeedRecord Parse(byte[] json) => JsonSerializer.Deserialize<FeedRecord>(json, Json)!;

    /// <summary>Merges a partition's records as a consumer would, by their timestamps alone. Returns the live rows.</summary>
    public static IEnumerable<string> Merge(IReadOnlyList<FeedRecord> records)
    {
        foreach (var row in records.Where(static record => record.C is not null).GroupBy(static record => record.C).OrderBy(static row => row.Key))
        {
            var deleted = records.Where(record => record.Deletes(row.Key!.Value)).Max(static record => (long?)record.FeedTimestamp) ?? long.MinValue;
            var later = row.Where(record => record.FeedTimestamp > deleted).ToList();
            var value = later.Where(static record => record.V is not null).MaxBy(static record => (record.FeedTimestamp, record.V))?.V;
            var elements = later.Where(added => added.S is [var element]
                    && !later.Exists(removal => removal.FeedRemovedS?.Contains(element) == true && removal.FeedTimestamp >= added.FeedTimestamp))
                .Select(static added => added.S![0]).Distinct().Order().ToList();
            if (value is not null || elements.Count > 0)
            {
                yield return RowText(row.Key, value, elements);
            }
        }
    }

    /// <summary>A row of the table itself, as <see cref="Merge"/> would return it.</summary>
    public static string RowOf(byte[] json) => Parse(json) is var row ? RowText(row.C, row.V, row.S ?? []) : "";

    public override string ToString() => JsonSerializer.Serialize(this, Json);

    private static string RowText(int? key, int? value, IEnumerable<int> elements) => $"{key}: {value} {{{string.Join(", ", elements)}}}";

    private bool Deletes(int row) => FeedOp == "delete" ? C == row : FeedOp == "delete_range" && row > FeedFrom![0] && row < FeedTo![0];
}
