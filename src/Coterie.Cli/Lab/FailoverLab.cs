using System.Diagnostics;
using System.Globalization;
using Coterie.Tools.Lab;

namespace Coterie.Cli.Lab;

/// <summary>
/// Writes the same stream to a leaderless and to a leader-based keyspace while the node that leads is taken down again and again, and then looks for every
/// write that was acknowledged. Both keyspaces feel the same fault of the same node, and so do conditional writes to the leaderless one. Beside them a few registers of each keyspace are read and written, and
/// their histories must be linearizable.
/// </summary>
internal sealed class FailoverLab(ILabCluster cluster, LabSettings settings, Action<string> say)
{
    private readonly long _began = Stopwatch.GetTimestamp();
    private List<LabFault> _faults = [];

    /// <exception cref="IOException">A node did not do what it was told, or nobody answers.</exception>
    public async Task<LabReport> RunAsync(CancellationToken cancellationToken)
    {
        using var leaders = new LabLeaders(cluster);
        await leaders.ReadyAsync(cancellationToken);
        var tables = await LabTables.CreateAsync(cluster, settings, cancellationToken);
        await leaders.LeaderAsync(cancellationToken);
        var servers = cluster.Nodes.Select(static node => node.Cql).ToList();
        var load = new LabLoad(servers, settings.Rate);
        await using var leaderless = new LabWrites(tables.Leaderless, load, _began);
        await using var leaderBased = new LabWrites(tables.LeaderBased, load, _began);
        await using var conditional = new LabWrites(tables.Conditional, load, _began);
        LabWrites[] streams = [leaderless, leaderBased, conditional];
        foreach (var stream in streams)
        {
            await stream.ConnectedAsync(servers.Count, cancellationToken);
        }

        var offset = Stopwatch.GetElapsedTime(_began);
        say(string.Create(CultureInfo.InvariantCulture, $"{settings.Rate:0} writes a second ({settings.Workload.ToString().ToLowerInvariant()}) to each keyspace at QUORUM, and as many conditional ones to the leaderless keyspace; {settings.Rounds} rounds"));
        using var writing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var written = Task.WhenAll([.. streams.Select(stream => stream.RunAsync(writing.Token)), tables.Registers.RunAsync(writing.Token), tables.LeaderlessRegisters.RunAsync(writing.Token)]);
        try
        {
            await RoundsAsync(leaders, streams, cancellationToken);
        }
        finally
        {
            await writing.CancelAsync();
            await written;
        }

        var end = Stopwatch.GetElapsedTime(_began);
        _faults = [.. _faults.Select(fault => fault with { From = fault.From - offset, Back = fault.Back - offset, To = fault.To - offset })];
        var report = new LabReport(
            settings.Fault.Name(),
            settings.Workload.ToString().ToLowerInvariant(),
            settings.Rounds,
            settings.Rate,
            Math.Round((end - offset).TotalSeconds, 2),
            await ReadBackAsync(leaderless, "writes to the leaderless keyspace", offset, end, cancellationToken),
            await ReadBackAsync(leaderBased, "writes to the leader-based keyspace", offset, end, cancellationToken),
            await ReadBackAsync(conditional, "conditional writes to the leaderless keyspace", offset, end, cancellationToken),
            HistoryOf(tables.Registers),
            HistoryOf(tables.LeaderlessRegisters),
            [.. _faults.Select(FaultReport.Of)]);
        if (report.IsRight && settings.Contact is not null)
        {
            await tables.DropAsync(cluster.Nodes[0], cancellationToken);
        }

        return report;
    }

    /// <summary>Times from when the writes began.</summary>
    private static List<LabWrite> Shift(IReadOnlyList<LabWrite> writes, TimeSpan offset) =>
        [.. writes.Select(write => write with { Due = write.Due - offset, Ended = write.Ended - offset })];

    private async Task RoundsAsync(LabLeaders leaders, LabWrites[] streams, CancellationToken cancellationToken)
    {
        await Task.Delay(LabFigures.Settling, cancellationToken);
        for (var round = 1; round <= settings.Rounds; round++)
        {
            await Task.Delay(settings.Calm, cancellationToken);
            var victim = await leaders.LeaderAsync(cancellationToken);
            var from = Stopwatch.GetElapsedTime(_began);
            var back = await FaultAsync(victim, cancellationToken);
            await leaders.ReadyAsync(cancellationToken);
            var fault = new LabFault(round, victim.Cql.ToString(), from, back, Stopwatch.GetElapsedTime(_began));
            _faults.Add(fault);
            Say(fault, [.. streams.Select(stream => Gap(stream, fault))]);
            await Task.Delay(LabFigures.Settling, cancellationToken);
        }

        await Task.Delay(settings.Calm, cancellationToken);
    }

    /// <returns>When the node was told to come back.</returns>
    private async Task<TimeSpan> FaultAsync(LabTarget victim, CancellationToken cancellationToken)
    {
        await (settings.Fault switch
        {
            LabFaultKind.Kill => cluster.KillAsync(victim, cancellationToken),
            LabFaultKind.Pause => cluster.PauseAsync(victim, cancellationToken),
            _ => cluster.CutOffAsync(victim, cancellationToken),
        });
        TimeSpan back;
        try
        {
            await Task.Delay(settings.Down, cancellationToken);
        }
        finally
        {
            back = Stopwatch.GetElapsedTime(_began);
            await (settings.Fault switch
            {
                LabFaultKind.Kill => cancellationToken.IsCancellationRequested ? Task.CompletedTask : cluster.StartAsync(victim, cancellationToken),
                LabFaultKind.Pause => cluster.ResumeAsync(victim, CancellationToken.None),
                _ => cluster.HealAsync(victim, CancellationToken.None),
            });
        }

        return back;
    }

    private static double Gap(LabWrites writes, LabFault fault) => LabFigures.LongestGap(
        [.. writes.Written.Where(static write => write.Outcome == LabOutcome.Acknowledged).Select(static write => write.Ended).Order()], fault.From, fault.Back).TotalMilliseconds;

    private void Say(LabFault fault, double[] gaps) => say(string.Create(
        CultureInfo.InvariantCulture,
        $"round {fault.Round}: {fault.Node} was the leader and was {settings.Fault.Done()}, ready again after {(fault.To - fault.From).TotalSeconds:0.0} s; longest time without a write: leaderless {gaps[0]:0} ms, leader-based {gaps[1]:0} ms, leaderless IF {gaps[2]:0} ms"));

    /// <param name="offset">When the writes began; times in the report are from there.</param>
    private async Task<KeyspaceReport> ReadBackAsync(LabWrites writes, string what, TimeSpan offset, TimeSpan end, CancellationToken cancellationToken)
    {
        say(string.Create(CultureInfo.InvariantCulture, $"verifying {writes.Written.Count:N0} {what} at QUORUM"));
        var findings = await writes.CheckAsync(cancellationToken);
        return KeyspaceReport.Of(LabFigures.Of(Shift(writes.Written, offset), _faults, end - offset), findings);
    }

    private HistoryReport HistoryOf(LabRegisters registers) =>
        HistoryReport.Of(LabHistory.Of(registers.Calls, _began, [.. cluster.Nodes.Select(static node => node.Cql.ToString())]), registers.Reads);
}
