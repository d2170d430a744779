using System.Net;
using Coterie.Model.Metadata;

namespace Coterie.Simulator.Kernel;

/// <summary>A name server whose answers can be out of date.</summary>
public sealed class SimulatedDns(Simulation simulation)
{
    private readonly List<(MemberName Name, IPAddress Address, TimeSpan Since)> _records = [];

    /// <summary>The age of the records that lookups see. Odd-numbered machines have a cache that is half as old.</summary>
    public TimeSpan Lag { get; set; }

    /// <summary>How long a lookup takes.</summary>
    public TimeSpan Delay { get; set; } = TimeSpan.FromMilliseconds(5);

    public void Publish(MemberName name, IPAddress address) => _records.Add((name, address, simulation.Now));

    public async Task<IPEndPoint?> LookUpAsync(MemberName name, int machine, TimeProvider time)
    {
        await Task.Delay(Delay, time);
        var asOf = simulation.Now - (machine % 2 == 0 ? Lag : Lag / 2);
        var address = _records.FindLast(record => record.Name.Equals(name) && record.Since <= asOf).Address;
        return address is null ? null : new IPEndPoint(address, name.Port);
    }
}
