using Coterie.Clients.Connections;

namespace Coterie.Clients;

/// <summary>What the server said about a request, besides any rows.</summary>
public class RequestResult
{
    internal RequestResult(in Prelude prelude) => (Warnings, Report) = (prelude.Warnings, prelude.Report is { } json ? ReplicaReport.Parse(json.Span) : null);

    /// <summary>The server's warnings. The client also logs them.</summary>
    public IReadOnlyList<string> Warnings { get; }

    /// <summary>Which replicas answered. Null unless <see cref="RequestOptions.ReportReplicas"/> was set, and for increments and conditional writes.</summary>
    public ReplicaReport? Report { get; }
}

/// <summary>The result of a statement that returns no rows of its own.</summary>
public class ExecuteResult : RequestResult
{
    internal ExecuteResult(bool applied, in Prelude prelude)
        : base(prelude) => Applied = applied;

    /// <summary>False only if the statement has a condition that did not hold.</summary>
    public bool Applied { get; }
}

/// <summary>The result of a conditional write.</summary>
/// <typeparam name="T">The type of the row.</typeparam>
public sealed class ConditionalResult<T> : ExecuteResult
{
    private readonly Lazy<object?> _current;

    internal ConditionalResult(bool applied, Func<T?> readCurrent, in Prelude prelude)
        : base(applied, prelude) => _current = new(() => readCurrent());

    /// <summary>
    /// The row that made the condition fail: all of it for IF NOT EXISTS, otherwise only the columns in the condition, with defaults for the others. It is the type's
    /// default if the write was applied or there is no such row. For a batch, it is the first such row.
    /// </summary>
    /// <exception cref="ConversionException">The row does not fit the type. <see cref="ExecuteResult.Applied"/> is still valid.</exception>
    public T? Current => (T?)_current.Value;
}

/// <summary>One page of a query's rows.</summary>
/// <typeparam name="T">The type of the rows.</typeparam>
public sealed class Page<T> : RequestResult
{
    internal Page(IReadOnlyList<T> rows, string? nextToken, in Prelude prelude)
        : base(prelude) => (Rows, NextToken) = (rows, nextToken);

    /// <summary>The rows. A page may be short, or even empty, without being the last.</summary>
    public IReadOnlyList<T> Rows { get; }

    /// <summary>The token for the next page, or null after the last. It is safe in a URL. It is not encrypted, and contains the key of a row.</summary>
    public string? NextToken { get; }
}
