using System.Net;
using Coterie.Host.Backups;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Backups;

/// <summary>
/// Writes, schema changes and a restore beside scheduled backups, with a bucket that fails and hangs. Backups that are then listed as
/// complete must restore, under faults, into a cluster of another size, with all that they promise.
/// </summary>
internal sealed class BackupWorkload
{
    public const int Phases = 4;

    private readonly SimulatedCluster _cluster;
    private readonly BackupSchedule _schedule;
    private readonly Replication _replication;
    private readonly TimeSpan _limit;
    private readonly SeededRandom _random;
    private readonly BackedUpItems _items;
    private readonly BackedUpKeys _keys;
    private readonly SimulatedProcess _admin;
    private readonly long _began;
    private long _stopped;
    private bool _hasBegunToReplace;

    /// <summary>Creates the tables and starts the clients.</summary>
    public BackupWorkload(SimulatedCluster cluster, BackupSchedule schedule, Replication replication, TimeSpan thinkTime, TimeSpan limit)
    {
        (_cluster, _schedule, _replication, _limit) = (cluster, schedule, replication, limit);
        Times.Simulation = cluster.Simulation;
        _random = cluster.Simulation.RandomStream("backups");
        _items = new BackedUpItems(cluster, thinkTime, limit);
        _keys = new BackedUpKeys(cluster.Simulation, cluster.CqlAddresses, replication, thinkTime);
        _admin = NewClient(cluster);
        _began = cluster.Simulation.NowTicks;
    }

    /// <summary>Whether the bucket loses or changes objects before the restores. They may then be refused, but must not be wrong.</summary>
    public bool LosesObjects { get; init; }

    public int RestoredMax { get; init; } = 3;

    private BackupTimeline Times => _schedule.Times;

    private SimulatedBucket Bucket => _schedule.Bucket;

    /// <summary>Chooses the bucket's faults, and schedules the phase's schema changes and its restore within its length.</summary>
    public void BeginPhase(int phase, TimeSpan length)
    {
        (Bucket.FailChance, Bucket.HangChance) = _random.Chance(0.5) ? (0.005, 0.002) : (0, 0);
        var (changes, node) = (SchemaChanges(phase), _cluster.CqlAddresses[0]);
        _cluster.Simulation.Network.After(_random.Between(TimeSpan.Zero, length), () => _admin.Post(() => _ = ChangeSchemaAsync()));
        _cluster.Simulation.Network.After(_random.Between(TimeSpan.Zero, length), ReplaceStillTable);

        async Task ChangeSchemaAsync()
        {
            var client = new CqlClient(_admin, node);
            foreach (var statement in changes)
            {
                await client.QueryAsync(new(statement, 1), _limit);
                await Task.Delay(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), _admin.Time);
            }
        }
    }

    /// <summary>Heals the bucket and stops the clients.</summary>
    public void Stop()
    {
        (Bucket.FailChance, Bucket.HangChance, _stopped) = (0, 0, _cluster.Simulation.NowTicks);
        _keys.Clients.Stop(_limit);
        _items.Clients.Stop(_limit);
    }

    /// <summary>Waits for one more backup, and restores some. The cluster must not run afterwards, since it would go on purging.</summary>
    public void Check(RunReport report)
    {
        (report.Succeeded, report.Failed, report.Wrong) = (_keys.Clients.Succeeded, _keys.Clients.Failed, _keys.Clients.Wrong);
        if (!_cluster.Simulation.RunUntil(() => HasCompleteBackupSince(_stopped), _schedule.Interval + TimeSpan.FromMinutes(10)))
        {
            throw new SimulationViolationException("the schedule made no complete backup, although everything was healed");
        }

        // In a short run, there was no backup from which to replace a table amid the faults.
        if (!_hasBegunToReplace && StillTableRequest() is { } request
            && _cluster.Nodes.FirstOrDefault(static node => node.IsServing)?.Restore(request) is { Failure: { } failure })
        {
            report.Wrong ??= $"a table is not replaced, although everything was healed: {failure}\n{_cluster.Log.Tail(30)}";
        }

        // The cluster is abandoned here, so its purges stop, perhaps in the middle of one.
        report.Wrong ??= Restore(report);
    }

    /// <summary>Returns the schema changes of one phase. Any of them may fail, and none changes the rows that are checked.</summary>
    private string[] SchemaChanges(int phase) =>
    [
        $"CREATE KEYSPACE tenant{phase} WITH replication = {_replication}",
        $"CREATE TYPE tenant{phase}.pair (a int, b int)",
        $"CREATE TABLE tenant{phase}.t (k int PRIMARY KEY, v int, p frozen<pair>)",
        $"INSERT INTO tenant{phase}.t (k, v, p) VALUES (1, 1, {{a: 1, b: 1}})",
        $"CREATE INDEX ON tenant{phase}.t (v)",
        $"ALTER TABLE {BackedUpTable.Stamped.Name} ADD x{phase} int",
        $"ALTER TABLE {BackedUpTable.Stamped.Name} DROP x{Math.Max(0, phase - 1)}",
        $"TRUNCATE tenant{Math.Max(0, phase - 1)}.t",
        $"DROP KEYSPACE IF EXISTS tenant{(phase + 2) % Phases}",
    ];

    private static SimulatedProcess NewClient(SimulatedCluster cluster) =>
        new SimulatedMachine(cluster.Simulation, "admin", 200, IPAddress.Parse("10.0.9.1"), new SimulatedClock()).Start();

    /// <summary>
    /// Starts a restore of the table that no longer changes, while backups and purges run. It may fail, and it restores only rows
    /// that the table has anyway.
    /// </summary>
    private void ReplaceStillTable()
    {
        if (StillTableRequest() is { } request
            && _cluster.Nodes[_random.Next(_cluster.Nodes.Count)] is { IsServing: true, Node.Backups: { } backups } contact)
        {
            _hasBegunToReplace = true;
            contact.Machine.Process!.Post(() => _ = backups.NewRestore(request).RunAsync(CancellationToken.None));
        }
    }

    /// <summary>The request to replace that table from the newest backup. Null if no backup has all its rows yet.</summary>
    private RestoreRequest? StillTableRequest() =>
        Times.Complete.FindLast(one => Times.Began[one] > _began + BackedUpKeys.StillAfter.Ticks) is { } name
            ? BackupCommands.All(name) with { Tables = [BackedUpTable.Still.Name] }
            : null;

    private bool HasCompleteBackupSince(long began) => Times.Complete.Exists(name => Times.Began[name] > began);

    /// <summary>Restores complete backups into a new cluster. Returns the first violation, or null.</summary>
    /// <remarks>Backups that began before the workload are left out, since they may lack the tables.</remarks>
    private string? Restore(RunReport report)
    {
        var sizes = Enumerable.Range(1, 5).Where(size => size != _cluster.Nodes.Count).ToList();
        var datacenters = _cluster.Nodes.DistinctBy(static node => node.Datacenter).Count();
        var options = new SimulatedClusterOptions
        {
            Nodes = Math.Max(datacenters, sizes[_random.Next(sizes.Count)]),
            Datacenters = datacenters,
            Backups = new SimulatedBackups(Bucket),
        };
        var target = new SimulatedCluster(_cluster.Simulation.Seed, options);
        var (faults, client) = (new FaultPlan(target, new FaultOptions()), NewClient(target));
        target.Start(_limit);
        var itemClients = new DynamoClients(target, _random, count: 1);
        Bucket.Written = null;
        var complete = target.Nodes[0].ListBackups().Where(backup => backup.Complete && Times.Began[backup.Name] > _began).ToList();
        for (var lost = LosesObjects ? 1 + _random.Next(6) : 0; lost > 0; lost--)
        {
            LoseObject();
        }

        foreach (var name in complete.Select(static backup => backup.Name).OrderBy(_ => _random.Next()).Take(RestoredMax).ToList())
        {
            if (RestoreUnderFaults(target, faults, name) is { } failure)
            {
                if (!LosesObjects)
                {
                    return $"{name} is listed as complete, but does not restore: {failure}\n{target.Log.Tail(30)}";
                }

                report.Probes.Hit("a restore was refused after a loss");
                target.Nodes[0].Verify(name);
                return target.Nodes[0].ListBackups().Any(backup => backup.Name == name && backup.Complete)
                    ? $"{name} is listed as complete after its verification, but does not restore: {failure}"
                    : null;
            }

            report.Probes.Hit("a backup was restored");
            var (began, ended) = (Times.Began[name], Times.Ended[name]);
            if ((_keys.Wrong(began, ended, Ask) ?? _items.Wrong(began, ended, itemClients, _limit) ?? HiddenWrite(Ask)) is { } wrong)
            {
                return $"after the restore of {name}, {wrong}\n{string.Join('\n', faults.Done)}\n{target.Log.Tail(30)}";
            }
        }

        return null;

        CqlAnswer Ask(string statement) =>
            target.Simulation.Insist(client, target.CqlAddresses, new(statement, RegisterWorkloadOptions.Quorum), _limit) is var answer
            && answer.Outcome == CqlOutcome.Ok
                ? answer
                : throw new SimulationViolationException($"after a restore: {statement}: {answer.Text}");
    }

    /// <summary>Starts the restore under faults. Unless it has succeeded, repeats the command after healing.</summary>
    private string? RestoreUnderFaults(SimulatedCluster target, FaultPlan faults, string name)
    {
        var contact = target.Nodes[_random.Next(target.Nodes.Count)];
        var (process, first, hasEnded) = (contact.Machine.Process!, contact.Node!.Backups!.NewRestore(BackupCommands.All(name)), false);
        process.Post(async () =>
        {
            await first.RunAsync(CancellationToken.None);
            hasEnded = true;
        });
        (Bucket.FailChance, Bucket.HangChance) = (0.005, 0.002);
        faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
        faults.HealAll();
        (Bucket.FailChance, Bucket.HangChance) = (0, 0);
        if (!target.Simulation.RunUntil(() => hasEnded || !process.IsAlive, TimeSpan.FromMinutes(15)))
        {
            throw new SimulationViolationException($"the restore of {name} does not end\n{target.Log.Tail(30)}");
        }

        target.AwaitServing(_limit);
        target.AwaitPaxos(_limit);
        return first.Progress is { Done: true, Failure: null } ? null : target.Nodes[0].Restore(BackupCommands.All(name)).Failure;
    }

    /// <summary>
    /// Deletes the restored rows of the table with node-assigned timestamps, and reports a violation if any remain. The new
    /// cluster's clocks are behind the backup, but its writes must still replace the restored rows.
    /// </summary>
    private static string? HiddenWrite(Func<string, CqlAnswer> ask)
    {
        foreach (var key in BackedUpTable.Stamped.Read(ask).Keys)
        {
            ask(BackedUpTable.Stamped.StatementFor(key, value: null, earlier: []));
        }

        return BackedUpTable.Stamped.Read(ask).Count > 0 ? "a restored row hides a later delete" : null;
    }

    private void LoseObject()
    {
        var (key, (content, modified)) = Bucket.Objects.ElementAt(_random.Next(Bucket.Objects.Count));
        Bucket.Objects.Remove(key);
        if (content.Length > 0 && _random.Chance(0.5))
        {
            byte[] changed = [.. content];
            changed[_random.Next(changed.Length)] ^= 1;
            Bucket.Objects[key] = (changed, modified);
        }
    }
}
