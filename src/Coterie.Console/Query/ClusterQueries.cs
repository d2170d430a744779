using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Coterie.Clients.Cql;
using Coterie.Host.Configuration;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.WebConsole.Access;

namespace Coterie.WebConsole.Query;

/// <summary>
/// Runs CQL as an ordinary client, and skips unreachable nodes. If a node is lost during a request, the statement is not retried, since it
/// may have run; the next request goes to another node.
/// </summary>
/// <remarks>Each request opens its own connection, so a node's death loses no state and an idle console holds nothing.</remarks>
/// <param name="first">Selects the node to try first.</param>
/// <param name="visitor">The user whose credentials are used.</param>
internal sealed partial class ClusterQueries(ConsoleCluster cluster, FirstNode first, Visitor visitor, TimeProvider time)
{
    /// <summary>Returns why the request is invalid, or null if it is valid.</summary>
    public static string? ProblemWith(QueryRequest request) => request switch
    {
        { Statement: null or "" } => "there is no statement",
        { Statement.Length: > QueryLimits.StatementLengthMax } =>
            string.Create(CultureInfo.InvariantCulture, $"the statement is {request.Statement.Length:N0} characters long; the limit is {QueryLimits.StatementLengthMax:N0}"),
        { PageSize: < 1 or > QueryLimits.PageSizeMax } => $"a page must have from 1 to {QueryLimits.PageSizeMax} rows, not {request.PageSize}",
        { Consistency: { } level } when !ConsistencyLevelNames.TryParse(level, out _) => $"there is no such consistency level; use one of {ConsistencyLevelNames.All}",
        { PagingState: { } state } when state.Length > QueryLimits.PagingStateLengthMax || !Base64IsValid(state) => "the paging state did not come from an earlier page",
        { MaxStaleness: not null } when AgeOf(request) is null =>
            $"the accepted age must be a duration such as 2min, in {Duration.UnitsText}, "
            + $"and at most {Duration.Format(QueryLimits.StalenessMax)}",
        _ when string.IsNullOrWhiteSpace(request.Statement) => "there is no statement",
        _ => null,
    };

    /// <summary>Opens a connection to one node, for callers that send several requests.</summary>
    /// <exception cref="IOException">The node is unreachable.</exception>
    /// <exception cref="CqlErrorException">The node rejected the login.</exception>
    public Task<NodeClient> ConnectAsync(IPEndPoint node, CancellationToken cancellationToken) =>
        NodeClient.ConnectAsync(ServerAt(node), cancellationToken);

    /// <summary>The node with the console's TLS settings and the visitor's credentials.</summary>
    public CqlServer ServerAt(IPEndPoint node) => cluster.Secured(new CqlServer(node) { Credentials = visitor.Credentials });

    public async Task<QueryOutcome> AskAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        if (ProblemWith(request) is { } problem)
        {
            return Failed("Refused", problem);
        }

        using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var late = time.CreateTimer(static source => ((CancellationTokenSource)source!).Cancel(), maxWait, QueryLimits.MaxWait, Timeout.InfiniteTimeSpan);
        try
        {
            return await AskFirstAliveAsync(request, maxWait.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Lost($"No answer within {QueryLimits.MaxWait.TotalSeconds} s.");
        }
    }

    private static bool Base64IsValid(string text) => System.Buffers.Text.Base64.IsValid(text);

    private static QueryOutcome Failed(string code, string message) => new(null, new QueryProblem(code, message));

    /// <returns>Null if the request names no age, or an invalid one.</returns>
    private static TimeSpan? AgeOf(QueryRequest request) =>
        request.MaxStaleness is { } text && Duration.TryParse(text, out var age) && age <= QueryLimits.StalenessMax ? age : null;

    /// <summary>Gives up on the node that has the request, and moves on to the next one.</summary>
    private QueryOutcome Lost(string how)
    {
        first.Skip();
        var next = cluster.Nodes.Count > 1 ? " The next request goes to another node." : "";
        return Failed("NodeLost", $"{how} The statement may or may not have run.{next}");
    }

    private async Task<QueryOutcome> AskFirstAliveAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        var unreachable = new List<string>();
        QueryOutcome? refusal = null;
        for (var tried = 0; tried < cluster.Nodes.Count; tried++)
        {
            var node = cluster.Nodes[first.Of(cluster.Nodes.Count)].Cql.Address;
            NodeClient connection;
            using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            using var late = time.CreateTimer(static source => ((CancellationTokenSource)source!).Cancel(), maxWait, QueryLimits.ConnectTimeout, Timeout.InfiniteTimeSpan);
            try
            {
                connection = await ConnectAsync(node, maxWait.Token);
            }
            catch (CqlErrorException e) when (e.Code == CqlErrorException.BadCredentials)
            {
                return Failed(e.CodeName, e.Message);
            }
            catch (Exception e) when (e is IOException or CqlErrorException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                unreachable.Add(cluster.NameOf(node.ToString()));
                first.Skip();
                continue;
            }

            await using (connection)
            {
                var outcome = await AskAsync(connection, node.ToString(), request, cancellationToken);
                if (outcome.Problem is not { Code: "IsBootstrapping" })
                {
                    return outcome;
                }

                // The node is sick, and has applied nothing.
                refusal = outcome;
                first.Skip();
            }
        }

        return refusal ?? Failed(
            "NodeLost",
            unreachable.Count == 0 ? "This console is not connected to a cluster." : $"No node answers: {string.Join(", ", unreachable)}.");
    }

    private async Task<QueryOutcome> AskAsync(NodeClient connection, string node, QueryRequest request, CancellationToken cancellationToken)
    {
        var level = request.Consistency is { } name && ConsistencyLevelNames.TryParse(name, out var named) ? named : ConsistencyLevel.Quorum;

        // No `? :` here: it would convert null to an empty paging state.
        ReadOnlyMemory<byte>? state = null;
        if (request.PagingState is { } text)
        {
            state = Convert.FromBase64String(text);
        }

        var started = time.GetTimestamp();
        try
        {
            var parameters = new RequestParameters(level)
            {
                PageSize = request.PageSize ?? QueryLimits.PageSizeDefault,
                PagingState = state,
                Payload = new(0, WantsReport: true) { MaxStaleness = AgeOf(request) },
            };
            var result = await connection.QueryAsync(request.Statement, parameters, cancellationToken);
            return new QueryOutcome(Answer(node, time.GetElapsedTime(started).TotalMilliseconds, result), null);
        }
        catch (CqlErrorException e)
        {
            var place = Place().Match(e.Message);
            return new QueryOutcome(null, place.Success && e.Code == CqlErrorException.Syntax
                ? new QueryProblem(e.CodeName, e.Message, Number(place.Groups[1]), Number(place.Groups[2]))
                : new QueryProblem(e.CodeName, e.Message));
        }
        catch (IOException e) when (e.InnerException is MalformedDataException)
        {
            // The node is alive and has replied; another node would send the same reply.
            return Failed(
                "Unreadable",
                $"{cluster.NameOf(node)} answered, but this console cannot read the answer: {e.InnerException.Message}. "
                + "The statement did run. If it was a SELECT, try other columns.");
        }
        catch (IOException e)
        {
            return Lost($"{cluster.NameOf(node)} was lost during the request ({e.Message}).");
        }
    }

    private static int? Number(Group group) => int.TryParse(group.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static QueryAnswer Answer(string node, double milliseconds, CqlResult result)
    {
        var columns = result.Columns?.Select(static column => new QueryColumn(column.Name, TypeName(column.Type), ValueText.IsNumeric(column.Type))).ToList();
        var rows = result.Rows.Select(row => row.Select((value, i) => TextOf(result.Columns![i].Type, value)).ToList()).ToList();
        IReadOnlyList<string> warnings = result.Keyspace is null
            ? result.Warnings
            : [.. result.Warnings, "USE has no effect here, because each request opens a new connection. Write keyspace.table instead."];
        return new QueryAnswer(
            node,
            milliseconds,
            columns,
            rows,
            result.PagingState is { } state ? Convert.ToBase64String(state.Span) : null,
            warnings,
            result.Report is { } vote ? JsonSerializer.Deserialize(vote.Span, NodeVoteJson.Default.QueryVote) : null);
    }

    private static string? TextOf(WireType type, ReadOnlyMemory<byte>? value) => value is not { } bytes ? null
        : type.Id is WireTypeId.Ascii or WireTypeId.Varchar ? Encoding.UTF8.GetString(bytes.Span)
        : ValueText.Format(type, value);

    private static string TypeName(WireType type) => type.Id switch
    {
        WireTypeId.Varchar => "text",
        WireTypeId.Custom or WireTypeId.UserDefined => type.Custom!,
        WireTypeId.Tuple => $"tuple<{string.Join(", ", type.Fields!.Select(static field => TypeName(field.Type)))}>",
        WireTypeId.List or WireTypeId.Set => $"{Name(type.Id)}<{TypeName(type.First!)}>",
        WireTypeId.Map => $"map<{TypeName(type.First!)}, {TypeName(type.Second!)}>",
        _ => Name(type.Id),
    };

    private static string Name(WireTypeId id) => id.ToString().ToLowerInvariant();

    [GeneratedRegex(@"\Aline (\d+):(\d+) ")]
    private static partial Regex Place();
}
