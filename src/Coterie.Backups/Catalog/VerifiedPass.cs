using System.Text.Json;

namespace Coterie.Backups.Catalog;

/// <summary>The content of <see cref="BackupLayout.Verified"/>: the last scheduled verification of all backups.</summary>
/// <param name="Backup">The newest backup that this or an earlier pass found intact; null if there is none.</param>
internal sealed record VerifiedPass(DateTimeOffset Began, string? Backup, DateTimeOffset? BackupBegan)
{
    /// <returns>Null if the content is missing or damaged.</returns>
    public static VerifiedPass? Decode(byte[]? content) =>
        content is not null && CheckedJson.IsIntact(content) ? JsonSerializer.Deserialize(content, PartJson.Default.VerifiedPass) : null;

    public byte[] Encode() => CheckedJson.Encode(this, PartJson.Default.VerifiedPass);
}
