using Coterie.Coordinator.Reads;
using Coterie.Coordinator.Writes;
using Coterie.Model.Mutations;

namespace Coterie.Server;

/// <summary>Reads and writes that are done once more if they have met a TRUNCATE (<see cref="Truncations"/>).</summary>
/// <remarks>Statements of one read or write, which are most, ask the coordinators themselves and come here after a failure: another task for each would cost them more than the check.</remarks>
internal sealed class TruncationRetry(IReadCoordinator reads, IWriteCoordinator writes, Truncations truncations) : IReadCoordinator, IWriteCoordinator
{
    public async ValueTask<ReadOutcome> ReadAsync(ReadRequest request) => await AfterAsync(await reads.ReadAsync(request), request);

    public async ValueTask<WriteOutcome> WriteAsync(WriteRequest request) => await AfterAsync(await writes.WriteAsync(request), request);

    /// <summary>The outcome itself, if it is not to be tried again.</summary>
    public async ValueTask<ReadOutcome> AfterAsync(ReadOutcome outcome, ReadRequest request) =>
        await truncations.MetAsync(request.Table, outcome.Outcome) is { } now
            ? await reads.ReadAsync(request with { Table = now, Command = request.Command.In(now.StorageId) })
            : outcome;

    /// <summary>The outcome itself, if it is not to be tried again.</summary>
    public async ValueTask<WriteOutcome> AfterAsync(WriteOutcome outcome, WriteRequest request) =>
        await truncations.MetAsync(request.Table, outcome.Outcome) is { } now
            ? await writes.WriteAsync(request with { Table = now, Mutation = MutationWriter.In(now.StorageId, request.Mutation.Span) })
            : outcome;
}
