using Coterie.Clients.Cql;

namespace Coterie.Tools.Lab;

/// <summary>The cluster on which <see cref="RegionExperiment"/> runs.</summary>
public interface IRegionCluster
{
    /// <summary>The nodes of each data centre, by its name.</summary>
    ILookup<string, CqlServer> Regions { get; }

    /// <summary>Sets the link between all data centres. It cannot be cancelled, so that the caller knows what to undo.</summary>
    Task SetLinkAsync(TimeSpan roundTrip, bool isCut);

    /// <summary>The bytes that all nodes have sent to other data centres so far.</summary>
    Task<long> BytesOnLinkAsync(CancellationToken cancellationToken);

    /// <summary>Has all replicas of the keyspace compared now, which nodes otherwise do once in each interval of repair.</summary>
    Task CompareAsync(string keyspace, CancellationToken cancellationToken);

    /// <summary>Each region's bound on the staleness of the keyspace's only table.</summary>
    Task<IReadOnlyList<RegionAge>> BoundsAsync(string keyspace, CancellationToken cancellationToken);
}
