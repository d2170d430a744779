using Coterie.Host.Configuration;
using Coterie.Host.Network;

namespace Coterie.Host.Start;

/// <summary>
/// Detects that a node resolved its own advertised name to an outdated address at its start. An address that is not on this machine may
/// also belong to a router or proxy, so it counts as wrong only once the name resolves to an address that is on this machine.
/// </summary>
internal static class AdvertisedNameWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Watches the name until the node stops. If the address turns out to be wrong, stops the node, so that it can be restarted with the
    /// right one.
    /// </summary>
    /// <returns>Why the node was stopped; null if it stopped for another reason.</returns>
    public static async Task<string?> RunAsync(HostOptions options, TimeProvider time, CancellationTokenSource stop)
    {
        if (options.Name is not { } name || LocalAddress.IsOnMachine(options.PeerAddress))
        {
            return null;
        }

        try
        {
            while (true)
            {
                var address = await new AddressName(name.Host, name.Port).ResolveAsync(options.LookUp).WaitAsync(stop.Token);
                if (address is not null && !address.Equals(options.PeerAddress) && LocalAddress.IsOnMachine(address))
                {
                    await stop.CancelAsync();
                    return $"{name} resolved to {options.PeerAddress} at the start, and resolves to {address} now: start the node again";
                }

                await Task.Delay(Interval, time, stop.Token);
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
