using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.Clients.Events;

/// <summary>How a state follows from a stream's events. One instance serves all streams of its kind.</summary>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <typeparam name="TEvent">The base type of the events.</typeparam>
/// <param name="Create">Returns a new state for a stream without events.</param>
/// <param name="Apply">Returns the state after an event.</param>
public sealed record Aggregate<TState, TEvent>(Func<TState> Create, Func<TState, TEvent, TState> Apply)
{
    /// <summary>Stores the state now and then, so that a load reads only the later events. The default is not to.</summary>
    public SnapshotPolicy<TState>? Snapshots { get; init; }
}

/// <summary>How an aggregate's state is stored in its stream.</summary>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <param name="Name">Tells this state apart from others of the same stream.</param>
/// <param name="Shape">The version of the state's shape and meaning. Snapshots of any other are ignored.</param>
/// <param name="Json">Converts the whole state.</param>
public sealed record SnapshotPolicy<TState>(string Name, int Shape, JsonTypeInfo<TState> Json)
{
    /// <summary>A load that has read this many events stores a snapshot. The default is 100.</summary>
    public int Every
    {
        get;
        init => field = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(Every), value, "It must be at least 1");
    } = 100;

    /// <summary>
    /// The key of the snapshot's row. Each shape has its own, so that two versions of a service can run side by side. The prefix leaves out
    /// the snapshots of clients before 0.14.0, which may lack a part of the state.
    /// </summary>
    internal Guid Key => new(SHA256.HashData(Encoding.UTF8.GetBytes($"whole {(uint)Shape} {Name}")).AsSpan(0, 16), bigEndian: true);
}
