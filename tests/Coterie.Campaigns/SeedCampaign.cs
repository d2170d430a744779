using System.Collections.Concurrent;
using System.Globalization;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Swarm;

namespace Coterie.Campaigns;

/// <summary>
/// Runs all seeds of all workloads, even after failures, and prints totals and the command that repeats each failure. It records each
/// outcome at once, so it can be stopped at any moment, and the same command then goes on with the remaining seeds.
/// </summary>
internal sealed class SeedCampaign(CampaignOptions options, TextWriter output, TextWriter progress)
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(10);

    /// <summary>A seed that runs longer is named in the progress. One in an endless loop would otherwise just be left out.</summary>
    private static readonly TimeSpan LongRun = TimeSpan.FromMinutes(2);

    private readonly Campaign _campaign = new();
    private readonly Lock _gate = new();
    private readonly List<FoundFailure> _failures = [];
    private readonly ConcurrentDictionary<(string Workload, ulong Seed), TimeSpan> _runningSince = [];

    /// <summary>A reduced run is not the one that its seed stands for, so it is not recorded.</summary>
    private readonly SeedRecord? _record = options is { Record: { } directory, Reduction.IsNone: true } ? new(directory) : null;

    private int _skipped;
    private TimeSpan _reported;

    /// <summary>Whether one seed was asked for. It then runs twice, whatever the record says.</summary>
    private bool IsRepetition => !options.HasFreshSeeds && options.FirstSeed == options.LastSeed;

    /// <param name="stopping">Ends the campaign at once, with a summary. The seeds that are running then do not count.</param>
    /// <returns>The exit status.</returns>
    public int Run(CancellationToken stopping = default)
    {
        using var turns = Turns().GetEnumerator();
        var threads = Enumerable.Range(0, options.Parallel).Select(_ => new Thread(RunTurns) { IsBackground = true }).ToList();
        threads.ForEach(static thread => thread.Start());
        while (!stopping.IsCancellationRequested && !threads.TrueForAll(static thread => thread.Join(ProgressEvery / 50)))
        {
            Report();
        }

        lock (_gate)
        {
            var tally = _record?.Tally().Find(one => one.Build == options.Build);
            var summary = CampaignSummary.Of(options.Workloads, _campaign, _failures) with { PassedEarlier = _skipped, Recorded = tally };
            output.WriteLine(options.IsJson ? summary.ToJson() : summary.ToText(_campaign.Pairs));
            return _failures.Count == 0 ? 0 : 1;
        }

        void RunTurns()
        {
            while (!stopping.IsCancellationRequested && Take() is var (workload, seed))
            {
                RunSeed(workload, seed);
            }
        }

        (string, ulong)? Take()
        {
            lock (turns)
            {
                return turns.MoveNext() ? turns.Current : null;
            }
        }
    }

    /// <summary>Lists all workloads for one seed before the next seed, so that a campaign that stops early has covered them all.</summary>
    private IEnumerable<(string Workload, ulong Seed)> Turns()
    {
        // Fresh seeds begin at the time, so that they also differ from those of other machines and of records that were deleted.
        // It is in microseconds, so that a campaign does not run into the seeds of another that was started a moment later.
        var now = (ulong)(TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        var (first, last) = options.HasFreshSeeds
            ? (Math.Max(now, (_record?.HighestSeed ?? 0) + 1), ulong.MaxValue)
            : (options.FirstSeed, options.LastSeed);
        for (var seed = first; seed >= first && seed <= last; seed++)
        {
            foreach (var workload in options.Workloads.Where(one => one != RunCatalog.Swarm || new SwarmPlan(seed).HasAll(options.Traits)))
            {
                if (_campaign.Real >= options.TimeLimit)
                {
                    yield break;
                }

                if (!IsRepetition && !options.RepeatsPassed && _record?.HasPassed(options.Build, workload, seed) == true)
                {
                    _skipped++;
                    continue;
                }

                yield return (workload, seed);
            }
        }
    }

    private void RunSeed(string workload, ulong seed)
    {
        var run = RunCatalog.Find(workload);
        run = run is SwarmRun whole ? whole with { Reduction = options.Reduction } : run;
        _runningSince[(workload, seed)] = _campaign.Real;
        var what = SeedRuns.Check(seed, IsRepetition || SeedRuns.IsDoubled(seed), RunOnce);
        _runningSince.TryRemove((workload, seed), out _);

        // The canary has to fail, so it would spoil the count of its build.
        if (workload != RunCatalog.Canary)
        {
            _record?.Add(new(options.Build, workload, seed, HasPassed: what is null));
        }

        if (what is not null)
        {
            Found(run, new FoundFailure(workload, seed, what, FoundFailure.Command(workload, seed, options.Reduction)));
        }

        Simulation RunOnce(ulong one)
        {
            var report = run.Run(one);
            lock (_gate)
            {
                _campaign.Add(report);
                if (report.Measured is { } measured)
                {
                    progress.WriteLine(measured);
                }
            }

            return report.ThrowIfWrong();
        }
    }

    /// <summary>Reports the failure before it is shrunk, which can take minutes.</summary>
    private void Found(ClusterRun run, FoundFailure failure)
    {
        lock (_gate)
        {
            _failures.Add(failure);
            progress.WriteLine($"found: {failure.What.Split('\n')[0]}: {failure.Again}");
        }

        if (run is SwarmRun { Reduction.IsNone: true } swarm && options.Shrinks
            && swarm.Shrink(failure.Seed, failure.What) is ({ Reduction.IsNone: false } smallest, var what))
        {
            var again = FoundFailure.Command(failure.Workload, failure.Seed, smallest.Reduction);
            lock (_gate)
            {
                _failures[_failures.IndexOf(failure)] = failure with { Smallest = failure with { What = what, Again = again } };
                progress.WriteLine($"shrunk: {again}\n{smallest.PlanOf(failure.Seed)}");
            }
        }
    }

    private void Report()
    {
        lock (_gate)
        {
            if (_campaign.Real - _reported >= ProgressEvery)
            {
                _reported = _campaign.Real;
                progress.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{_reported:hh\\:mm\\:ss}  {_campaign.Seeds} runs, {_campaign.Virtual.TotalHours:F1} h of virtual time, "
                    + $"{_campaign.Requests} operations, {_failures.Count} failures"));
                foreach (var ((workload, seed), since) in _runningSince.Where(running => _reported - running.Value > LongRun))
                {
                    progress.WriteLine($"still running after {(int)(_reported - since).TotalMinutes} minutes: {workload}, seed {seed}");
                }
            }
        }
    }
}
