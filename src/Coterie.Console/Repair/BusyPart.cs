using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Repair;

/// <summary>A component that runs one action at a time, keeps its error, and cancels it when the user leaves the page.</summary>
public abstract class BusyPart : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _leaving = new();
    private string? _place;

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

    /// <summary>The value of <c>aria-disabled</c>. A button that is really disabled would lose the focus.</summary>
    private protected string Disabled(bool also = false) => Busy || also ? "true" : "false";

    /// <summary>The last action's error, if the action was started at this place.</summary>
    private protected string? ProblemAt(string place) => _place == place ? Problem : null;

    private protected Task BusyAsync(Func<Task> what) => BusyAsync("", what);

    /// <param name="place">Names the buttons beside which an error belongs.</param>
    private protected async Task BusyAsync(string place, Func<Task> what)
    {
        if (Busy)
        {
            return;
        }

        (Busy, _place, Problem) = (true, place, null);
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
