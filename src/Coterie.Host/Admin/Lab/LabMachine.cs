using System.Net;
using System.Text.Json;
using Coterie.Host.Configuration;
using Coterie.Host.Network;
using Coterie.Storage;

namespace Coterie.Host.Admin;

/// <summary>
/// Chooses a node's disk and clock, and serves the routes that make them faulty. Outside of a lab the node gets the real ones, unwrapped,
/// so there is no fault to switch on and no cost.
/// </summary>
internal sealed class LabMachine
{
    private const int DelaySecondsMax = 10;
    private const int StepSecondsMax = 3_650 * 86_400;

    public LabMachine(HostOptions options, IStorageEngine engine, TimeProvider time)
    {
        // Allow faults only if all addresses are loopback addresses. A node that serves other machines is a real deployment, even if its
        // configuration was copied from a development cluster. The exception is "dev --container", which advertises loopback addresses but
        // must accept clients on every interface.
        IPEndPoint? UnlessPublished(IPEndPoint? address) => options.InsecureNoAuthNoTls && address?.IsWildcard() == true ? null : address;
        IPEndPoint?[] addresses =
        [
            options.PeerAddress, options.PeerListening, options.CqlAddress, UnlessPublished(options.CqlListening),
            options.RemoteAdminAddress, options.ConsoleAddress, UnlessPublished(options.Dynamo?.Address),
        ];
        var isLab = options.IsLab && addresses.All(static address => address is null || IPAddress.IsLoopback(address.Address));
        Engine = isLab ? new LabDisk(engine, time) : engine;
        Time = isLab ? new LabClock() : time;
    }

    public IStorageEngine Engine { get; }

    public TimeProvider Time { get; }

    public void AddTo(SortedDictionary<string, AdminJob> jobs)
    {
        jobs["/lab/disk"] = new AdminJob { Begin = body => new(SetDisk(body)) };
        jobs["/lab/clock"] = new AdminJob { Begin = body => new(SetClock(body)) };
    }

    public AdminAnswer SetDisk(ReadOnlyMemory<byte> body) =>
        Engine is LabDisk disk ? Set(body, 0, DelaySecondsMax, disk.SetDelay) : Refuse("its disk cannot be slowed");

    public AdminAnswer SetClock(ReadOnlyMemory<byte> body) =>
        Time is LabClock clock ? Set(body, -StepSecondsMax, StepSecondsMax, clock.SetStep) : Refuse("its clock cannot be stepped");

    private static AdminAnswer Refuse(string what) =>
        AdminAnswer.Text(403, $"this node is not part of a lab (Lab:Enabled, and only loopback addresses): {what}");

    private static AdminAnswer Set(ReadOnlyMemory<byte> body, int least, int most, Action<TimeSpan> set)
    {
        if (AdminBody.Parse(body, RepairJson.Default.FaultSize) is not { Seconds: { } seconds } size || seconds < least || seconds > most)
        {
            return AdminAnswer.Text(400, $"expected a JSON object with seconds, from {least} to {most}; 0 ends the fault");
        }

        set(TimeSpan.FromSeconds(seconds));
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(size, RepairJson.Default.FaultSize));
    }
}
