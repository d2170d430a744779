namespace Coterie.Simulator.Workloads;

/// <summary>Options for the schema workload.</summary>
public sealed record SchemaWorkloadOptions
{
    public Replication Replication { get; init; } = Replication.Three;

    public int Clients { get; init; } = 4;

    /// <summary>The fraction of changes that race with other clients for a table name.</summary>
    public double RaceShare { get; init; } = 0.3;

    public int RaceNames { get; init; } = 40;

    /// <summary>The most tables that are created. Each one makes repairs and moves take longer to simulate.</summary>
    public int TablesMax { get; init; } = int.MaxValue;

    public double DropShare { get; init; } = 0.25;

    /// <summary>The fraction of changes that add a column or drop an added one.</summary>
    public double AlterShare { get; init; } = 0.2;

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>The number of tables that are written through each node at the end of the run.</summary>
    public int TablesWrittenAtEnd { get; init; } = 5;
}
