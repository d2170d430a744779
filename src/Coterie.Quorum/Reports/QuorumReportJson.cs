using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coterie.Quorum.Reports;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(QuorumReport))]
[JsonSerializable(typeof(QuorumProblems))]
public sealed partial class QuorumReportJson : JsonSerializerContext;

/// <summary>The validation errors returned instead of a report.</summary>
public sealed record QuorumProblems(IReadOnlyList<string> Problems);
