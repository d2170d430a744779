namespace Coterie.WebConsole.Query;

/// <summary>Limits of one query. An escaped statement must also fit into one message of the page's Blazor connection.</summary>
internal static class QueryLimits
{
    public const int StatementLengthMax = 16_384;
    public const int PageSizeDefault = 100;
    public const int PageSizeMax = 1_000;
    public const int PagingStateLengthMax = 8_192;
    public const int CellLengthShown = 500;

    public static TimeSpan MaxWait { get; } = TimeSpan.FromSeconds(15);

    public static TimeSpan ConnectTimeout { get; } = TimeSpan.FromSeconds(2);
}
