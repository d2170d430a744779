using System.Net;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Tools.Lab;

namespace Coterie.Cli.Lab;

/// <summary>
/// Turns on and off the faults that a lab's node simulates itself, through its admin address. These faults need no privileges.
/// </summary>
/// <param name="clockStep">How far ahead a wrong clock is.</param>
/// <param name="credentials">Null if the cluster does not require authentication.</param>
internal sealed class NodeFaults(TimeSpan clockStep, CqlCredentials? credentials = null) : IDisposable
{
    /// <summary>
    /// The default for how far ahead a wrong clock is. It exceeds a table's default grace period, so that a cluster that trusted this clock
    /// would be damaged.
    /// </summary>
    public static readonly TimeSpan UsualClockStep = TimeSpan.FromDays(30);

    private static readonly TimeSpan SyncDelay = TimeSpan.FromSeconds(3);

    private readonly AdminClient _admin = new(AdminClient.UsualPatience, credentials);

    /// <summary>
    /// Injects or undoes a fault. It cannot be cancelled, so that the caller always knows whether there is a fault to undo.
    /// </summary>
    /// <exception cref="IOException">The node does not answer, or is not part of a lab.</exception>
    public Task DoAsync(IPEndPoint admin, LabAction action) => action switch
    {
        LabAction.CutOff => SetCableAsync(admin, isOut: true),
        LabAction.Join => SetCableAsync(admin, isOut: false),
        LabAction.SlowDisk => SetAsync(admin, "/lab/disk", SyncDelay),
        LabAction.FixDisk => SetAsync(admin, "/lab/disk", TimeSpan.Zero),
        LabAction.WrongClock => SetAsync(admin, "/lab/clock", clockStep),
        LabAction.FixClock => SetAsync(admin, "/lab/clock", TimeSpan.Zero),
        _ => throw new ArgumentOutOfRangeException(nameof(action), action, "A node cannot simulate this fault"),
    };

    public void Dispose() => _admin.Dispose();

    private Task<CableState> SetCableAsync(IPEndPoint admin, bool isOut) => _admin.PostAsync(
        admin, "/lab/cable", new CableState(isOut), RepairJson.Default.CableState, RepairJson.Default.CableState, CancellationToken.None);

    private Task<FaultSize> SetAsync(IPEndPoint admin, string path, TimeSpan size) => _admin.PostAsync(
        admin, path, new FaultSize(size.TotalSeconds), RepairJson.Default.FaultSize, RepairJson.Default.FaultSize, CancellationToken.None);
}
