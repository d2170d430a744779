using Coterie.Cluster.Clocks;
using Coterie.Model.Time;
using Coterie.Repair.Exchanges;
using Coterie.Repair.Schedule;

namespace Coterie.Repair;

/// <summary>Runs one exchange between this node and a peer, and records its outcome in the counters and the log.</summary>
internal sealed class PairComparer(RepairParts parts, CancellationToken stopping) : IDisposable
{
    private readonly PagePermits _pages = new();
    private readonly long _started = parts.Cluster.Time.GetTimestamp();

    private TimeSpan Uptime => parts.Cluster.Time.GetElapsedTime(_started);

    public void Dispose() => _pages.Dispose();

    public List<RepairTarget> Targets() =>
        RepairTarget.DrivenBy(parts.Cluster.Self, parts.Cluster.Metadata.Current, parts.Cluster.Maps);

    public bool IsCurrent(RepairTarget target) =>
        parts.Cluster.Maps.For(target.Table.Keyspace)?.Groups.Any(group => group.Name == target.Group.Name) ?? false;

    public void ForgetAllBut(List<RepairTarget> targets) =>
        parts.Counters.Keep(targets.Select(static target => target.Key).ToHashSet(StringComparer.Ordinal));

    /// <param name="run">Null for a background comparison.</param>
    public async Task CompareAsync(RepairTarget target, RepairPart part, RepairRun? run, Func<double>? rowsPerSecond, bool awaitsHints)
    {
        var figures = part.Figures;
        var before = new ExchangeFigures();
        before.Add(figures);
        try
        {
            var replicas = new ReplicaRequests(
                parts.Cluster.Messenger, parts.Cluster.Self, parts.Options.RequestTimeout, figures, stopping)
            {
                Began = parts.Cluster.Metadata.Current.Epoch,
                IsAlive = parts.Cluster.Liveness.IsAlive,
            };
            var begun = StartOfExchange();
            var rules = parts.Backlog.RulesOf(target.Table, begun);
            var clock = ExchangeClock.Of(parts.Cluster.Time, stopping);
            var session = new ExchangeSession(
                target.Table.StorageId, rules, target.Group, parts.Cluster.Self, target.Peer, replicas, clock)
            {
                Overlap = parts.Cluster.Distances.Overlap(parts.Cluster.Self, target.Peer),
                Permits = _pages,
                AwaitsHints = awaitsHints,
                IsHandover = run is { IsHandover: true },
            };
            var ring = parts.Cluster.Metadata.Current.Ring;
            var pace = new Pace(
                parts.Cluster.Time, figures, rowsPerSecond,
                () => ReferenceEquals(ring, parts.Cluster.Metadata.Current.Ring) || IsCurrent(target), stopping);
            var salt = (ulong)parts.Random.NextInt64();
            if (run is { DryRun: true })
            {
                await session.RunDryAsync(begun, figures, salt, pace);
            }
            else
            {
                part.End = await session.RunAsync(begun, figures, salt, pace);
            }

            part.Failure = null;
            if (part.End.IsPostponed)
            {
                return;
            }
        }
        catch (ExchangeFailedException exception)
        {
            (part.Failure, part.IsPeerAhead) = (exception.Message, exception.IsPeerAhead);
            parts.Logger.ExchangeFailed(target.Table.Keyspace, target.Table.Name, target.Peer, exception.Message);
        }
        catch (MalformedDataException exception)
        {
            part.Failure = $"An answer that cannot be: {exception.Message}";
            parts.Logger.Nonsense(target.Table.Keyspace, target.Table.Name, target.Peer, exception.Message);
        }
        catch (Exception exception) when (exception is not (OperationCanceledException or BrokenInvariantException))
        {
            // A failure such as an oversized message or low memory affects only this exchange, and is no reason to stop the node.
            part.Failure = exception.Message;
            parts.Logger.ExchangeBroken(target.Table.Keyspace, target.Table.Name, target.Peer, exception);
        }

        var done = ExchangeFigures.Difference(figures, before);
        parts.Counters.Ended(done, part.Failure is null);
        parts.Counters.Compared(target.Key, part.Failure);
        if (done.LeavesWrong > 0)
        {
            parts.Logger.LeavesWrong(done.LeavesWrong, target.Table.Keyspace, target.Table.Name, string.Join(" and ", figures.Suspects));
        }

        if (done.RowsSent > 0)
        {
            parts.Logger.Repaired(target.Table.Keyspace, target.Table.Name, target.Peer, done.RowsDifferent, done.RowsSent);
        }
    }

    /// <summary>
    /// The time that identifies an exchange and sets its floor and cut. Without a confirmed time it is the uptime, a moment in 1970: the
    /// exchange then repairs rows, but raises neither.
    /// </summary>
    private CreationTime StartOfExchange() =>
        new(Math.Max(parts.Cluster.Time.GetConfirmedNow().ToUnixTimeMilliseconds(), (long)Uptime.TotalMilliseconds));
}
