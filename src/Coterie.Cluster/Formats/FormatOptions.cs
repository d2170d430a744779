using Coterie.Model.Formats;

namespace Coterie.Cluster.Formats;

/// <summary>Configures which format level a node supports, and when the cluster's level rises.</summary>
public sealed record FormatOptions
{
    /// <summary>The highest format level that this program reads. It writes and sends this level and the previous one.</summary>
    public FormatLevel Program { get; init; } = FormatLevel.Newest;

    /// <summary>If any member sets this, the level does not rise automatically. An operator can still raise it.</summary>
    public bool Hold { get; init; }

    /// <summary>How long all members must be up and support the next level before it rises. Leaves time for a rollback.</summary>
    public TimeSpan RaiseAfter { get; init; } = TimeSpan.FromMinutes(10);
}
