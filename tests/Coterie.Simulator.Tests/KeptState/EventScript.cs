using Coterie.Cluster.Transport;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Losses;
using Coterie.Simulator.Backups;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Backups;
using Coterie.Simulator.Tests.Recovery;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage.Writer;

namespace Coterie.Simulator.Tests.KeptState;

/// <summary>
/// Makes one <see cref="ClusterEvent"/> happen in a cluster with the keyspaces <c>k</c>, of three copies, and <c>single</c>, of one.
/// </summary>
/// <param name="isWhileDropped">Whether the keyspaces with tables are dropped just before the event, and brought back after.</param>
internal sealed class EventScript(ClusterEvent happening, bool isWhileDropped = false)
{
    /// <summary>The index of a node that keeps its disk, unless all nodes go back.</summary>
    public const int Survivor = 0;

    /// <summary>The index of the node that loses its disk, goes back or goes away. A takeover empties the node before it too.</summary>
    public const int Subject = 2;

    private static readonly string[] Keyspaces = ["k", "single"];

    private Script _script = null!;

    public SimulatedClusterOptions Options { get; init; } = new();

    /// <summary>Sees each request between nodes, and returns false to make it fail.</summary>
    public Func<Verb, byte[], bool> Passes { get; set; } = static (_, _) => true;

    /// <summary>Whether the event undoes what happened after its copy was made.</summary>
    public bool GoesBack => happening is ClusterEvent.Restore or ClusterEvent.Rollback;

    private SimulatedCluster Cluster => _script.Cluster;

    public void Run(Action<Script> steps)
    {
        var bucket = new SimulatedBucket();
        var sync = happening == ClusterEvent.LostTail ? SyncMode.Periodic : SyncMode.Group;
        var options = Options with
        {
            Nodes = happening is ClusterEvent.Leave or ClusterEvent.Removal ? 4 : 3,
            Backups = happening == ClusterEvent.Restore ? new SimulatedBackups(bucket) : null,
            Configure = node => Options.Configure(Hurried.Members(node)) with { Writer = node.Writer with { Sync = sync } },
            Tampering = _ => new FrameTampering((verb, header, body) =>
                (header, header.Kind != PeerFrameKind.Request || Passes(verb, body) ? body : [])),
        };
        Script.Run(options, script =>
        {
            _script = script;
            bucket.Objects.Clear();
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                $"CREATE KEYSPACE single WITH replication = {new Replication(1)}");
            steps(script);
        });
    }

    /// <summary>Makes the event happen at once, and waits until the cluster is at rest.</summary>
    /// <param name="afterCopy">Runs between the copy and the return to it, in the three events that have a copy.</param>
    public void Happen(Action? afterCopy = null)
    {
        var (subject, members) = (Cluster.Nodes[Subject], Cluster.Nodes.Count);
        afterCopy ??= static () => { };
        List<string> dropped = [.. Keyspaces.Where(name => isWhileDropped && !Cluster.Newest.Keyspaces[name].Tables.IsEmpty)];
        dropped.ForEach(name => _script.Must($"DROP KEYSPACE {name}"));
        switch (happening)
        {
            case ClusterEvent.LostStore:
                subject.LoseStore();
                subject.Start();
                break;
            case ClusterEvent.LostTail:
                subject.Crash(silent: true);
                subject.Start();
                break;
            case ClusterEvent.AcceptedOldDisk:
                AcceptOldDisk(subject, afterCopy);
                break;
            case ClusterEvent.Join:
                Cluster.Join();
                members++;
                break;
            case ClusterEvent.Leave:
                Assert.True(Cluster.Leave(subject));
                members--;
                break;
            case ClusterEvent.Removal:
                subject.Crash(silent: false);
                Cluster.GiveUp(subject, isReplaced: false, noticedAfter: TimeSpan.FromSeconds(5), comesBackAfter: TimeSpan.FromDays(1));
                members--;
                break;
            case ClusterEvent.Restore:
                _script.MustBackUp("one");
                afterCopy();
                _script.MustRestore("one");
                break;
            case ClusterEvent.Rollback:
                RollBack(afterCopy);
                break;
            case ClusterEvent.Takeover:
                TakeOver(Cluster.Nodes[Subject - 1], subject);
                break;
            default:
                Assert.Fail($"{happening} has no script");
                break;
        }

        // The keyspace with one copy may have lost ranges. What other nodes keep for them must arrive once that is accepted.
        _script.Await(() => IsAtRest() || _script.Lost(LossKind.AllCopies).Count > 0);
        if (!IsAtRest())
        {
            _script.Wait(5);
            Cluster.AcceptLosses(LossKind.AllCopies);
            _script.Await(IsAtRest);
        }

        dropped.ForEach(Undrop);

        bool IsAtRest() => Cluster.Nodes.Count == members && Cluster.Nodes.All(node => node.IsWhole
            && node.Node is { RecoversVotes: false, Metadata: { Ring.IsMoving: false } known } && known.Nodes.Count == members);
    }

    /// <summary>Brings back the dropped keyspace that had this name.</summary>
    public void Undrop(string keyspace)
    {
        var node = Cluster.Nodes[Survivor];
        var dropped = Cluster.Newest.Stored.Keys.Single(name => name.StartsWith($"{keyspace}@", StringComparison.Ordinal));
        var change = new UndropKeyspace(dropped, keyspace);
        Cluster.Simulation.Run(node.Machine.Process!, () => node.Node!.MetadataChanger!.ChangeAsync(change, default), Script.Limit);
        Assert.True(Cluster.AwaitPaxos(Script.Limit));
    }

    private void AcceptOldDisk(SimulatedNode node, Action afterCopy)
    {
        var copy = node.CopyDisk();
        afterCopy();

        // A table with one copy keeps the old store from being set aside.
        _script.Must("CREATE TABLE single.held (p bigint PRIMARY KEY)");
        AcceptedDiskTests.HoldAsOld(_script, node, copy);
        AcceptedDiskTests.Accept(_script, node);
    }

    private void RollBack(Action afterCopy)
    {
        var snapshots = Cluster.Nodes.Select(static node => (Node: node, Copy: node.CopyDisk())).ToList();
        afterCopy();
        foreach (var (node, copy) in snapshots)
        {
            node.Crash(silent: false);
            node.RestoreDisk(copy);
            node.SnapshotMark = "before";
        }

        snapshots.ForEach(static snapshot => snapshot.Node.Start());
    }

    private void TakeOver(params SimulatedNode[] emptied)
    {
        Array.ForEach(emptied, static node => node.LoseStore());
        Array.ForEach(emptied, static node => node.Start());
        _script.Await(() => emptied.All(static node => node.IsServing));
        _script.AwaitLinks();
        _script.TakeOver(via: Survivor);
    }
}
