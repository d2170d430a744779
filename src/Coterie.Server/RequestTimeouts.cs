using Coterie.Model.Time;

namespace Coterie.Server;

/// <summary>How long requests may take, from the frame's arrival to the answer.</summary>
public sealed record RequestTimeouts
{
    /// <summary>The longest that a coordinator waits for a write.</summary>
    public TimeSpan LongestWrite => WriteOf(Limits.MutationBytesMax);

    public TimeSpan Write { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan Read { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan Range { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for a write of this size. Each megabyte adds time for the disk and the network.</summary>
    public TimeSpan WriteOf(int bytes) => Write + TransferTime.Of(bytes);
}
