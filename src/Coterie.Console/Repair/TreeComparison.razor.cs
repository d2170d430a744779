using Coterie.Host.Admin;
using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Schema;
using Microsoft.AspNetCore.Components;

namespace Coterie.WebConsole.Repair;

/// <summary>
/// Shows two replicas of a table side by side. Merkle trees and rows are snapshots, so that a difference stays on screen while it is
/// repaired.
/// </summary>
public sealed partial class TreeComparison
{
    private string _tableText = "";
    private string _left = "";
    private string _right = "";
    private TreeDescent? _descent;
    private DateTimeOffset _asked;
    private TableName? _table;
    private RowReport? _row;
    private RowReport? _rowAfter;
    private RepairOutcome? _outcome;
    private bool _hasDefault;
    private int _steps;

    [Parameter, EditorRequired]
    public required RepairOverview Overview { get; set; }

    [Parameter]
    public bool HasLab { get; set; }

    /// <summary>Raised when this component has repaired the lab's table.</summary>
    [Parameter]
    public EventCallback<RepairOutcome> Repaired { get; set; }

    /// <summary>Fills in the form, and clears the previous result.</summary>
    public void Choose(ComparedReplicas replicas)
    {
        if (!Busy)
        {
            (_tableText, _left, _right, _hasDefault) = (replicas.Table, replicas.Left, replicas.Right, true);
            Reset();
            StateHasChanged();
        }
    }

    private bool HasNoPairs => !_hasDefault && Overview.Tables.Count == Overview.TablesTotal;

    private bool AreReplicasMissing => Overview.Tables.Any(static table => table.WhyNoPairs == TablePairs.NodesSilent);

    public Task CompareAsync(ComparedReplicas replicas)
    {
        Choose(replicas);
        return CompareAsync();
    }

    protected override void OnParametersSet()
    {
        if (_left.Length == 0 && Overview.Nodes.Count > 0)
        {
            (_left, _right) = (Overview.Nodes[0].Id, Overview.Nodes[^1].Id);
        }

        // Start with a table that exists and has Merkle trees, the user's own if there is one.
        var withTrees = Overview.Tables.Where(static table => table.Pairs > 0);
        if (!_hasDefault && withTrees.MinBy(static table => SchemaViewKeyspace.IsOfTools(table.Keyspace)) is { } first)
        {
            (_tableText, _hasDefault) = (_tableText.Length > 0 ? _tableText : $"{first.Keyspace}.{first.Name}", true);
        }
    }

    private RowCopy[] Copies(RowReport found) =>
    [
        new(Overview.NameOf(_descent!.Last.LeftNode), found.Left, (_rowAfter ?? found).Left),
        new(Overview.NameOf(_descent.Last.RightNode), found.Right, (_rowAfter ?? found).Right),
    ];

    private void Reset() => (_descent, _row, _rowAfter, _outcome, Problem) = (null, null, null, null, null);

    /// <summary>An error belongs to the input that caused it.</summary>
    private void Forget() => Problem = null;

    private Task CompareAsync() => BusyAsync(async () =>
    {
        Reset();
        if (!TableName.TryParse(_tableText, out _table))
        {
            Problem = "Enter a table as keyspace.table.";
            return;
        }

        if (_left == _right)
        {
            Problem = "Choose two different nodes.";
            return;
        }

        var reply = await LookAsync(_left, _right, null, null);
        Problem = reply.Problem;
        _descent = reply.Answer is { } whole ? TreeDescent.Begin(whole) : null;
        await ShowFirstRowAsync();
    });

    private Task<RepairReply<TreeReport>> LookAsync(string left, string right, string? lower, string? upper)
    {
        _asked = Time.GetUtcNow();
        return Trees.CompareAsync(_table!, left, right, lower, upper, Leaving);
    }

    private Task DownAsync() => BusyAsync(async () =>
    {
        if (_descent is not { Next: { } next } descent)
        {
            return;
        }

        var reply = await LookAsync(descent.Last.LeftNode, descent.Last.RightNode, next.Lower, next.Upper);
        Problem = reply.Problem;
        _descent = reply.Answer is { } part ? descent.Down(part) : descent;
        await ShowFirstRowAsync();
    });

    /// <summary>Ends a step. At a leaf, it shows the first row that differs.</summary>
    private async Task ShowFirstRowAsync()
    {
        if (_descent?.Last.Leaf is { Rows: [var first, ..] })
        {
            await ShowRowAsync(first.Id);
        }

        _steps++;
    }

    private void Up() => (_descent, _row, _rowAfter, Problem) = (_descent?.Up(), null, null, null);

    private Task ShowAsync(string id) => BusyAsync(() => ShowRowAsync(id));

    private async Task ShowRowAsync(string id)
    {
        var reply = await Trees.RowAsync(_table!, _descent!.Last.LeftNode, _descent.Last.RightNode, "key", id, Leaving);
        Problem = reply.Problem;
        (_row, _rowAfter) = (reply.Answer, null);
    }

    private Task RepairAsync() => BusyAsync(async () =>
    {
        var reply = await Trees.RepairAsync(_table!, Leaving);
        (_outcome, Problem) = (reply.Answer, reply.Problem);
        if (_descent is { } descent && _row is { } row)
        {
            _rowAfter = (await Trees.RowAsync(_table!, descent.Last.LeftNode, descent.Last.RightNode, "key", row.Id, Leaving)).Answer;
        }

        if (_descent is { } seen && (await LookAsync(seen.Last.LeftNode, seen.Last.RightNode, null, null)).Answer is { } whole)
        {
            _descent = TreeDescent.Begin(whole);
        }

        _steps++;
        if (reply.Answer is { } outcome && _table == RepairLab.Table)
        {
            await Repaired.InvokeAsync(outcome);
        }
    });
}

/// <summary>A table and the two replicas to compare.</summary>
/// <param name="Table">keyspace.table</param>
/// <param name="Left">The first node's id.</param>
/// <param name="Right">The second node's id.</param>
public sealed record ComparedReplicas(string Table, string Left, string Right);
