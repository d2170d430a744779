using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients;

/// <summary>
/// The client of a Coterie or Cassandra cluster. It is thread-safe: create one and share it. It connects on first use, finds the other
/// nodes, and sends each request to a replica. If a node fails, it tries another, provided that the request is safe to repeat.
/// </summary>
/// <remarks>
/// A failed request throws a <see cref="CoterieException"/>. A cancelled one throws <see cref="OperationCanceledException"/>, and a cancelled
/// write may still be applied. A row type is a record or class with a member for each wanted column, a tuple, a
/// <c>Dictionary&lt;string, object?&gt;</c>, or the value type of a single column. Case and underscores in names are ignored.
/// </remarks>
/// <example>
/// <code>
/// await using var db = new CoterieClient("Contact Points=127.0.0.1;Default Keyspace=shop");
/// await db.ExecuteAsync($"INSERT INTO cart (id, item) VALUES ({id}, {item})");
/// await foreach (var cart in db.QueryAsync&lt;Cart&gt;($"SELECT * FROM cart")) { }
/// </code>
/// </example>
public sealed class CoterieClient : IAsyncDisposable, IDisposable
{
    /// <summary>The name of the client's <c>ActivitySource</c> and <c>Meter</c>, for OpenTelemetry's <c>AddSource</c> and <c>AddMeter</c>.</summary>
    public const string TelemetryName = "Coterie.Clients";

    /// <summary>Creates a client without connecting.</summary>
    /// <param name="connectionString">See <see cref="CoterieClientOptions.Parse"/>.</param>
    public CoterieClient(string connectionString)
        : this(CoterieClientOptions.Parse(connectionString))
    {
    }

    /// <summary>Creates a client without connecting.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    /// <exception cref="IOException">A certificate file cannot be read.</exception>
    public CoterieClient(CoterieClientOptions options)
        : this(options, ClientEnvironment.Real(options.Validated()))
    {
    }

    internal CoterieClient(CoterieClientOptions options, ClientEnvironment environment) => Runner = new RequestRunner(options.Validated(), environment);

    /// <summary>The known nodes of the local data centre, and whether each is connected. Empty before the first request.</summary>
    public IReadOnlyList<(System.Net.IPEndPoint Address, bool IsConnected)> Nodes =>
        [.. Runner.Topology.Nodes.Select(static node => (node.Address, node.Connection is not null))];

    internal RequestRunner Runner { get; }

    /// <summary>
    /// Keeps a type's members in a trimmed or native AOT program. Call it once for each class or record that stands for a user-defined type
    /// inside a row or a collection. Row types and interpolated values need no call.
    /// </summary>
    /// <typeparam name="T">The class or record.</typeparam>
    public static void KeepType<[DynamicallyAccessedMembers(TypeShape.Members)] T>() => TypeShape.Of(typeof(T));

    /// <inheritdoc cref="ExecuteAsync(CqlStatement, RequestOptions, CancellationToken)"/>
    public Task<ExecuteResult> ExecuteAsync(CqlStatement statement, CancellationToken cancellationToken = default) =>
        ExecuteAsync(statement, RequestOptions.Default, cancellationToken);

    /// <summary>Executes a write, a batch or a schema change.</summary>
    public Task<ExecuteResult> ExecuteAsync(CqlStatement statement, RequestOptions options, CancellationToken cancellationToken = default) =>
        Runner.ExecuteAsync(statement, options, null, ResultReader.Executed, cancellationToken).AsTask();

    /// <inheritdoc cref="ExecuteIfAsync{T}(CqlStatement, RequestOptions, CancellationToken)"/>
    public Task<ConditionalResult<T>> ExecuteIfAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, CancellationToken cancellationToken = default) => ExecuteIfAsync<T>(statement, RequestOptions.Default, cancellationToken);

    /// <summary>Executes a conditional write. Returns whether it was applied and, if not, the current row.</summary>
    public Task<ConditionalResult<T>> ExecuteIfAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, RequestOptions options, CancellationToken cancellationToken = default) =>
        Runner.ExecuteAsync(statement, options, null, ResultReader<T>.Conditional, cancellationToken).AsTask();

    /// <inheritdoc cref="QueryAsync{T}(CqlStatement, RequestOptions, CancellationToken)"/>
    public IAsyncEnumerable<T> QueryAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, CancellationToken cancellationToken = default) => QueryAsync<T>(statement, RequestOptions.Default, cancellationToken);

    /// <summary>Returns all rows of a query. It fetches them page by page as they are enumerated, and holds one page at a time.</summary>
    public async IAsyncEnumerable<T> QueryAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, RequestOptions options, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        byte[]? state = null;
        do
        {
            (var rows, state) = await Runner.QueryAsync(statement, options, state, ResultReader<T>.Rows, cancellationToken).ConfigureAwait(Scheduling.IsOwn);
            foreach (var row in rows)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return row;
            }
        }
        while (state is not null);
    }

    /// <inheritdoc cref="QueryFirstOrDefaultAsync{T}(CqlStatement, RequestOptions, CancellationToken)"/>
    public Task<T?> QueryFirstOrDefaultAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, CancellationToken cancellationToken = default) => QueryFirstOrDefaultAsync<T>(statement, RequestOptions.Default, cancellationToken);

    /// <summary>Returns the first row of a query, or the type's default if there is none.</summary>
    public async Task<T?> QueryFirstOrDefaultAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, RequestOptions options, CancellationToken cancellationToken = default)
    {
        for (byte[]? state = null; ;)
        {
            (var row, state) = await Runner.QueryAsync(statement, options, state, ResultReader<T>.First, cancellationToken).ConfigureAwait(Scheduling.IsOwn);
            if (state is null)
            {
                return row;
            }
        }
    }

    /// <inheritdoc cref="QueryPageAsync{T}(CqlStatement, string, RequestOptions, CancellationToken)"/>
    public Task<Page<T>> QueryPageAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, string? token, CancellationToken cancellationToken = default) => QueryPageAsync<T>(statement, token, RequestOptions.Default, cancellationToken);

    /// <summary>Returns one page of a query, with a token for the next, as a web API needs.</summary>
    /// <param name="statement">The query, with the same values for every page.</param>
    /// <param name="token">Null for the first page, then the previous page's <see cref="Page{T}.NextToken"/>. Any client of the cluster can use it.</param>
    /// <param name="options">The page size and other options.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidRequestException">The token is not one of this query.</exception>
    public Task<Page<T>> QueryPageAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        CqlStatement statement, string? token, RequestOptions options, CancellationToken cancellationToken = default) => Base64Url.IsValid(token)
        ? Runner.QueryAsync(statement, options, string.IsNullOrWhiteSpace(token) ? null : Base64Url.DecodeFromChars(token), ResultReader<T>.Page, cancellationToken).AsTask()
        : Task.FromException<Page<T>>(new InvalidRequestException("The page token is malformed"));

    /// <summary>Closes all connections. Requests in flight fail, and their writes have an unknown outcome. Later ones throw <see cref="ObjectDisposedException"/>.</summary>
    public void Dispose() => Runner.Dispose();

    /// <inheritdoc cref="Dispose"/>
    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }
}
