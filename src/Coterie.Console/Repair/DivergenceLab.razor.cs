using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Query;
using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Repair;

/// <summary>Shows the row that the lab last made diverge, before and after its repair, and which mechanism repaired it. Refreshes with the overview.</summary>
public sealed partial class DivergenceLab
{
    private RepairLabState _state = new(null, false);
    private RepairDivergence? _watched;
    private IReadOnlyList<RowCopy> _copies = [];
    private string? _caughtBy;
    private bool _making;
    private int _presses;

    /// <summary>Whether all replicas have the same row; null if one does not answer.</summary>
    private bool? _isEqual;

    [Parameter, EditorRequired]
    public required RepairOverview Overview { get; set; }

    /// <summary>Raised when the user asks to compare the two replicas' Merkle trees.</summary>
    [Parameter]
    public EventCallback<ComparedReplicas> Compare { get; set; }

    /// <summary>Raised when the user has made the replicas differ.</summary>
    [Parameter]
    public EventCallback<ComparedReplicas> Diverged { get; set; }

    private string CatchSentence => _state.Divergence is not { } divergence ? "" : (_isEqual, divergence.Net) switch
    {
        (true, RepairNet.Hints) => $"{divergence.Node} is back, and the hint has delivered the write that it missed.",
        (true, _) => _caughtBy ?? "The background comparison of the Merkle trees found the row and repaired it.",
        (null, RepairNet.Hints) => $"The write waits as a hint until {divergence.Node} is back.",
        (null, _) => "The row cannot be compared until all of its replicas answer.",
        (_, RepairNet.Hints) => "The hint is on its way.",
        (_, RepairNet.ReadRepair) => $"Only {divergence.Node} has the newer coffee. What will a read return?",
        _ => "Nobody reads the row, so only the trees can find it. They are compared every minute, or you can do it now.",
    };

    /// <summary>Handles a completed repair of a table, whichever component started it.</summary>
    public async Task RepairedAsync(RepairOutcome outcome)
    {
        _caughtBy ??= outcome.RowsSent > 0 ? "The trees led to the row, and only that row was sent." : null;
        await WatchAsync();
    }

    protected override Task OnParametersSetAsync() => WatchAsync();

    private ComparedReplicas Replicas(RepairDivergence divergence) =>
        new(divergence.Table, Overview.IdOf(divergence.Other), Overview.IdOf(divergence.Node));

    private async Task WatchAsync()
    {
        _state = Lab.Look();
        if (_state.Divergence is not { } divergence || (_isEqual == true && _watched == divergence))
        {
            return;
        }

        if (_watched != divergence)
        {
            (_watched, _copies, _isEqual, _caughtBy) = (divergence, [], false, null);
        }

        var rows = await Task.WhenAll(divergence.Others.Select(other =>
            Trees.RowAsync(
                RepairLab.Table, Overview.IdOf(other), Overview.IdOf(divergence.Node), "partition", divergence.Partition, Leaving)));
        if (_watched != divergence || _isEqual == true)
        {
            return;
        }

        _isEqual = rows.Any(static row => row.Answer is null) ? null : rows.All(static row => row.Answer!.Equal);
        if (_isEqual is not null)
        {
            _copies =
                [.. divergence.Others.Select((other, i) => Copy(other, rows[i].Answer!.Left)), Copy(divergence.Node, rows[0].Answer!.Right)];
        }
    }

    private RowCopy Copy(string node, RowVersionReport? now) =>
        _copies.FirstOrDefault(copy => copy.Node == node) is { } known ? known with { Now = now } : new RowCopy(node, now, now);

    private Task DivergeAsync(RepairNet net) => BusyAsync(async () =>
    {
        _making = true;
        StateHasChanged();
        try
        {
            Problem = await Lab.DivergeAsync(net);
            await WatchAsync();
        }
        finally
        {
            _making = false;
        }

        if (Problem is null)
        {
            _presses++;
            await Diverged.InvokeAsync(Replicas(_state.Divergence!));
        }
    });

    private Task StartAsync() => BusyAsync(async () => Problem = await Lab.StartAsync());

    private Task ReadAsync() => BusyAsync(async () =>
    {
        var reply = await Lab.ReadAsync(Leaving);
        Problem = reply.Problem;
        if (reply.Answer is { Vote: { } vote, Rows: [[_, var value]] })
        {
            var repair = ReadRepairSentence.Of(vote, replica => Cluster.NameOf(replica.Address ?? replica.Node));
            _caughtBy = $"The answer is {value}. {repair ?? "All replicas agreed, so there was nothing to repair."}";
        }

        await WatchAsync();
        _presses++;
    });

    private Task CompareAsync() => BusyAsync(() => Compare.InvokeAsync(Replicas(_state.Divergence!)));
}
