using Coterie.WebConsole.Cluster;
using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Pages;

/// <summary>The base of pages that show live node status. All of them, in all browsers, share the same polls.</summary>
public abstract class WatchingPage : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _leaving = new();

    [Inject]
    internal IClusterWatch Watch { get; set; } = null!;

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
        GC.SuppressFinalize(this);
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
        {
            return;
        }

        var leaving = _leaving.Token;
        long seen = 0;
        try
        {
            while (!leaving.IsCancellationRequested)
            {
                var moment = await Watch.NextAsync(seen, leaving);
                seen = moment.Number;
                Show(moment);
                StateHasChanged();
            }
        }
        catch (OperationCanceledException)
        {
            // The user has left the page, or the console is stopping.
        }
    }

    private protected abstract void Show(ClusterSnapshot moment);
}
