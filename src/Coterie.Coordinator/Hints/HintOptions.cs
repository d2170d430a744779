namespace Coterie.Coordinator.Hints;

/// <summary>Limits on hint storage and on the replay rate.</summary>
public sealed record HintOptions
{
    public static HintOptions Default { get; } = new();

    /// <summary>How long a down replica still gets hints, and the maximum age of a replayed hint. Zero disables hints.</summary>
    public TimeSpan Window { get; init; } = TimeSpan.FromHours(3);

    /// <summary>The maximum total size of all hints, including their keys.</summary>
    public long BytesMax { get; init; } = 4L << 30;

    /// <summary>The maximum size of the hints for one replica.</summary>
    public long BytesPerTargetMax { get; init; } = 1L << 30;

    /// <summary>The replay rate limit, shared by all replicas.</summary>
    public long BytesPerSecond { get; init; } = 16L << 20;
}
