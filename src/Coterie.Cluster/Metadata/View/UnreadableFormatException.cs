using Coterie.Model.Formats;

namespace Coterie.Cluster.Metadata.View;

/// <summary>The cluster uses formats that this program cannot read. The node must be restarted with a newer version.</summary>
public sealed class UnreadableFormatException(FormatLevel used, FormatLevel program) : Exception(
    $"The cluster uses format level {used}, and this program reads up to {program} ({program.FirstVersion}). Start this node with a later version: see docs/guide/upgrade.md.");
