namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>One part of <see cref="MixedWorkload"/>, with its own tables, requests and checks.</summary>
internal interface IActivity
{
    string Name { get; }

    /// <summary>The mean time between two calls of <see cref="ActAsync"/>. The calls may overlap.</summary>
    TimeSpan Interval { get; }

    Task PrepareAsync();

    Task ActAsync();

    /// <summary>Reads everything back from a healed cluster. Returns a line for each kind of wrong answer in the run.</summary>
    Task<IEnumerable<string>> CheckAsync();
}
