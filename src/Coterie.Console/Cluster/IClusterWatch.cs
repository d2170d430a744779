namespace Coterie.WebConsole.Cluster;

/// <summary>Polls the nodes about once a second for all callers together, and not at all while there are none.</summary>
internal interface IClusterWatch
{
    /// <summary>Waits for a snapshot newer than the last one that the caller saw. Waiting keeps the polling active.</summary>
    /// <param name="seen">The number of the last snapshot seen; 0 for none.</param>
    Task<ClusterSnapshot> NextAsync(long seen, CancellationToken cancellationToken);
}
