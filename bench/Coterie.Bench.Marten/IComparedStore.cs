namespace Coterie.Bench;

/// <summary>An event store with its own three servers.</summary>
internal interface IComparedStore : IAsyncDisposable
{
    /// <summary>The CPU time that the servers have used. The client's is not counted.</summary>
    double CpuSeconds();

    Task AppendAsync(string stream, long expectedVersion, Deposited deposit);

    /// <summary>Reads a whole stream, and returns the number of its events.</summary>
    Task<int> LoadAsync(string stream);

    /// <summary>Runs a subscription with stored progress until it is stopped. A later call continues it.</summary>
    Task SubscribeAsync(Action<Deposited> handle, CancellationToken stop);
}

/// <param name="Began">The <see cref="System.Diagnostics.Stopwatch"/> timestamp at which the append began.</param>
public sealed record Deposited(decimal Amount, string Reference, long Began);
