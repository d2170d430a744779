using Coterie.Server;

namespace Coterie.Host.Start;

/// <summary>Passes a node's <see cref="ServiceStatus"/> on to a <see cref="ServiceReport"/>.</summary>
/// <param name="isAwaited">Whether the node was a member before this start, and is not ready.</param>
internal sealed class ServiceStatusLine(Func<ServiceStatus> status, Func<bool> isAwaited, ServiceReport report) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    protected override async Task RunAsync()
    {
        for (; !Stopping.IsCancellationRequested; await WaitAsync(Interval))
        {
            report.Update(status().Description, !report.HasStarted && isAwaited());
        }
    }
}
