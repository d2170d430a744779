using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Coterie.Backups.Catalog;

namespace Coterie.Backups.Restores;

/// <summary>Tells a worker which backup a restore reads.</summary>
/// <param name="Id">New for each command.</param>
/// <param name="From">The address of the object store.</param>
/// <param name="Folder">The backup's folder in it.</param>
/// <param name="Parts">A digest of the parts that the contact node has found there. A worker must find the same.</param>
/// <param name="Incomplete">Whether to continue if damage leaves a range with too few copies.</param>
internal sealed record RestoreSource(Guid Id, string From, string Folder, string Parts, bool Incomplete)
{
    public static RestoreSource Of(Guid id, RestorePlan plan) =>
        new(id, plan.Parts[0].Store.Address, plan.Parts[0].BackupFolder, DigestOf(plan.Parts), plan.AllowsIncomplete);

    public static string DigestOf(IEnumerable<BackupPart> parts)
    {
        var lines = parts.OrderBy(static part => part.Node).Select(static part => $"{part.Node} {part.Description.Taken:O}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))).AsSpan(0, 8));
    }
}

/// <summary>The tokens (After, End] of a table, as one assignment to one worker.</summary>
/// <param name="Number">Rises with each assignment of a restore, so that a delayed order cannot replace a later one.</param>
/// <param name="Table">The table's storage id in the backup.</param>
/// <param name="Target">The storage id of the table that receives the rows.</param>
internal sealed record Slice(long Number, uint Table, uint Target, long After, long End);

/// <summary>Starts a slice, or asks for its progress. The contact node repeats it until the slice has ended.</summary>
/// <param name="Slice">Null ends the worker's share of the restore.</param>
/// <param name="Sent">The contact node's time, in Unix milliseconds. It is the creation time of the worker's writes.</param>
internal sealed record SliceOrder(RestoreSource Source, Slice? Slice, long Sent);

/// <param name="Reached">The slice is complete up to this token.</param>
/// <param name="Rows">The rows up to that token.</param>
/// <param name="Activity">Changes as long as the worker fetches, reads or writes.</param>
/// <param name="Failure">Why the worker has stopped, or null if it has not.</param>
/// <param name="IsFatal">Whether another worker would fail too.</param>
internal sealed record SliceProgress(
    long Reached, long Rows, long Activity, IReadOnlyList<string> Notes, string? Failure = null, bool IsFatal = false)
{
    /// <summary>Whether damage may have cost rows of the slice's table.</summary>
    public bool LacksRows { get; init; }

    public static SliceProgress Failed(string failure) => new(long.MinValue, 0, 0, [], failure);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SliceOrder))]
[JsonSerializable(typeof(SliceProgress))]
internal sealed partial class SliceJson : JsonSerializerContext;
