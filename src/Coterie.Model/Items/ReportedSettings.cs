using Coterie.Model.Formats;

namespace Coterie.Model.Items;

/// <summary>A table's encryption and recovery settings. They have no effect, and are stored because infrastructure code reads them back.</summary>
/// <param name="KmsKey">The KMS key as the request named it, or null if the table names none.</param>
/// <param name="RecoveryDays">The period of point-in-time recovery, or zero if it is off.</param>
public readonly record struct ReportedSettings(bool IsEncrypted, string? KmsKey, byte RecoveryDays)
{
    /// <summary>The format level that a table needs to have any of these settings.</summary>
    public static FormatLevel Since { get; } = new(9);
}
