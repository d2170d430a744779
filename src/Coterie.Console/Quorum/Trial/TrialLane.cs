using Coterie.Clients.Cql;
using Coterie.Protocol;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>A trial step: one write, and the read of the same row that follows it.</summary>
internal readonly record struct TrialStep(TrialNode Writer, TrialNode Reader, string Insert, string Select, TrialSide Write, TrialSide Read, TimeSpan Wait);

/// <summary>
/// Runs trial steps sequentially on its own connection to each node, so that no reply waits behind another step. A connection that fails
/// with anything but a server error is discarded.
/// </summary>
/// <param name="lost">Called with a node that does not reply, and the reason.</param>
internal sealed class TrialLane(ClusterQueries queries, TimeProvider time, Action<TrialNode, string> lost) : IAsyncDisposable
{
    private readonly SortedDictionary<string, NodeLink> _links = new(StringComparer.Ordinal);

    /// <exception cref="OperationCanceledException">The step was cancelled.</exception>
    public async Task<TrialOutcome> TryAsync(TrialStep step, CancellationToken cancellationToken)
    {
        var write = await AskAsync(step.Writer, step.Insert, step.Write, cancellationToken);
        if (write.Result is not { } written)
        {
            return new TrialOutcome(null, 0, null, write.Problem);
        }

        if (step.Wait > TimeSpan.Zero)
        {
            await Task.Delay(step.Wait, time, cancellationToken);
        }

        var read = await AskAsync(step.Reader, step.Select, step.Read, cancellationToken);

        // Parse the replica reports only here, so that nothing delays the read after the write.
        var gap = time.GetElapsedTime(write.Answered, read.Asked).TotalMilliseconds;
        return new TrialOutcome(
            TrialAnswer.Of(time.GetElapsedTime(write.Asked, write.Answered).TotalMilliseconds, written),
            gap,
            read.Result is { } found ? TrialAnswer.Of(time.GetElapsedTime(read.Asked, read.Answered).TotalMilliseconds, found) : null,
            read.Problem);
    }

    public ValueTask DisposeAsync() => new(Task.WhenAll(_links.Values.Select(static link => link.CloseAsync())));

    private async Task<Reply> AskAsync(TrialNode node, string statement, TrialSide side, CancellationToken cancellationToken)
    {
        var link = _links[node.Name] = _links.GetValueOrDefault(node.Name) ?? new NodeLink(queries.ServerAt(node.Cql));
        using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var late = time.CreateTimer(static source => ((CancellationTokenSource)source!).Cancel(), maxWait, TrialLimits.AnswerTimeout, Timeout.InfiniteTimeSpan);
        try
        {
            var connection = await link.GetAsync(maxWait.Token);
            var asked = time.GetTimestamp();
            var result = await connection.QueryAsync(statement, new RequestParameters(side.Level) { Payload = new(side.Required, WantsReport: true) }, maxWait.Token);
            return new Reply(asked, time.GetTimestamp(), result, null);
        }
        catch (CqlErrorException e)
        {
            return new Reply(0, 0, null, $"{node.Name} says: {e.Message}");
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            await link.CloseAsync();
            cancellationToken.ThrowIfCancellationRequested();
            var why = e is IOException ? e.Message : $"no answer within {TrialLimits.AnswerTimeout.TotalSeconds} s";
            lost(node, why);
            return new Reply(0, 0, null, $"{node.Name}: {why}");
        }
    }

    /// <param name="Result">Null if the request failed; the problem then says why.</param>
    private readonly record struct Reply(long Asked, long Answered, CqlResult? Result, string? Problem);
}
