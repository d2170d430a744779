using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Replica.Stores;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Storage.Rocks;

namespace Coterie.Simulator.Swarm.Past;

/// <summary>
/// Gives the cluster a past of rollbacks, earlier copies of disks and new addresses, amid faults that are not healed first. Now and then it
/// heals them, acts as the operator, and checks the tables. <see cref="StoreRules"/> watches throughout.
/// </summary>
/// <param name="faults">Injects faults that lose no data, and logs the events.</param>
internal sealed class PastRun(SimulatedCluster cluster, FaultPlan faults, IReadOnlyList<PastEvent> events)
{
    private const int Steps = 24;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan WatchedEvery = TimeSpan.FromMilliseconds(100);

    private readonly SeededRandom _random = cluster.Simulation.RandomStream("past");
    private readonly PastTables _tables = new(cluster, cluster.Simulation.RandomStream("past tables"));
    private readonly StoreRules _rules = new(cluster);
    private readonly List<NodeId> _ids = [.. cluster.Nodes.Select(static node => node.Node!.Id)];
    private readonly List<Snapshot> _snapshots = [];
    private readonly List<Copy> _copies = [];

    // The disks that abandoned copies have replaced. The operator can put them back.
    private readonly SortedDictionary<int, DiskCopy> _replaced = [];

    // For each rollback so far, the time of the record that its snapshot had.
    private readonly List<long> _bases = [];

    // All nodes durably remember a start of each other node that began after this time.
    private TimeSpan _startsKnownAfter;
    private int _moves;
    private bool _isOver;

    private int Era => _bases.Count;

    /// <summary>Whether every healthy node is whole, and has recorded the last rollback.</summary>
    private bool IsSettled => _rules.Healthy.TrueForAll(node => HasRecorded(node) && (node.Node is null || node.IsWhole));

    private Rollback Record => _rules.Healthy[0].LastMetadata.Rollback;

    /// <exception cref="SimulationViolationException">A rule is broken.</exception>
    public void Run()
    {
        _tables.CreateKeyspace();
        Watch();
        Fill();
        Fill();
        TakeSnapshot();
        Action[] usual = [Fill, CopyDisk, CopyDisk, TakeSnapshot, Settle];
        for (var step = 0; step < Steps; step++)
        {
            faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
            if (_random.Chance(0.5))
            {
                Draw(usual)();
            }
            else
            {
                Do(Draw(events));
            }
        }

        Settle();
        _isOver = true;
        _tables.Remove();
        cluster.ForgetNewest();
    }

    private void Watch()
    {
        if (_isOver)
        {
            return;
        }

        CheckStores();
        cluster.Simulation.Network.After(WatchedEvery, Watch);
    }

    private void CheckStores()
    {
        if (_rules.Observe() is { } wrong)
        {
            cluster.Simulation.Fail(wrong);
        }
    }

    private void Do(PastEvent chosen)
    {
        switch (chosen)
        {
            case PastEvent.Rollback or PastEvent.VolumeRollback when _snapshots.Count > 0:
                RollBack(Draw(_snapshots), isOfVolumes: chosen == PastEvent.VolumeRollback);
                break;
            case PastEvent.EarlierCopy when _copies.Count > 0:
                PutBack(Draw(_copies), mark: null);
                break;
            case PastEvent.LoneSnapshot when _snapshots.Count > 0 && Draw(_snapshots) is var snapshot:
                PutBack(Draw(snapshot.Disks), snapshot.Name);
                break;
            case PastEvent.Truncate or PastEvent.Drop when Coordinator() is { } via && _tables.Empty(via, drops: chosen == PastEvent.Drop):
                faults.Note(chosen == PastEvent.Drop ? "dropped a table" : "truncated a table");
                break;
            case PastEvent.NewAddress:
                Move(Draw(cluster.Nodes));
                break;
            case PastEvent.AcceptedDisk when _rules.Suspects.Find(static node => node.Node?.StoreHold is not null) is { } held:
                Accept(held);
                break;
        }
    }

    /// <summary>The standing of a store with this record that has missed a rollback, given the time of the snapshot's own record.</summary>
    private static Standing StandingAfter(Rollback record, long basis) =>
        record.Time == 0 || record.Time == basis ? Standing.Abandoned : Standing.AbandonedBranch;

    private T Draw<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private bool HasRecorded(SimulatedNode node) =>
        node.LastMetadata.IsBootstrapped && (Era == 0 || node.LastMetadata.Rollback.Previous == _bases[^1])
        && (Era == 0 || node.LastMetadata.Rollback.Time > _bases[^1]) && node.SnapshotMark is null;

    /// <summary>A healthy node for a client to use. There is none while an unnoticed old disk could let a quorum decide twice.</summary>
    private SimulatedNode? Coordinator() =>
        _rules.Healthy.FindAll(static node => node.IsServing) is [_, ..] serving
        && !_rules.Suspects.Exists(node => _rules.StandingOf(node) == Standing.OldUnnoticed)
            ? Draw(serving)
            : null;

    private void Fill()
    {
        if (Coordinator() is { } via)
        {
            _tables.Fill(via);
        }
    }

    private Copy CopyOf(SimulatedNode node) =>
        new(node, node.CopyDisk(), node.Peer, Era, node.LastMetadata.Rollback, cluster.Simulation.Now);

    private void CopyDisk()
    {
        if (_rules.Healthy.FindAll(node => node.IsServing && HasRecorded(node)) is [_, ..] serving)
        {
            _copies.Add(CopyOf(Draw(serving)));
        }
    }

    /// <summary>Takes a snapshot if the command would: all nodes answer, and have the same epoch.</summary>
    private void TakeSnapshot()
    {
        var nodes = cluster.Nodes;
        if (_rules.Suspects.Count == 0 && nodes.All(node => node.IsWhole && HasRecorded(node))
            && nodes.DistinctBy(static node => node.LastMetadata.Epoch).Count() == 1)
        {
            _snapshots.Add(new Snapshot($"s{_snapshots.Count}", [.. nodes.Select(CopyOf)], _tables.Fates));
            _copies.Add(Draw(_snapshots[^1].Disks));
        }
    }

    private void RollBack(Snapshot snapshot, bool isOfVolumes)
    {
        // A store that was set aside a moment ago must be judged by the standing that it had then.
        CheckStores();
        var basis = snapshot.Disks[0].Record.Time;
        var odd = isOfVolumes || _random.Chance(0.4) ? null : Draw(snapshot.Disks);
        var isDead = odd is not null && _rules.StandingOf(odd.Node) is null && odd.Node.IsWhole && HasRecorded(odd.Node)
            && _random.Chance(0.7);
        var (deadRecord, isReused) = (odd?.Node.LastMetadata.Rollback, _bases.Contains(basis));
        foreach (var copy in snapshot.Disks)
        {
            copy.Node.Kill();
            _rules.Set(copy.Node, null);
            if (isOfVolumes)
            {
                copy.Node.RestoreDisk(copy.Disk);
            }
            else if (copy == odd && isDead)
            {
                _rules.Set(copy.Node, StandingAfter(deadRecord.GetValueOrDefault(), basis));
            }
            else if (copy == odd && copy.Address.Equals(copy.Node.Peer) && copy.Node.LastMetadata.MemberAt(copy.Address) is not null)
            {
                copy.Node.LoseStore();
            }
            else
            {
                copy.Node.RestoreSnapshot(copy.Disk, snapshot.Name);
            }
        }

        faults.Note($"rolled back to {snapshot.Name}{(isOfVolumes ? " of the volumes" : "")}, except {odd?.Node.Machine.Name ?? "none"}");
        (_tables.Fates, _startsKnownAfter) = (snapshot.Fates, TimeSpan.Zero);
        _replaced.Clear();
        _bases.Add(basis);
        if (isOfVolumes)
        {
            Declare();
        }

        // A store from an earlier rollback to this snapshot looks like a node that has recorded this one, so it stays down until then.
        if (isReused || _rules.Suspects.Exists(node => _rules.StandingOf(node) == Standing.AbandonedBranch))
        {
            cluster.Simulation.Network.HealAll();
            _rules.Healthy.ForEach(faults.Heal);
            Await(() => _rules.Healthy.TrueForAll(node => node.IsServing && HasRecorded(node)), "the rollback is not recorded");
            DiscardBranchesOutOfOrder();
        }
    }

    private void Declare()
    {
        cluster.Probes.Hit("excused: undeclared rollback");
        _rules.IsExcused = true;
        faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(4)));
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
            node.SnapshotMark = SnapshotMark.Declared;
        }

        _rules.Observe();
        _rules.IsExcused = false;
        faults.Note("declared the rollback");
    }

    /// <summary>Rollbacks that undo each other are ordered by their times, so nothing is promised if the clocks reversed them.</summary>
    private void DiscardBranchesOutOfOrder()
    {
        foreach (var node in _rules.Suspects.Where(node => node.LastMetadata.Rollback.Time >= Record.Time))
        {
            cluster.Probes.Hit("excused: rollbacks out of order");
            GiveUp(node);
        }
    }

    private void PutBack(Copy copy, string? mark)
    {
        // A snapshot from the start of this era looks like a node that joins the rollback late, so only memories show that it is old.
        var node = copy.Node;
        var isOfThisEra = copy.Era == Era || mark is not null;
        var mayFollow = _rules.Suspects.TrueForAll(other => _replaced.ContainsKey(other.Number));
        if (!IsSettled || _rules.StandingOf(node) is not null || _rules.Healthy.Count < 2
            || (_rules.Suspects.Count > 0 && (isOfThisEra || !mayFollow)))
        {
            return;
        }

        if (copy.Era != Era && copy.Record.Time >= Record.Time)
        {
            cluster.Probes.Hit("excused: rollbacks out of order");
            return;
        }

        var standing = isOfThisEra ? (copy.Taken < _startsKnownAfter ? Standing.Old : Standing.OldUnnoticed)
            : StandingAfter(copy.Record, Record.Previous);
        node.Kill();
        if (!isOfThisEra)
        {
            _replaced[node.Number] = node.CopyDisk();
        }

        node.RestoreDisk(copy.Disk);
        node.SnapshotMark = mark;
        _rules.Set(node, standing);
        _startsKnownAfter = TimeSpan.Zero;
        faults.Note($"returned {node.Machine.Name} to {mark ?? "a copy"} from {copy.Taken}, which is {standing}");
        cluster.Probes.Hit($"store: {standing}");
        if (events.Contains(PastEvent.NewAddress) && _random.Chance(0.3))
        {
            Move(node);
        }
    }

    /// <summary>Never moves the first node, at which nodes join later, or a node whose empty store depends on its address.</summary>
    private void Move(SimulatedNode node)
    {
        if (node.Number == 1 || !IsSettled)
        {
            return;
        }

        node.Kill();
        MoveTo(node, new IPAddress([10, 200, (byte)++_moves, (byte)node.Number]));
        faults.Note($"moved {node.Machine.Name} to {node.Machine.Address}");
    }

    private void MoveTo(SimulatedNode node, IPAddress address)
    {
        node.Machine.Address = address;
        foreach (var other in cluster.Nodes)
        {
            other.MoveTo(other.Machine.Address, cluster.Nodes.Select(static one => one.Machine.Address));
        }
    }

    /// <summary>The setting must do nothing for an abandoned store. An old one counts as healthy once it is accepted.</summary>
    private void Accept(SimulatedNode node)
    {
        var isOld = _rules.StandingOf(node) is Standing.Old or Standing.OldUnnoticed;
        if (isOld && node.Node!.StoreHold is { Kind: not StoreHoldKind.OldAndReplaceable } hold && !hold.Reason.Contains("is not refilled"))
        {
            return;
        }

        node.Kill();
        node.HealMachine();
        node.AcceptsOldDisk = true;
        node.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        node.AcceptsOldDisk = false;
        faults.Note($"accepted the disk of {node.Machine.Name}");
        if (isOld)
        {
            cluster.Probes.Hit("excused: accepted disk");
            _rules.Set(node, null);
        }
    }

    /// <summary>Heals all faults, deals with the stores that wait for an operator, and checks the tables.</summary>
    private void Settle()
    {
        faults.HealAll();
        _rules.AwaitVerdicts();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(_rules.Suspects.Count > 0 ? 5 : 0));

        // With several stores given up at once, acknowledged rows and the voters' majority would be lost.
        foreach (var node in _rules.Suspects.Skip(1))
        {
            node.Kill();
            node.RestoreDisk(_replaced[node.Number]);
            _rules.Set(node, null);
            node.Start();
        }

        _rules.Suspects.ForEach(GiveUp);
        _replaced.Clear();
        AwaitWhole();
        _tables.Check();
        if (_random.Chance(0.7))
        {
            var before = cluster.Simulation.Now;
            cluster.Nodes.ToList().ForEach(static node => node.Kill());
            faults.HealAll();
            AwaitWhole();
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
            _startsKnownAfter = before;
        }

        TakeSnapshot();
    }

    private void GiveUp(SimulatedNode node)
    {
        if (_rules.StandingOf(node) == Standing.OldUnnoticed && node.Node?.StoreHold is null)
        {
            cluster.Probes.Hit("excused: old disk not detected");
        }

        // The id of a store that is not held is not noted, so its empty successor needs the address that the cluster knows.
        if (node.Node?.StoreHold is null)
        {
            node.Kill();
            MoveTo(node, _rules.Healthy[0].LastMetadata.Nodes[_ids[node.Number - 1]].PeerAddress.Address);
        }

        faults.Note($"emptied the store of {node.Machine.Name}");
        _rules.Observe();
        _rules.Set(node, null);
        node.MoveStoreAway();
    }

    private void AwaitWhole() => Await(() => cluster.Nodes.All(node => node.IsWhole && HasRecorded(node)), "not all nodes are whole");

    private void Await(Func<bool> condition, string otherwise)
    {
        if (!cluster.Simulation.RunUntil(condition, Limit))
        {
            var states = cluster.Nodes.Select(static node => $"{node.Machine.Name} is {node.Node?.Status.Description ?? "down"}");
            throw new SimulationViolationException($"{otherwise} after {Limit}: {string.Join(", ", states)}");
        }
    }

    /// <param name="Address">The node's peer address at the time.</param>
    /// <param name="Era">The number of rollbacks before it was taken.</param>
    /// <param name="Record">The last rollback that it has recorded.</param>
    private sealed record Copy(SimulatedNode Node, DiskCopy Disk, IPEndPoint Address, int Era, Rollback Record, TimeSpan Taken);

    private sealed record Snapshot(string Name, IReadOnlyList<Copy> Disks, ImmutableSortedDictionary<int, TableFate> Fates);
}
