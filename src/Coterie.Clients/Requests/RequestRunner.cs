using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;
using Coterie.Clients.Cql;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Model;

namespace Coterie.Clients.Requests;

/// <summary>The state that a client's requests share, and the loop over each request's attempts.</summary>
internal sealed class RequestRunner : IDisposable
{
    private readonly SemaphoreSlim _permits;

    public RequestRunner(CoterieClientOptions options, ClientEnvironment environment)
    {
        Statements = new StatementCache(environment.Usage);
        (_permits, HotRows) = (new SemaphoreSlim(options.MaxRequests), new HotRows(environment.Time));
        Topology = new Topology(options, environment, Statements.Clear);
    }

    public Topology Topology { get; }

    public StatementCache Statements { get; }

    public HotRows HotRows { get; }

    /// <summary>Sends a query. A write is refused, because an error in mapping its rows would hide that it was applied.</summary>
    public ValueTask<T> QueryAsync<T>(CqlStatement statement, RequestOptions options, byte[]? pagingState, ResponseParser<T> parse, CancellationToken cancellationToken) =>
        SendAsync(statement, options, pagingState, parse, mustRead: true, isTraced: true, cancellationToken);

    public ValueTask<T> ExecuteAsync<T>(CqlStatement statement, RequestOptions options, byte[]? pagingState, ResponseParser<T> parse, CancellationToken cancellationToken) =>
        SendAsync(statement, options, pagingState, parse, mustRead: false, isTraced: true, cancellationToken);

    /// <summary>Sends a query that is repeated many times a second. It gets no span, which would crowd the application's traces.</summary>
    public ValueTask<T> PollAsync<T>(CqlStatement statement, RequestOptions options, ResponseParser<T> parse, CancellationToken cancellationToken) =>
        SendAsync(statement, options, null, parse, mustRead: true, isTraced: false, cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> SendAsync<T>(
        CqlStatement statement, RequestOptions options, byte[]? pagingState, ResponseParser<T> parse, bool mustRead, bool isTraced, CancellationToken cancellationToken)
    {
        await Scheduling.LeaveContext();
        var run = new Execution(this, new Request(statement, Statements), options, pagingState);
        if (mustRead && !run.Request.IsRead)
        {
            throw new InvalidRequestException("The statement is not a query; use ExecuteAsync or ExecuteIfAsync");
        }

        var activity = isTraced ? Telemetry.Begin(run) : null;
        var hasPermit = false;
        try
        {
            if (!(hasPermit = _permits.Wait(0, cancellationToken) || await _permits.WaitAsync(run.TimeLeft, cancellationToken)))
            {
                throw Errors.NoPermit(Topology.Options);
            }

            while (true)
            {
                try
                {
                    if (!run.TrySend(activity, cancellationToken, out var sent))
                    {
                        await run.PrepareAsync(cancellationToken);
                        continue;
                    }

                    using var response = await sent;
                    var result = parse(response, run.Request.Parts[0].Layouts);
                    Topology.Log.LogWarnings(response);
                    if (run.Request.Shape.Operation is "CREATE" or "ALTER" or "DROP")
                    {
                        Statements.Clear();
                        await run.AwaitSchemaAsync(cancellationToken);
                    }

                    Telemetry.End(activity, run, null);
                    return result;
                }
                catch (Exception e) when (e is IOException or CqlErrorException or TimeoutException or MalformedDataException)
                {
                    await run.RecoverAsync(e, cancellationToken);
                }
            }
        }
        catch (Exception e) when (run.MayBeApplied && e is not (UnknownOutcomeException or OperationCanceledException))
        {
            // No error of a later attempt says anything about the earlier one.
            var unknown = new UnknownOutcomeException($"The outcome of an earlier attempt is unknown. Then: {e.Message}", e);
            Telemetry.End(activity, run, unknown);
            throw unknown;
        }
        catch (Exception e)
        {
            Telemetry.End(activity, run, e);
            throw;
        }
        finally
        {
            if (hasPermit)
            {
                _permits.Release();
            }
        }
    }

    /// <remarks>The semaphore is not disposed, because requests that end later still release it. It holds no handle.</remarks>
    public void Dispose() => Topology.Dispose();
}
