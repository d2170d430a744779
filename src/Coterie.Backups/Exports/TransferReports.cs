using System.Text.Json.Serialization;

namespace Coterie.Backups.Exports;

/// <summary>A request to import one of DynamoDB's table exports.</summary>
/// <param name="From">The export's folder, or a prefix with only that export, in a directory or a bucket.</param>
/// <param name="Definition">A response of DescribeTable or a request of CreateTable, for a table that does not exist yet.</param>
/// <param name="Overwrite">True to import into a table that has items.</param>
internal sealed record ImportRequest(string From, string Table, string? Definition = null, bool Overwrite = false);

/// <summary>A request to write a table in the format of DynamoDB's exports.</summary>
internal sealed record ExportRequest(string To, string Table);

/// <summary>The progress of an import or an export.</summary>
/// <param name="Export">The address of the export's folder. Empty until it is known.</param>
/// <param name="Stage"><c>checking</c>, <c>importing</c>, <c>counting</c> or <c>exporting</c>.</param>
/// <param name="Items">The items that the stage has handled; after a success, those of the export.</param>
/// <param name="Fraction">How much of the stage is done.</param>
internal sealed record TransferProgress(
    string Export, string Stage, long Items, double Fraction, bool Done, string? Failure, IReadOnlyList<string> Notes);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(ImportRequest))]
[JsonSerializable(typeof(ExportRequest))]
[JsonSerializable(typeof(TransferProgress))]
internal sealed partial class TransferJson : JsonSerializerContext;
