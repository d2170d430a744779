using System.Runtime.CompilerServices;
using Coterie.Cluster;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Routing;

/// <summary>Chooses the coordinator for each request, and retries the request if its range has moved or its table was truncated.</summary>
public sealed record RequestRouter : IReadCoordinator, IWriteCoordinator, IConditionalWriteCoordinator
{
    private readonly ClusterContext _cluster;
    private readonly IReadCoordinator _leaderlessReads;
    private readonly Func<ReadRequest, ValueTask<ReadOutcome>> _read;
    private readonly Func<WriteRequest, ValueTask<WriteOutcome>> _write;
    private readonly Func<ConditionalRequest, ValueTask<ConditionalOutcome>> _writeIf;

    /// <param name="serialReads">Coordinates leaderless reads at SERIAL.</param>
    /// <param name="increments">Coordinates counter increments.</param>
    public RequestRouter(
        ClusterContext cluster, Coordinators leaderless, Coordinators leaderBased, IReadCoordinator serialReads, IWriteCoordinator increments)
    {
        _cluster = cluster;
        _leaderlessReads = leaderless.Reads;
        _read = read => (read.Keyspace.IsLeaderBased ? leaderBased.Reads : read.IsSerial ? serialReads : leaderless.Reads).ReadAsync(read);
        _write = write =>
            (write.Keyspace.IsLeaderBased ? leaderBased.Writes : write.IsIncrement ? increments : leaderless.Writes).WriteAsync(write);
        _writeIf = write => (write.Keyspace.IsLeaderBased ? leaderBased : leaderless).ConditionalWrites.WriteAsync(write);
    }

    /// <summary>Whether to retry after a TRUNCATE. False for items, transactions and restores, whose state refers to one storage id.</summary>
    public bool RetriesAfterTruncate { get; init; } = true;

    public Coordinators All => new(this, this, this);

    public ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => SendAsync(request, _read);

    public ValueTask<ReadOutcome?[]> TryReadManyAsync(ReadRequest request, IReadOnlyList<ReadCommand> commands) =>
        request.Keyspace.IsLeaderBased || request.IsSerial ? new([]) : _leaderlessReads.TryReadManyAsync(request, commands);

    public ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => SendAsync(request, _write);

    public ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) => SendAsync(request, _writeIf);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<TOutcome> SendAsync<TRequest, TOutcome>(TRequest request, Func<TRequest, ValueTask<TOutcome>> send)
        where TRequest : struct, IRequest<TRequest>
        where TOutcome : struct, IOutcome
    {
        var began = _cluster.Time.GetTimestamp();
        var outcome = await send(request);
        return outcome.Outcome.IsSuccess ? outcome : await RetryAsync(request, began, outcome, send);
    }

    private async Task<TOutcome> RetryAsync<TRequest, TOutcome>(
        TRequest request, long began, TOutcome outcome, Func<TRequest, ValueTask<TOutcome>> send)
        where TRequest : struct, IRequest<TRequest>
        where TOutcome : struct, IOutcome
    {
        for (var mayRetry = RetriesAfterTruncate; ; mayRetry = false)
        {
            if (outcome.Outcome.Result == RequestResult.Moved)
            {
                var left = request.Timeout - _cluster.Time.GetElapsedTime(began);
                outcome = await _cluster.RetryMovedAsync(request with { Timeout = left }, outcome, send);
            }

            if (!mayRetry || await _cluster.FindTruncatedAsync(request.Table, outcome.Outcome.Result) is not { } table)
            {
                return outcome;
            }

            (request, began) = (request.In(table), _cluster.Time.GetTimestamp());
            var again = await send(request);

            // The first attempt may have been applied before the TRUNCATE, and an undrop would bring it back.
            outcome = again.Outcome.Result == RequestResult.Unavailable ? outcome : again;
        }
    }
}
