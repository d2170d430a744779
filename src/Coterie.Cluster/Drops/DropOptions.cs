namespace Coterie.Cluster.Drops;

public sealed record DropOptions
{
    /// <summary>How long dropped or truncated data can be restored.</summary>
    public TimeSpan KeepFor { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How often to check whether retention has ended or the disk is nearly full.</summary>
    public TimeSpan LookInterval { get; init; } = TimeSpan.FromSeconds(5);
}
