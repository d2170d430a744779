using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Lab;

namespace Coterie.WebConsole.Pages;

/// <summary>The lab page. The run belongs to <see cref="ILabService"/>, and continues for a minute after the page is closed.</summary>
public sealed partial class LabPage
{
    private const string Writes = "writes";
    private const string Cart = "cart";
    private const string Regions = "regions";

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _leaving = new();
    private ILabService? _service;
    private LabSnapshot? _lab;
    private WorkloadKind _workload = WorkloadKind.Plain;
    private string _announced = "";
    private bool _isStarting;

    /// <summary>Why the last command was refused or failed, and where it was given: at a card, or at a node by its name.</summary>
    private (string? Place, string? Text) _problem;

    private string WritesLabel => _lab switch
    {
        { Phase: LabPhase.Writing } => "Stop the writes",
        { Phase: LabPhase.Checking } => "Checking",
        _ when _isStarting => "Starting",
        { CanCheckAgain: true } => "Check again",
        { Phase: LabPhase.Done } => "Start again",
        _ => "Start the writes",
    };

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

    private string? ProblemAt(string place) => _problem.Place == place ? _problem.Text : null;

    private Task PressWritesAsync() => _lab switch
    {
        { Phase: LabPhase.Writing } => TellAsync(Writes, _service!.StopAsync(), "The writes have stopped."),
        { CanCheckAgain: true } => TellAsync(Writes, _service!.CheckAgainAsync(), ""),
        _ => StartAsync(),
    };

    private async Task StartAsync()
    {
        _isStarting = true;
        await TellAsync(Writes, _service!.StartAsync(_workload), "The writes have started.");
        _isStarting = false;
    }

    private Task RunCartAsync() => TellAsync(Cart, _service!.RunCartAsync(), "");

    private Task RunRegionsAsync() => TellAsync(Regions, _service!.RunRegionsAsync(), "");

    private Task ActAsync(string node, LabAction action) => TellAsync(node, _service!.DoAsync(node, action), action switch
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

    /// <param name="what">Announced to screen readers if the command succeeds.</param>
    private async Task TellAsync(string place, Task<string?> done, string what)
    {
        _problem = default;
        var problem = await done;
        (_problem, _announced) = problem is null ? (default, what) : ((place, problem), "");
        _lab = _service!.Look();
    }
}
