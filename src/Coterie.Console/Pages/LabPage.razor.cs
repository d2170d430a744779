using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Lab;

namespace Coterie.WebConsole.Pages;

/// <summary>The lab page. The run belongs to <see cref="ILabService"/>, and continues for a minute after the page is closed.</summary>
public sealed partial class LabPage
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _leaving = new();
    private ILabService? _service;
    private LabSnapshot? _lab;
    private WorkloadKind _workload = WorkloadKind.Plain;
    private string? _problem;
    private string? _cartProblem;
    private string? _regionsProblem;
    private string _announced = "";
    private bool _busy;

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
    }

    protected override async Task OnInitializedAsync()
    {
        _service = Visitor.IsOperator ? (ILabService?)Services.GetService(typeof(ILabService)) : null;
        if (_service is null)
        {
            Navigation.NotFound();
            return;
        }

        // The page renders at once, so that the focus can move to its heading.
        _lab = _service.Look();
        _lab = await _service.LookAsync();
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender || _service is null)
        {
            return;
        }

        var leaving = _leaving.Token;
        using var timer = new PeriodicTimer(Pace, Time);
        try
        {
            while (await timer.WaitForNextTickAsync(leaving))
            {
                _lab = _service.Look();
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
        await TellAsync(_service!.StartAsync(_workload), "The writes have started.");
        _busy = false;
    }

    private Task StopAsync() => TellAsync(_service!.StopAsync(), "The writes have stopped.");

    private async Task RunCartAsync()
    {
        _cartProblem = null;
        _cartProblem = await _service!.RunCartAsync();
        _lab = _service.Look();
    }

    private async Task RunRegionsAsync()
    {
        _regionsProblem = null;
        _regionsProblem = await _service!.RunRegionsAsync();
        _lab = _service.Look();
    }

    private Task ActAsync(string node, LabAction action) => TellAsync(_service!.DoAsync(node, action), action switch
    {
        LabAction.Kill => $"{node} was killed.",
        LabAction.Pause => $"{node} is paused.",
        LabAction.Resume => $"{node} has resumed.",
        LabAction.CutOff => $"{node} is cut off from the others.",
        LabAction.Join => $"{node} is connected again.",
        LabAction.SlowDisk => $"{node} has a slow disk.",
        LabAction.FixDisk => $"{node} has a fast disk again.",
        LabAction.WrongClock => $"{node} has a wrong clock.",
        LabAction.FixClock => $"{node} has the right time again.",
        _ => $"{node} is starting.",
    });

    private async Task TellAsync(Task<string?> done, string what)
    {
        _problem = await done;
        _announced = _problem is null ? what : "";
        _lab = _service!.Look();
    }
}
