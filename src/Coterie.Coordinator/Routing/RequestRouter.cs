using System.Runtime.CompilerServices;
using Coterie.Cluster;
using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Reads;

namespace Coterie.Coordinator.Routing;

/// <summary>
/// Chooses the coordinator for each request, and retries the request if its range has moved or its table was truncated. It refuses a
/// request for a range of which all copies were lost.
/// </summary>
public sealed record RequestRouter : IReadCoordinator, IWriteCoordinator, IConditionalWriteCoordinator
{
    private static readonly RequestOutcome NoCopy = new(RequestResult.Unavailable, Required: 1, 0, 0, false) { IsRangeLost = true };
    private static readonly ReadOutcome NoRead = new(NoCopy, [], Exhausted: false, null);
    private static readonly WriteOutcome NoWrite = new(NoCopy, null);
    private static readonly ConditionalOutcome NoConditionalWrite = new(NoCopy, IsApplied: false, []);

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

    public ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => NeedsLostRange(request) ? new(NoRead) : SendAsync(request, _read);

    public ValueTask<ReadOutcome?[]> TryReadManyAsync(ReadRequest request, IReadOnlyList<ReadCommand> commands) =>
        request.Keyspace.IsLeaderBased || request.IsSerial ? new([]) : _leaderlessReads.TryReadManyAsync(request, commands);

    public ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => NeedsLostRange(request) ? new(NoWrite) : SendAsync(request, _write);

    public ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) =>
        NeedsLostRange(request) ? new(NoConditionalWrite) : SendAsync(request, _writeIf);

    /// <summary>The replicas refuse such a request themselves, so this check may use metadata that is not the latest.</summary>
    private bool NeedsLostRange<TRequest>(in TRequest request)
        where TRequest : struct, IRequest<TRequest>
    {
        foreach (var loss in _cluster.Metadata.Current.Losses)
        {
            if (loss.Kind == LossKind.AllCopies && loss.Tables.Contains(request.Table.StorageId.Value) && NeedsRangeOf(loss.Nodes, request))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Explains a failure before the loss is recorded, which needs a majority of the voters.</summary>
    private bool NeedsEmptiedRange<TRequest>(TRequest request)
        where TRequest : struct, IRequest<TRequest> => _cluster.Emptied() is { IsEmpty: false } emptied && NeedsRangeOf(emptied, request);

    /// <summary>Whether the request needs a range that has no replicas besides these nodes.</summary>
    private bool NeedsRangeOf<TRequest>(IReadOnlySet<NodeId> nodes, TRequest request)
        where TRequest : struct, IRequest<TRequest> =>
        _cluster.Maps.For(request.Table.Keyspace)?.Groups.Any(group => group.Present is [_, ..] replicas
            && nodes.IsSupersetOf(replicas) && request.Needs(group)) == true;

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
                var isLost = !outcome.Outcome.IsSuccess && (NeedsLostRange(request) || NeedsEmptiedRange(request));
                return isLost ? outcome with { Outcome = outcome.Outcome with { IsRangeLost = true } } : outcome;
            }

            (request, began) = (request.In(table), _cluster.Time.GetTimestamp());
            var again = await send(request);

            // The first attempt may have been applied before the TRUNCATE, and an undrop would bring it back.
            outcome = again.Outcome.Result == RequestResult.Unavailable ? outcome : again;
        }
    }
}
