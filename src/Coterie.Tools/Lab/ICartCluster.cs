using Coterie.Model.Consistency;

namespace Coterie.Tools.Lab;

/// <summary>The cluster on which <see cref="CartExperiment"/> runs: processes in the lab, or simulated nodes for the player.</summary>
public interface ICartCluster
{
    /// <summary>Runs an idempotent statement on the device's node until it succeeds, and returns its rows in wire format.</summary>
    Task<IReadOnlyList<byte[][]>> AskAsync(CartDevice device, string statement, ConsistencyLevel level);

    /// <summary>Cuts the phone's node off from the other nodes.</summary>
    Task SplitAsync();

    Task HealAsync();

    /// <summary>Lets a moment pass, as between two actions of a customer.</summary>
    Task PauseAsync();
}

/// <summary>One of the customer's devices. Each sends its requests to a node of its own.</summary>
public enum CartDevice
{
    Laptop,
    Phone,
}
