using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Lab;

namespace Coterie.WebConsole.Pages;

/// <summary>The lab page. The run belongs to <see cref="ILabDesk"/>, and continues for a minute after the page is closed.</summary>
public sealed partial class LabPage
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _leaving = new();
    private ILabDesk? _desk;
    private LabSnapshot? _lab;
    private WorkloadKind _workload = WorkloadKind.Plain;
    private string? _problem;
    private string _announced = "";
    private bool _busy;

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
    }

    protected override async Task OnInitializedAsync()
    {
        _desk = Visitor.IsOperator ? (ILabDesk?)Services.GetService(typeof(ILabDesk)) : null;
        if (_desk is null)
        {
            Navigation.NotFound();
            return;
        }

        // The page renders at once, so that the focus can move to its heading.
        _lab = _desk.Look();
        _lab = await _desk.LookAsync();
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender || _desk is null)
        {
            return;
        }

        var leaving = _leaving.Token;
        using var timer = new PeriodicTimer(Pace, Time);
        try
        {
            while (await timer.WaitForNextTickAsync(leaving))
            {
                _lab = _desk.Look();
                StateHasChanged();
            }
        }
        catch (OperationCanceledException)
        {
            // The user has left the page.
        }
    }

    private async Task StartAsync()
    {
        _busy = true;
        await TellAsync(_desk!.StartAsync(_workload), "The writes have started.");
        _busy = false;
    }

    private Task StopAsync() => TellAsync(_desk!.StopAsync(), "The writes have stopped.");

    private Task ActAsync(string node, LabAction action) => TellAsync(_desk!.DoAsync(node, action), action switch
    {
        LabAction.Kill => $"{node} was killed.",
        LabAction.Pause => $"{node} is paused.",
        LabAction.Resume => $"{node} has resumed.",
        LabAction.CutOff => $"{node} is cut off from the others.",
        LabAction.Join => $"{node} is connected again.",
        _ => $"{node} is starting.",
    });

    private async Task TellAsync(Task<string?> done, string what)
    {
        _problem = await done;
        _announced = _problem is null ? what : "";
        _lab = _desk!.Look();
    }
}
