namespace Coterie.WebConsole.Query;

/// <summary>Limits of one query.</summary>
internal static class QueryLimits
{
    public const int StatementLengthMax = 16_384;
    public const int PageSizeDefault = 100;
    public const int PageSizeMax = 1_000;
    public const int PagingStateLengthMax = 8_192;
    public const int CellLengthShown = 500;

    /// <summary>The greatest age that a read can accept. The protocol carries it as an int of milliseconds.</summary>
    public static TimeSpan StalenessMax { get; } = TimeSpan.FromDays(24);

    public static TimeSpan MaxWait { get; } = TimeSpan.FromSeconds(15);

    public static TimeSpan ConnectTimeout { get; } = TimeSpan.FromSeconds(2);
}
