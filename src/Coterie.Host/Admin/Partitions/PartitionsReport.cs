using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.Partitions;

/// <summary>The response of <c>/api/partitions</c>: the responding node's outlier partitions, worst first in each list.</summary>
/// <param name="Hot">Partitions that received a tenth or more of the node's requests at some time in the last hour.</param>
/// <param name="Huge">Partitions that exceeded the size limit at the last size check.</param>
/// <param name="Deleted">Reads in the last hour that skipped many deleted rows.</param>
public sealed record PartitionsReport(IReadOnlyList<HotPartition> Hot, IReadOnlyList<HugePartition> Huge, IReadOnlyList<DeletedRowsRead> Deleted);

/// <param name="Share">The partition's fraction of the node's requests, from 0 to 1.</param>
/// <param name="SeenAt">When the partition was last seen to be hot.</param>
public sealed record HotPartition(string Keyspace, string Table, string Key, long RequestsPerSecond, double Share, DateTimeOffset SeenAt);

/// <param name="Bytes">The partition's size on disk.</param>
public sealed record HugePartition(string Keyspace, string Table, string Key, long Bytes, DateTimeOffset SeenAt);

/// <param name="Key">The key of the partition that was read. Empty if the read covered several.</param>
/// <param name="Rows">The number of deleted rows that the latest such read skipped.</param>
public sealed record DeletedRowsRead(string Keyspace, string Table, string Key, long Rows, DateTimeOffset SeenAt);

[JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(PartitionsReport))]
public sealed partial class PartitionsJson : JsonSerializerContext;
