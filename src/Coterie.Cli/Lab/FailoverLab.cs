using System.Diagnostics;
using System.Globalization;
using Coterie.Host.Admin;
using Coterie.Model.Consistency;
using Coterie.Tools.Lab;
using Coterie.WebConsole;
using Coterie.WebConsole.Lab;

namespace Coterie.Cli.Lab;

/// <summary>
/// The scripted lab. It runs <see cref="LabStreams"/> and injects a fault into the leader in each round. At the end it verifies every
/// acknowledged write, and checks that the history of each register is linearizable.
/// </summary>
internal sealed class FailoverLab(ILabCluster cluster, LabFaultKind kind, LabSettings settings, Action<string> say)
{
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly LabOverload _overload = LabOverload.OfThisMachine();
    private List<LabRound> _faults = [];

    /// <exception cref="IOException">A fault could not be injected or undone, or the cluster does not answer.</exception>
    public async Task<LabReport> RunAsync(CancellationToken cancellationToken)
    {
        using var leaders = new LabLeaders(AdminClient.UsualPatience, TimeProvider.System);
        await leaders.ReadyAsync(cluster.Nodes, cancellationToken);
        var servers = cluster.Nodes.Select(static node => node.Cql.Address).ToList();
        var workload = settings.Workload.ToString().ToLowerInvariant();
        var suffix = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var load = new LabLoad(servers, settings.Rate) { HasReads = settings.HasReads };
        await using var streams = new LabStreams(settings.Workload, $"{workload}_{suffix}", $"conditional_{suffix}", load, _began)
        {
            Registers =
            [
                new($"{LabStreams.LeaderBasedKeyspace}.registers_{suffix}", servers, settings.RegisterReads),
                new($"{LabStreams.LeaderlessKeyspace}.registers_{suffix}", servers, ConsistencyLevel.Serial, isLeaderless: true),
            ],
        };
        await streams.CreateTablesAsync([.. servers], cancellationToken);
        await leaders.LeaderAsync(cluster.Nodes, cancellationToken);
        await streams.ConnectedAsync(servers.Count, cancellationToken);

        var offset = Stopwatch.GetElapsedTime(_began);
        say(string.Create(
            CultureInfo.InvariantCulture,
            $"{settings.Rate:0} writes a second ({workload}) to each keyspace at QUORUM, "
            + $"and as many conditional ones to the leaderless keyspace; {settings.Rounds} round{(settings.Rounds == 1 ? "" : "s")}"));
        using var writing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var written = streams.RunAsync(writing.Token);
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
        _overload.Sample();
        _faults = [.. _faults.Select(one => one with { From = one.From - offset, Back = one.Back - offset, To = one.To - offset })];
        var report = new LabReport(
            kind.Name,
            workload,
            settings.Rounds,
            settings.Rate,
            Math.Round((end - offset).TotalSeconds, 2),
            await ReadBackAsync(streams.Leaderless, "writes to the leaderless keyspace", offset, end, cancellationToken),
            await ReadBackAsync(streams.LeaderBased, "writes to the leader-based keyspace", offset, end, cancellationToken),
            await ReadBackAsync(streams.Conditional, "conditional writes to the leaderless keyspace", offset, end, cancellationToken),
            HistoryOf(streams.Registers[0]),
            HistoryOf(streams.Registers[1]),
            [.. _faults.Select(FaultReport.Of)]);

        // At a low rate, the interval between two writes is no pause.
        var calmGap = report.Streams.Max(static stream => stream.Writes.StalledBeforeMs.Append(stream.Writes.CalmGapMs).Max());
        report = report with { Warning = _overload.Warning(TimeSpan.FromMilliseconds(calmGap - (1000 / settings.Rate))) };
        if (report.IsRight && settings.Contact is not null)
        {
            await streams.DropTablesAsync([.. servers], cancellationToken);
        }

        return report;
    }

    /// <summary>Makes the times relative to the start of the writes.</summary>
    private static List<LabWrite> Shift(IReadOnlyList<LabWrite> writes, TimeSpan offset) =>
        [.. writes.Select(write => write with { Due = write.Due - offset, Ended = write.Ended - offset })];

    private async Task RoundsAsync(LabLeaders leaders, LabStreams streams, CancellationToken cancellationToken)
    {
        await Task.Delay(LabFigures.Settling, cancellationToken);
        for (var round = 1; round <= settings.Rounds; round++)
        {
            await Task.Delay(settings.Calm, cancellationToken);
            var victim = await leaders.LeaderAsync(cluster.Nodes, cancellationToken);
            var from = Stopwatch.GetElapsedTime(_began);
            var back = await FaultAsync(victim, cancellationToken);
            await leaders.ReadyAsync(cluster.Nodes, cancellationToken);
            var fault = new LabRound(round, victim.Cql.ToString(), from, back, Stopwatch.GetElapsedTime(_began));
            _faults.Add(fault);
            _overload.Sample();
            var gaps = streams.All.Select(stream => LabOutput.Gap(LabFigures.Of(stream.Writes.Written, [fault], fault.To))).ToList();
            say(string.Create(
                CultureInfo.InvariantCulture,
                $"round {round}: {fault.Node} was the leader and was {kind.Done}, "
                + $"ready again after {(fault.To - from).TotalSeconds:0.0} s; longest time without a write: "
                + $"leaderless {gaps[0]}, leader-based {gaps[1]}, leaderless IF {gaps[2]}"));
            await Task.Delay(LabFigures.Settling, cancellationToken);
        }

        await Task.Delay(settings.Calm, cancellationToken);
    }

    /// <returns>When the fault was undone.</returns>
    private async Task<TimeSpan> FaultAsync(ConsoleNode victim, CancellationToken cancellationToken)
    {
        var (inject, undo) = (kind.Inject, kind.Undo);
        await cluster.DoAsync(victim.Name, inject, cancellationToken);
        TimeSpan back;
        try
        {
            await Task.Delay(settings.Down, cancellationToken);
        }
        finally
        {
            back = Stopwatch.GetElapsedTime(_began);

            // A cancelled lab still undoes its fault, but does not restart a node.
            if (undo != LabAction.Start || !cancellationToken.IsCancellationRequested)
            {
                await cluster.DoAsync(victim.Name, undo, undo == LabAction.Start ? cancellationToken : CancellationToken.None);
            }
        }

        return back;
    }

    /// <param name="offset">The start of the writes. Times in the report are relative to it.</param>
    private async Task<LabFigures> ReadBackAsync(
        LabStream stream, string what, TimeSpan offset, TimeSpan end, CancellationToken cancellationToken)
    {
        say(string.Create(CultureInfo.InvariantCulture, $"verifying {stream.Writes.Count:N0} {what} at QUORUM"));
        var findings = await stream.CheckAsync(cancellationToken);
        var writes = Shift(stream.Writes.Written, offset);
        var requests = LabRequests.Of(writes, Shift(stream.Writes.Reads, offset), _faults);
        return LabFigures.Of(writes, _faults, end - offset).ForReport(findings) with { Requests = requests };
    }

    private HistoryReport HistoryOf(LabRegisters registers) => HistoryReport.Of(
        LabHistory.Of(registers.Calls, _began, [.. cluster.Nodes.Select(static node => node.Cql.ToString())]), registers.Reads);
}
