using System.Text.Json.Serialization;
using Coterie.Protocol;

namespace Coterie.WebConsole.Query;

/// <summary>The request body of <c>/api/query</c>.</summary>
/// <param name="Consistency">A CQL consistency level; QUORUM by default.</param>
/// <param name="PageSize">The maximum number of rows per page; 100 by default.</param>
/// <param name="PagingState">The paging state returned with the previous page.</param>
/// <param name="MaxStaleness">The age that a read accepts, such as <c>2min</c>; none by default.</param>
public sealed record QueryRequest(
    string Statement, string? Consistency = null, int? PageSize = null, string? PagingState = null, string? MaxStaleness = null);

/// <summary>A column of the answer and its CQL type.</summary>
public sealed record QueryColumn(string Name, string Type, bool IsNumeric);

/// <param name="Node">The coordinator's address.</param>
/// <param name="Columns">Null if the result is not a row set.</param>
/// <param name="Values">The rows. A text is as it is stored, a missing value is null, and any other is a CQL literal.</param>
/// <param name="PagingState">The state with which to request the next page; null on the last page.</param>
/// <param name="Vote">The replica report; null if no replicas took part, as for the schema tables.</param>
public sealed record QueryAnswer(
    string Node,
    double Milliseconds,
    IReadOnlyList<QueryColumn>? Columns,
    [property: JsonPropertyName("rows")] IReadOnlyList<IReadOnlyList<string?>> Values,
    string? PagingState,
    IReadOnlyList<string> Warnings,
    QueryVote? Vote)
{
    /// <summary>The rows as the shell prints them: control characters are escaped, and a missing value is the word null.</summary>
    [JsonIgnore]
    public IReadOnlyList<IReadOnlyList<string>> Rows =>
        [.. Values.Select(static row => row.Select(static value => ValueText.Escape(value ?? "null")).ToList())];
}

/// <summary>The replica report: which replicas replied to a request, when, and how current they were.</summary>
/// <param name="Required">The number of replies that the consistency level required for each part.</param>
/// <param name="Parts">The number of sub-requests that the report sums up: partitions of a batch or of IN, or ranges of a scan.</param>
/// <param name="StalenessMs">How stale the answer can be, if one replica gave it because the read accepts an age; otherwise null.</param>
public sealed record QueryVote(int Required, IReadOnlyList<ReplicaVote> Replicas, int Parts = 1, long? StalenessMs = null);

/// <param name="AnsweredAfterUs">The replica's latency in microseconds; null if the client was answered first.</param>
/// <param name="Newest">The timestamp of the replica's newest write, in microseconds since 1970.</param>
/// <param name="Leads">Whether the replica is the Raft leader; only set for leader-based keyspaces.</param>
/// <param name="Behind">The number of committed entries that the replica may be missing; only set for leader-based keyspaces.</param>
public sealed record ReplicaVote(
    string Node, string? Address, bool Asked, string Role, long? AnsweredAfterUs, long? Newest, bool Stale, bool Repaired, bool? Leads = null, long? Behind = null)
{
    /// <summary>The short form of the member's name; null if it has none.</summary>
    public string? Name { get; init; }
}

/// <summary>The reason why a query failed.</summary>
/// <param name="Code">The protocol's error name, or Refused (not sent), NodeLost or Unreadable (undecodable reply).</param>
/// <param name="Line">The line of a syntax error, counted from 1.</param>
/// <param name="Column">The column of a syntax error, counted from 0 as the server does.</param>
public sealed record QueryProblem(string Code, string Message, int? Line = null, int? Column = null);

/// <summary>Either an answer or a problem.</summary>
internal sealed record QueryOutcome(QueryAnswer? Answer, QueryProblem? Problem);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(QueryRequest))]
[JsonSerializable(typeof(QueryAnswer))]
[JsonSerializable(typeof(QueryProblem))]
internal sealed partial class QueryJson : JsonSerializerContext;

/// <summary>Reads the replica report in the nodes' snake_case JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(QueryVote))]
internal sealed partial class NodeVoteJson : JsonSerializerContext;
