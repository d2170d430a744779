using Coterie.Model.Formats;

namespace Coterie.Model.Rows;

/// <summary>What a row digest is computed from. The requester chooses, so that both sides of a comparison use the same form.</summary>
public enum DigestForm : byte
{
    /// <summary>The rows' encoded bytes. Used at format level 0.</summary>
    Encoding = 0,

    /// <summary>The rows' logical content, however it is stored. Since format level 1. See <see cref="MeaningHash"/>.</summary>
    Meaning = 1,
}

internal static class DigestForms
{
    public static DigestForm Of(FormatLevel level) => level == FormatLevel.Zero ? DigestForm.Encoding : DigestForm.Meaning;
}
