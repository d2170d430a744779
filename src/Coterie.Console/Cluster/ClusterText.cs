using System.Globalization;
using Coterie.Host.Configuration;

namespace Coterie.WebConsole.Cluster;

/// <summary>Formats numbers for display. Unknown values appear as a dash.</summary>
internal static class ClusterText
{
    public const string NotKnown = "–";

    /// <summary>The CSS class for a token owner's colour. The colours repeat after eight nodes.</summary>
    public static string OwnerClass(int number) => $"owner-{number % 8}";

    public static string Bytes(long? bytes) => bytes is { } known ? ByteSize.Describe(known) : NotKnown;

    public static string Seconds(double? seconds) => seconds is { } known ? Duration.Describe(TimeSpan.FromSeconds(known)) : NotKnown;

    public static string Percent(double? part) => part is { } known ? known.ToString("0.0 %", CultureInfo.InvariantCulture) : NotKnown;

    public static string Rate(double? rate) => rate is { } known ? known.ToString(known < 100 ? "0.#" : "#,##0", CultureInfo.InvariantCulture) : NotKnown;

    public static string Milliseconds(double? milliseconds) =>
        milliseconds is { } known ? $"{known.ToString(known < 10 ? "0.00" : known < 100 ? "0.0" : "#,##0", CultureInfo.InvariantCulture)} ms" : NotKnown;

    /// <summary>Formats a write's timestamp as a time. Clients can choose any number, so one that is no date stays a number.</summary>
    /// <remarks>So do the constant timestamps of add-wins tables, which would otherwise read as 1970.</remarks>
    public static string Timestamp(long microseconds) => microseconds is >= 1_000_000 and < 253_402_300_800_000_000
        ? DateTimeOffset.UnixEpoch.AddMicroseconds(microseconds).ToString("yyyy-MM-dd HH:mm:ss.fff 'UTC'", CultureInfo.InvariantCulture)
        : FormattableString.Invariant($"timestamp {microseconds}");

    public static string Count(long count, string one, string many) => $"{count.ToString("#,##0", CultureInfo.InvariantCulture)} {(count == 1 ? one : many)}";

    /// <summary>Joins names as in a sentence: "a, b and c".</summary>
    public static string List(IReadOnlyList<string> names) =>
        names.Count < 2 ? string.Concat(names) : $"{string.Join(", ", names.SkipLast(1))} and {names[^1]}";
}
