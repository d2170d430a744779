namespace Coterie.Simulator.Swarm;

/// <summary>The properties of a cluster that a seed chooses.</summary>
public enum Layout : byte
{
    OneDatacenter,
    TwoDatacenters,
    ThreeDatacenters,

    /// <summary>The last of several data centres has no replicas of the CQL keyspaces.</summary>
    DatacenterWithoutCopies,

    /// <summary>The replication factor at the start, in each data centre that has replicas.</summary>
    OneCopy,
    TwoCopies,
    ThreeCopies,
    OneRack,
    SeveralRacks,

    /// <summary>Clients use only the last data centre. For local levels, that is the last one with replicas.</summary>
    ClientsInOneDatacenter,
    ClientsEverywhere,

    /// <summary>Each node follows its own clock, and not the majority's. The clocks are up to two minutes apart at the start.</summary>
    ClocksApart,
    ClocksAgree,
    WithHints,
    WithoutHints,

    /// <summary>The data centres are a round trip of 70 ms apart.</summary>
    FarApart,

    /// <summary>Three machines have two nodes each.</summary>
    SharedMachines,

    /// <summary>Nodes acknowledge writes before they sync them.</summary>
    PeriodicSync,

    /// <summary>Each link between two nodes carries 200 kB per second.</summary>
    NarrowLinks,

    /// <summary>An operator compacts a node every few seconds.</summary>
    Compacted,

    /// <summary>The one or two copies are provisional, so they rise to three in each data centre that has or gets three machines.</summary>
    ProvisionalCopies,
}
