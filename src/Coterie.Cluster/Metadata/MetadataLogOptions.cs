using Coterie.Model.Formats;

namespace Coterie.Cluster.Metadata;

/// <summary>Settings of the metadata log.</summary>
public sealed record MetadataLogOptions
{
    /// <summary>The highest format level that this program reads. An entry that raises the cluster above it cannot be applied.</summary>
    public FormatLevel Program { get; init; } = FormatLevel.Newest;

    /// <summary>How many log entries are kept beside a snapshot. A proposer can learn its entry's outcome only while the entry is kept.</summary>
    public int EntriesKept { get; init; } = 1_000;
}
