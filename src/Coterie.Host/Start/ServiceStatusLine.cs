using Coterie.Server;

namespace Coterie.Host.Start;

/// <summary>Keeps the line that <c>systemctl status</c> shows equal to the node's <see cref="ServiceStatus"/>.</summary>
/// <param name="show">Called with the first line, and with each change.</param>
internal sealed class ServiceStatusLine(Func<ServiceStatus> status, Action<string> show) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    protected override async Task RunAsync()
    {
        for (string? shown = null; !Stopping.IsCancellationRequested; await WaitAsync(Interval))
        {
            if (status().Description is var line && line != shown)
            {
                show(shown = line);
            }
        }
    }
}
