using System.Collections.Immutable;

namespace Coterie.Model.Formats;

/// <summary>The version of the storage and message formats. The cluster has a level in its metadata, and each store has a level on disk. A build can read every
/// level up to its newest, but can write and send only its newest level and the one before. See docs/decisions/0011-format-levels.md and
/// docs/formats.md.</summary>
public readonly record struct FormatLevel(ushort Number) : IComparable<FormatLevel>
{
    /// <summary>The first release that reads each level, indexed by level.</summary>
    private static readonly ImmutableArray<string> FirstVersions =
    [
        "0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0", "0.12.0", "0.13.0", "0.14.0",
    ];

    /// <summary>The formats from before format levels were introduced.</summary>
    public static FormatLevel Zero { get; }

    /// <summary>The highest level that this build supports.</summary>
    public static FormatLevel Newest { get; } = new((ushort)(FirstVersions.Length - 1));

    /// <summary>The first release that reads this level; null if this build does not know the level.</summary>
    public string? FirstVersion => Number < FirstVersions.Length ? FirstVersions[Number] : null;

    /// <summary>The lowest level that a build of this level can write and send.</summary>
    public FormatLevel LeastWritten => Number == 0 ? this : new((ushort)(Number - 1));

    public int CompareTo(FormatLevel other) => Number.CompareTo(other.Number);

    public static bool operator <(FormatLevel left, FormatLevel right) => left.CompareTo(right) < 0;

    public static bool operator >(FormatLevel left, FormatLevel right) => left.CompareTo(right) > 0;

    public static bool operator <=(FormatLevel left, FormatLevel right) => left.CompareTo(right) <= 0;

    public static bool operator >=(FormatLevel left, FormatLevel right) => left.CompareTo(right) >= 0;

    public override string ToString() => Number.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
