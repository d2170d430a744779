using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Swarm.Past;

namespace Coterie.Simulator.Swarm;

/// <summary>The layout, faults, features and limits that a seed chooses. It is a function of the seed alone.</summary>
public sealed class SwarmPlan
{
    /// <summary>The features that are drawn three times as often, because their writes depend on few nodes or on several steps.</summary>
    private static readonly Feature[] Frequent =
        [Feature.WritesAtAny, Feature.ServerTimestamps, Feature.LocalSerial, Feature.LoggedBatches, Feature.Counters, Feature.Projection];

    /// <summary>Features that use the same table, so that a plan has at most one of each set.</summary>
    private static readonly Feature[][] Alternatives =
    [
        [Feature.Rows, Feature.SweptRows, Feature.IndexedRows],
        [Feature.ExpiringRows, Feature.MaxTtl],
        [Feature.LeaderItems, Feature.PaxosItems, Feature.RegionalItems, Feature.EventualItems, Feature.ExpiringItems, Feature.Backups],
    ];

    /// <summary>The traits that rule out a past. Its rules assume the newest level, synced disks and one node per machine.</summary>
    private static readonly Enum[] WithoutPast = [FaultKind.Upgrade, Layout.PeriodicSync, Layout.SharedMachines];

    private readonly List<Enum> _traits = [];
    private readonly SeededRandom _random;

    /// <param name="hasPast">Whether to choose all events of the past if the seed chooses none.</param>
    /// <param name="without">Traits that are left out although the seed chooses them.</param>
    public SwarmPlan(ulong seed, bool hasPast = false, IEnumerable<Enum>? without = null)
    {
        (Seed, _random) = (seed, new SeededRandom(seed, "swarm plan"));
        ChooseLayout();
        Machines = Has(Layout.SharedMachines) ? 3 : ChooseNodes();
        ChooseFeatures();
        ChooseFaults();
        AddByChance(Layout.FarApart, Datacenters > 1 ? 0.5 : 0);
        ChoosePast(hasPast);
        ChooseLimits();
        AddByChance(Layout.Compacted, 0.3);
        AddByChance(Layout.ProvisionalCopies, Copies < 3 ? 0.35 : 0);
        _traits.RemoveAll((without ?? []).Contains);
    }

    public ulong Seed { get; }

    /// <summary>All features, faults, layouts, limits and events of the past. No two have the same name.</summary>
    public static IReadOnlyList<Enum> Traits { get; } =
    [
        .. Enum.GetValues<Feature>(), .. Enum.GetValues<FaultKind>(), .. Enum.GetValues<Layout>(), .. Enum.GetValues<Limit>(),
        .. Enum.GetValues<PastEvent>(),
    ];

    public IEnumerable<Layout> Layouts => _traits.OfType<Layout>();

    public IEnumerable<Feature> Features => _traits.OfType<Feature>().Order();

    public IEnumerable<FaultKind> Faults => _traits.OfType<FaultKind>();

    /// <summary>The limits that are shrunk, each with its size.</summary>
    public IEnumerable<(Limit Limit, int Size)> Limits =>
        _traits.OfType<Limit>().Select(limit => (limit, SmallLimits.SizeOf(limit, Seed, Features, Has(Layout.FarApart))));

    /// <summary>The events, such as rollbacks, that may occur before the workloads start. Most plans have none.</summary>
    public IReadOnlyList<PastEvent> Past => [.. _traits.OfType<PastEvent>()];

    /// <summary>The chosen traits without which the plan still makes sense, which are all but the layout.</summary>
    public IReadOnlyList<Enum> Optional =>
        [.. Past.Cast<Enum>(), .. Features.Cast<Enum>(), .. _traits.OfType<Limit>().Cast<Enum>(), .. Faults.Cast<Enum>()];

    public int Datacenters => Has(Layout.OneDatacenter) ? 1 : Has(Layout.TwoDatacenters) ? 2 : 3;

    public int DatacentersWithCopies => Datacenters - (Has(Layout.DatacenterWithoutCopies) ? 1 : 0);

    /// <summary>The number of machines at the start. They have one node each, or two with <see cref="Layout.SharedMachines"/>.</summary>
    public int Machines { get; }

    public int Nodes => Has(Layout.SharedMachines) ? 2 * Machines : Machines;

    /// <summary>Whether the run lasts long enough, and repairs often enough, for tombstones to be swept.</summary>
    public bool Sweeps => HasAny(Feature.SweptRows, Feature.ExpiringRows, Feature.MaxTtl);

    /// <summary>Whether nodes or disks can be lost, or a disk's last writes.</summary>
    public bool LosesDisks => HasAny(FaultKind.LoseStore, FaultKind.BadBlock, FaultKind.OldDisk, FaultKind.Remove, Layout.PeriodicSync);

    /// <summary>Whether some clients need the copies in their own data centre.</summary>
    public bool HasLocalLevels => HasAny(Feature.LocalQuorum, Feature.EachQuorum, Feature.LocalSerial, Feature.RegionalItems);

    /// <summary>The replication factor in each data centre that has replicas.</summary>
    public int Copies => Has(Layout.OneCopy) ? 1 : Has(Layout.TwoCopies) ? 2 : 3;

    public bool Has(Enum trait) => _traits.Contains(trait);

    public bool HasAll(IEnumerable<Enum> traits) => traits.All(Has);

    public bool HasAny(params Enum[] traits) => traits.Any(Has);

    public override string ToString() =>
        $"layout: {Nodes} nodes, {string.Join(", ", Layouts)}\n"
        + $"features: {string.Join(", ", Features)}\nfaults: {string.Join(", ", Faults)}"
        + (Limits.Any() ? $"\nlimits: {string.Join(", ", Limits.Select(static one => $"{one.Limit} {one.Size}"))}" : "")
        + (Past.Count > 0 ? $"\npast: {string.Join(", ", Past)}" : "");

    private void ChooseLayout()
    {
        AddOneOf(Layout.OneDatacenter, Layout.OneDatacenter, Layout.TwoDatacenters, Layout.TwoDatacenters, Layout.ThreeDatacenters);
        AddByChance(Layout.DatacenterWithoutCopies, Datacenters > 1 ? 0.35 : 0);

        // With more data centres, three copies in each are less likely, because large clusters take long to simulate.
        AddOneOf([Layout.OneCopy, Layout.OneCopy, Layout.TwoCopies, .. Enumerable.Repeat(Layout.ThreeCopies, 4 / Datacenters)]);
        AddOneOf(Layout.OneRack, Layout.SeveralRacks);
        AddOneOf(Layout.ClientsInOneDatacenter, Layout.ClientsEverywhere, Layout.ClientsEverywhere);
        AddOneOf(Layout.ClocksApart, Layout.ClocksAgree);
        AddOneOf(Layout.WithoutHints, Layout.WithHints, Layout.WithHints, Layout.WithHints);
        AddByChance(Layout.SharedMachines, Datacenters == 1 ? 0.25 : 0);
        AddByChance(Layout.PeriodicSync, 0.15);
        AddByChance(Layout.NarrowLinks, 0.15);
    }

    /// <summary>
    /// Chooses the number of nodes. There are enough for the copies if nodes are assigned to data centres in turn, and often
    /// more, so that some can leave.
    /// </summary>
    private int ChooseNodes()
    {
        var least = Math.Max(2 * Datacenters, ((Copies - 1) * Datacenters) + DatacentersWithCopies);
        return Datacenters == 1 ? _random.Next(Copies == 3 ? 3 : 4, 6) : least + (Datacenters == 2 ? _random.Next(2) : 0);
    }

    private void ChooseFeatures()
    {
        Feature[] urn = [.. Enum.GetValues<Feature>(), .. Frequent, .. Frequent];
        for (var count = _random.Next(2, 6); Features.Count() < count;)
        {
            var feature = urn[_random.Next(urn.Length)];
            var rivals = Array.Find(Alternatives, set => set.Contains(feature)) ?? [feature];
            if (!Features.Intersect(rivals).Any() && Exclusions.Allow(feature, _traits))
            {
                _traits.Add(feature);
            }
        }
    }

    /// <summary>
    /// Chooses the kinds of fault. Some seeds get few kinds, each of which then occurs often. Others get many, which then overlap.
    /// </summary>
    private void ChooseFaults()
    {
        var share = 0.15 + (0.45 * _random.NextDouble());
        foreach (var fault in Enum.GetValues<FaultKind>())
        {
            var chance = fault switch
            {
                FaultKind.Leave => 0.6,
                FaultKind.InterruptedLeave => 0.5,

                // These get a higher chance, because many features exclude them, and LossRule often forbids them during a run.
                FaultKind.OldDisk => 0.8,
                FaultKind.LoseStore or FaultKind.BadBlock or FaultKind.Remove or FaultKind.Unmount => 0.5,
                FaultKind.Upgrade or FaultKind.TakeOver => 0.2,
                _ => share,
            };
            AddByChance(fault, chance);
        }
    }

    private void ChoosePast(bool isWanted)
    {
        if (isWanted)
        {
            _traits.RemoveAll(WithoutPast.Contains);
        }

        var share = HasAny(WithoutPast) ? 0 : _random.Chance(0.4) ? 0.7 : 0;
        Array.ForEach(Enum.GetValues<PastEvent>(), past => AddByChance(past, share));
        if (isWanted && Past.Count == 0)
        {
            _traits.AddRange(Enum.GetValues<PastEvent>().Cast<Enum>());
        }
    }

    /// <summary>Half of the seeds keep the limits of production.</summary>
    private void ChooseLimits()
    {
        var share = _random.Chance(0.5) ? 0.1 + (0.5 * _random.NextDouble()) : 0;
        Array.ForEach(Enum.GetValues<Limit>(), limit => AddByChance(limit, share));
        if (Has(Layout.FarApart))
        {
            // Each page takes a round trip, so a read of a few hundred rows would time out.
            _traits.Remove(Limit.ReadPage);
        }
    }

    private void AddByChance(Enum trait, double chance)
    {
        if (_random.Chance(chance) && Exclusions.Allow(trait, _traits))
        {
            _traits.Add(trait);
        }
    }

    private void AddOneOf(params Layout[] urn) => _traits.Add(urn[_random.Next(urn.Length)]);
}
