using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Repair;

/// <summary>A component that runs one action at a time, shows the action's error, and cancels the action when the user leaves the page.</summary>
public abstract class BusyPart : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _leaving = new();

    protected BusyPart()
    {
        Leaving = _leaving.Token;
    }

    private protected CancellationToken Leaving { get; }

    private protected bool Busy { get; private set; }

    private protected string? Problem { get; set; }

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task BusyAsync(Func<Task> what)
    {
        if (Busy)
        {
            return;
        }

        Busy = true;
        Problem = null;
        StateHasChanged();
        try
        {
            await what();
        }
        catch (OperationCanceledException) when (Leaving.IsCancellationRequested)
        {
            // The user has left the page.
        }
        finally
        {
            Busy = false;
        }

        // Re-render explicitly: if another component started the action, Blazor would re-render only that component.
        StateHasChanged();
    }
}
