using System.Net;
using System.Text.Json;
using Coterie.Backups;
using Coterie.Backups.Catalog;
using Coterie.Backups.Writing;
using Coterie.Model.Messages;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Scheduled backups and purges run under faults, beside writes and schema changes, with a bucket that fails and hangs. Each backup that
/// is then listed as complete must restore, under faults, into a cluster of another size, with all that it promises.
/// </summary>
public sealed record BackupRestoreRun : ClusterRun
{
    private const int RestoredMax = 3;
    private const int Phases = 4;

    private static readonly BackupOptions Schedule = new(SimulatedBucket.Address, TimeSpan.FromSeconds(8), Keep: 5, KeepDaily: 0);

    public BackupRestoreRun()
    {
        Cluster = new() { Nodes = 4, Configure = Hurried.Repair };
        Faults = new() { ClockAhead = 1, Away = 1, AwayMin = TimeSpan.FromSeconds(8), AwayMax = TimeSpan.FromSeconds(20), Repair = 20 };
        Span = TimeSpan.FromSeconds(100);
        HealLimit = TimeSpan.FromMinutes(3);
    }

    public static BackupRestoreRun Members { get; } = new()
    {
        Cluster = new() { Nodes = 4, Configure = static options => Hurried.Repair(Hurried.Members(options)) },
        Faults = new() { Join = 4, Leave = 4, Keep = 1, Alter = 2, LoseStore = 2, OldDisk = 1, Remove = 2, CopiesMin = 3, Repair = 30 },
    };

    /// <summary>Whether the bucket loses or changes objects before the restores. They may then be refused, but must not be wrong.</summary>
    public bool LosesObjects { get; init; }

    /// <summary>Plants a mistake in the cluster that is backed up.</summary>
    internal Func<SimulatedBackups, SimulatedBackups> Mistake { get; init; } = static own => own;

    private Timeline Times { get; init; } = new();

    private SimulatedBucket Bucket => Cluster.Backups!.Bucket;

    protected override ClusterRun For(ulong seed)
    {
        var times = new Timeline();
        var backups = Mistake(new SimulatedBackups(new SimulatedBucket { Written = times.Written }) { Asked = times.Asked });
        return this with
        {
            Times = times,
            Cluster = Cluster with { Backups = backups, Configure = options => Cluster.Configure(options) with { Backups = Schedule } },
        };
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        Times.Simulation = cluster.Simulation;
        var random = cluster.Simulation.RandomStream("backups");
        var items = new BackedUpItems(cluster, HealLimit);
        var keys = new BackedUpKeys(cluster.Simulation, cluster.CqlAddresses, Replication.Three);
        var admin = NewClient(cluster);
        var began = cluster.Simulation.NowTicks;
        for (var phase = 0; phase < Phases; phase++)
        {
            (Bucket.FailChance, Bucket.HangChance) = random.Chance(0.5) ? (0.005, 0.002) : (0, 0);
            var (changes, node) = (SchemaChanges(phase), cluster.CqlAddresses[0]);
            cluster.Simulation.Network.After(random.Between(TimeSpan.Zero, Span / Phases), () => admin.Post(() => _ = ChangeSchemaAsync()));
            cluster.Simulation.Network.After(random.Between(TimeSpan.Zero, Span / Phases), () => ReplaceStillTable(cluster, began, random));
            faults.RunFor(Span / Phases);

            async Task ChangeSchemaAsync()
            {
                var client = new CqlClient(admin, node);
                foreach (var statement in changes)
                {
                    await client.QueryAsync(new(statement, 1), HealLimit);
                    await Task.Delay(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), admin.Time);
                }
            }
        }

        faults.HealAll();
        (Bucket.FailChance, Bucket.HangChance) = (0, 0);
        var healed = cluster.Simulation.NowTicks;
        keys.Clients.Stop(HealLimit);
        items.Clients.Stop(HealLimit);
        cluster.AwaitServing(HealLimit);
        (report.Succeeded, report.Failed, report.Wrong) = (keys.Clients.Succeeded, keys.Clients.Failed, keys.Clients.Wrong);
        if (!cluster.Simulation.RunUntil(() => HasCompleteBackupSince(healed), Schedule.Every + TimeSpan.FromMinutes(10)))
        {
            throw new SimulationViolationException("the schedule made no complete backup, although everything was healed");
        }

        // The cluster is abandoned here, so its purges stop, perhaps in the middle of one.
        report.Wrong ??= Restore(cluster, keys, items, began, random, report);
    }

    /// <summary>Returns the schema changes of one phase. Any of them may fail, and none changes the rows that are checked.</summary>
    private static string[] SchemaChanges(int phase) =>
    [
        $"CREATE KEYSPACE tenant{phase} WITH replication = {Replication.Three}",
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
    private void ReplaceStillTable(SimulatedCluster cluster, long began, SeededRandom random)
    {
        var name = Times.Complete.FindLast(one => Times.Began[one] > began + BackedUpKeys.StillAfter.Ticks);
        if (name is not null && cluster.Nodes[random.Next(cluster.Nodes.Count)] is { IsServing: true, Node.Backups: { } backups } contact)
        {
            var request = BackupCommands.All(name) with { Tables = [BackedUpTable.Still.Name] };
            contact.Machine.Process!.Post(() => _ = backups.NewRestore(request).RunAsync(CancellationToken.None));
        }
    }

    private bool HasCompleteBackupSince(long began) => Times.Complete.Exists(name => Times.Began[name] > began);

    /// <summary>Restores complete backups into a new cluster. Returns the first violation, or null.</summary>
    /// <param name="since">Only backups that began after this time are restored, since earlier ones may lack the tables.</param>
    private string? Restore(
        SimulatedCluster source, BackedUpKeys keys, BackedUpItems items, long since, SeededRandom random, RunReport report)
    {
        var sizes = Enumerable.Range(1, 5).Where(size => size != source.Nodes.Count).ToList();
        var options = new SimulatedClusterOptions { Nodes = sizes[random.Next(sizes.Count)], Backups = new SimulatedBackups(Bucket) };
        var target = new SimulatedCluster(source.Simulation.Seed, options);
        var (faults, client) = (new FaultPlan(target, new FaultOptions()), NewClient(target));
        target.Start(HealLimit);
        var itemClients = new DynamoClients(target, random, count: 1);
        Bucket.Written = null;
        var complete = target.Nodes[0].ListBackups().Where(backup => backup.Complete && Times.Began[backup.Name] > since).ToList();
        for (var lost = LosesObjects ? 1 + random.Next(6) : 0; lost > 0; lost--)
        {
            LoseObject(random);
        }

        foreach (var name in complete.Select(static backup => backup.Name).OrderBy(_ => random.Next()).Take(RestoredMax).ToList())
        {
            if (RestoreUnderFaults(target, faults, name, random) is { } failure)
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
            if ((keys.Wrong(began, ended, Ask) ?? items.Wrong(began, ended, itemClients, HealLimit) ?? HiddenWrite(Ask)) is { } wrong)
            {
                return $"after the restore of {name}, {wrong}\n{string.Join('\n', faults.Done)}\n{target.Log.Tail(30)}";
            }
        }

        return null;

        CqlAnswer Ask(string statement) =>
            target.Simulation.Insist(client, target.CqlAddresses, new(statement, RegisterWorkloadOptions.Quorum), HealLimit) is var answer
            && answer.Outcome == CqlOutcome.Ok
                ? answer
                : throw new SimulationViolationException($"after a restore: {statement}: {answer.Text}");
    }

    /// <summary>Starts the restore under faults. Unless it has succeeded, repeats the command after healing.</summary>
    private string? RestoreUnderFaults(SimulatedCluster target, FaultPlan faults, string name, SeededRandom random)
    {
        var contact = target.Nodes[random.Next(target.Nodes.Count)];
        var (process, first, hasEnded) = (contact.Machine.Process!, contact.Node!.Backups!.NewRestore(BackupCommands.All(name)), false);
        process.Post(async () =>
        {
            await first.RunAsync(CancellationToken.None);
            hasEnded = true;
        });
        (Bucket.FailChance, Bucket.HangChance) = (0.005, 0.002);
        faults.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
        faults.HealAll();
        (Bucket.FailChance, Bucket.HangChance) = (0, 0);
        if (!target.Simulation.RunUntil(() => hasEnded || !process.IsAlive, TimeSpan.FromMinutes(15)))
        {
            throw new SimulationViolationException($"the restore of {name} does not end\n{target.Log.Tail(30)}");
        }

        target.AwaitServing(HealLimit);
        target.AwaitPaxos(HealLimit);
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

    private void LoseObject(SeededRandom random)
    {
        var (key, (content, modified)) = Bucket.Objects.ElementAt(random.Next(Bucket.Objects.Count));
        Bucket.Objects.Remove(key);
        if (content.Length > 0 && random.Chance(0.5))
        {
            byte[] changed = [.. content];
            changed[random.Next(changed.Length)] ^= 1;
            Bucket.Objects[key] = (changed, modified);
        }
    }

    /// <summary>When each backup began and ended, in the simulation's time. The nodes' clocks may be wrong.</summary>
    private sealed class Timeline
    {
        public Simulation? Simulation { get; set; }

        public Dictionary<string, long> Began { get; } = [];

        public Dictionary<string, long> Ended { get; } = [];

        public List<string> Complete { get; } = [];

        private long Now => Simulation?.NowTicks ?? 0;

        public void Asked(NodeQuestion question)
        {
            if (question.Path is PartJobs.CheckPath or PartJobs.CommitPath
                && JsonSerializer.Deserialize(question.Body.Span, PartJson.Default.BackupStep) is { } step)
            {
                Began.TryAdd(step.Name, Now);
                Complete.AddRange(step.Manifest is { Complete: true } ? [step.Name] : []);
            }
        }

        public void Written(string key)
        {
            if (key.Split('/') is [var name, _] && key == BackupLayout.Manifest(name))
            {
                Ended.TryAdd(name, Now);
            }
        }
    }
}
