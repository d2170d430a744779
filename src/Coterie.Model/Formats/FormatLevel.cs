using System.Collections.Immutable;

namespace Coterie.Model.Formats;

/// <summary>
/// Which forms of everything that is stored and sent are in use. The cluster has one, in its metadata; each store has one, on disk. A program reads every
/// level up to its own, and writes and speaks two: its own and the one before. See docs/decisions/0011-format-levels.md; docs/formats.md says what each level brought.
/// </summary>
public readonly record struct FormatLevel(ushort Number) : IComparable<FormatLevel>
{
    /// <summary>By number: the first released version that reads it.</summary>
    private static readonly ImmutableArray<string> FirstVersions = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"];

    /// <summary>What was stored and sent before there were levels.</summary>
    public static FormatLevel Zero { get; }

    /// <summary>The greatest that this program knows: its own.</summary>
    public static FormatLevel Newest { get; } = new((ushort)(FirstVersions.Length - 1));

    /// <summary>The first released version that reads this level; null: a level that this program does not know.</summary>
    public string? FirstVersion => Number < FirstVersions.Length ? FirstVersions[Number] : null;

    /// <summary>The least that a program of this level still writes and speaks.</summary>
    public FormatLevel LeastWritten => Number == 0 ? this : new((ushort)(Number - 1));

    public int CompareTo(FormatLevel other) => Number.CompareTo(other.Number);

    public static bool operator <(FormatLevel left, FormatLevel right) => left.CompareTo(right) < 0;

    public static bool operator >(FormatLevel left, FormatLevel right) => left.CompareTo(right) > 0;

    public static bool operator <=(FormatLevel left, FormatLevel right) => left.CompareTo(right) <= 0;

    public static bool operator >=(FormatLevel left, FormatLevel right) => left.CompareTo(right) >= 0;

    public override string ToString() => Number.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
