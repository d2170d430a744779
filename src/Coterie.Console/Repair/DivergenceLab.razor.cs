using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Query;
using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Repair;

/// <summary>Shows the row that the lab last made diverge, before and after its repair, and which mechanism repaired it. Refreshes with the overview.</summary>
public sealed partial class DivergenceLab
{
    private const string Caught = "caught";

    /// <summary>The difference whose row was read last. A new one is shown only once its row has been read.</summary>
    private RepairDivergence? _shown;
    private bool _canStart;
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

    /// <summary>The row's replicas that do not answer. The lab knows of a kill before the overview does.</summary>
    private List<string> Away => _shown is not { } divergence ? [] :
    [
        .. divergence.Others.Append(divergence.Node).Where(name =>
            (_canStart && name == divergence.Node) || !Overview.Nodes.Any(node => node.Name == name && node.Answers)),
    ];

    private string Title => (_isEqual, Away) switch
    {
        (true, _) => "They are equal again",
        (false, _) => "They differ",
        (_, []) => "They cannot be compared",
        (_, var away) => $"{ClusterText.List(away)} {(away.Count == 1 ? "is" : "are")} away",
    };

    private string CatchSentence => _shown is not { } divergence ? "" : (_isEqual, divergence.Net) switch
    {
        (true, RepairNet.Hints) => $"{divergence.Node} is back, and the hint has delivered the write that it missed.",
        (true, _) => _caughtBy ?? "The row has been repaired: by a comparison of the Merkle trees, unless a read came first.",
        (null, RepairNet.Hints) when Away.Contains(divergence.Node) => $"The write waits as a hint until {divergence.Node} is back.",
        (null, _) => "The row cannot be read from all of its replicas.",
        (_, RepairNet.Hints) => "The hint is on its way.",
        (_, RepairNet.ReadRepair) => $"Only {divergence.Node} has the newer coffee. What will a read return?",
        _ => "Nobody reads the row, so only the trees can find it. They are compared every minute, or you can do it now.",
    };

    /// <summary>Handles a completed repair of a table, whichever component started it.</summary>
    public async Task RepairedAsync(RepairOutcome outcome)
    {
        _caughtBy ??= outcome.RowsSent > 0 ? "The trees led to the row, and only rows that differ were sent." : null;
        await WatchAsync();
    }

    protected override Task OnParametersSetAsync() => WatchAsync();

    private ComparedReplicas Replicas(RepairDivergence divergence) =>
        new(divergence.Table, Overview.IdOf(divergence.Other), Overview.IdOf(divergence.Node));

    private async Task WatchAsync()
    {
        (var divergence, _canStart) = Lab.Look();
        if (divergence is null || IsSettled(divergence))
        {
            return;
        }

        var rows = await Task.WhenAll(divergence.Others.Select(other =>
            Trees.RowAsync(
                RepairLab.Table, Overview.IdOf(other), Overview.IdOf(divergence.Node), "partition", divergence.Partition, Leaving)));
        if (Lab.Look().Divergence != divergence || IsSettled(divergence))
        {
            return;
        }

        if (_shown != divergence)
        {
            (_shown, _copies, _caughtBy) = (divergence, [], null);
        }

        _isEqual = rows.Any(static row => row.Answer is null) ? null : rows.All(static row => row.Answer!.Equal);
        if (_isEqual is not null)
        {
            _copies =
                [.. divergence.Others.Select((other, i) => Copy(other, rows[i].Answer!.Left)), Copy(divergence.Node, rows[0].Answer!.Right)];
        }
    }

    private bool IsSettled(RepairDivergence divergence) => _shown == divergence && _isEqual == true;

    private RowCopy Copy(string node, RowVersionReport? now) =>
        _copies.FirstOrDefault(copy => copy.Node == node) is { } known ? known with { Now = now } : new RowCopy(node, now, now);

    private Task DivergeAsync(RepairNet net) => BusyAsync(net.ToString(), async () =>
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
            await Diverged.InvokeAsync(Replicas(Lab.Look().Divergence!));
        }
    });

    private Task StartAsync() => _canStart ? BusyAsync(Caught, async () => Problem = await Lab.StartAsync()) : Task.CompletedTask;

    private Task ReadAsync() => BusyAsync(Caught, async () =>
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

    private Task CompareAsync() => BusyAsync(Caught, () => Compare.InvokeAsync(Replicas(_shown!)));
}
