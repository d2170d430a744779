using System.Globalization;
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
    private const string Form = "form";
    private const string Steps = "steps";
    private const string Rows = "rows";

    private string _tableText = "";
    private string _left = "";
    private string _right = "";

    /// <summary>What the result is about. The form may have been changed since.</summary>
    private (TableName Table, string Left, string Right)? _compared;
    private TreeDescent? _descent;
    private DateTimeOffset _asked;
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

    private bool AreReplicasMissing =>
        Overview.Nodes.Count == 0 || Overview.Tables.Any(static table => table.WhyNoPairs == TablePairs.NodesSilent);

    private string Subject => _compared is not var (table, left, right) ? "" : string.Create(
        CultureInfo.InvariantCulture,
        $"{table} on {Overview.NameOf(left)} and {Overview.NameOf(right)}, last compared at {_asked:HH:mm:ss} UTC.");

    /// <summary>The parts that the next step can enter, if there is more than one.</summary>
    private IEnumerable<int> Choices => _descent?.Last.Parts.Index().Where(static part => !part.Item.Equal).ToList() is { Count: > 1 } parts
        ? parts.Select(static part => part.Index)
        : [];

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

    private static string Describe(RepairOutcome outcome) => string.Create(
        CultureInfo.InvariantCulture,
        $"Repaired in {outcome.Seconds:0.0} s: {outcome.RangesCompared:N0} ranges compared, {outcome.RowsRead:N0} rows read, "
            + $"{outcome.RowsDifferent:N0} different, {outcome.RowsSent:N0} sent.");

    private RowCopy[] Copies(RowReport found) =>
    [
        new(Overview.NameOf(_compared!.Value.Left), found.Left, (_rowAfter ?? found).Left),
        new(Overview.NameOf(_compared.Value.Right), found.Right, (_rowAfter ?? found).Right),
    ];

    private void Reset() => (_compared, _descent, _row, _rowAfter, _outcome, Problem) = (null, null, null, null, null, null);

    /// <summary>An error belongs to the input that caused it.</summary>
    private void Forget() => Problem = null;

    private Task CompareAsync() => BusyAsync(Form, async () =>
    {
        Reset();
        if (!TableName.TryParse(_tableText, out var table))
        {
            Problem = "Enter a table as keyspace.table.";
            return;
        }

        if (_left == _right)
        {
            Problem = "Choose two different nodes.";
            return;
        }

        var pair = (table, _left, _right);
        if (await LookAsync(pair, null) is { } whole)
        {
            (_compared, _descent) = (pair, TreeDescent.Begin(whole));
            await ShowFirstRowAsync();
        }
    });

    /// <summary>Compares a part, or the whole table. If that fails, it sets the problem and returns null.</summary>
    private async Task<TreeReport?> LookAsync((TableName Table, string Left, string Right) pair, TreePartReport? part)
    {
        var asked = Time.GetUtcNow();
        var reply = await Trees.CompareAsync(pair.Table, pair.Left, pair.Right, part?.Lower, part?.Upper, Leaving);
        Problem = reply.Problem;
        _asked = reply.Answer is null ? _asked : asked;
        return reply.Answer;
    }

    /// <summary>Reads a row from both replicas. If that fails, it sets the problem and returns null.</summary>
    private async Task<RowReport?> ReadRowAsync(string id)
    {
        var (table, left, right) = _compared!.Value;
        var reply = await Trees.RowAsync(table, left, right, "key", id, Leaving);
        Problem = reply.Problem;
        return reply.Answer;
    }

    private Task DownAsync() => _descent is not { Next: { } next } descent ? Task.CompletedTask : BusyAsync(Steps, async () =>
    {
        if (await LookAsync(_compared!.Value, next) is { } part)
        {
            _descent = descent.Down(part);
            await ShowFirstRowAsync();
        }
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

    private void Up()
    {
        if (!Busy && _descent is { Levels.Count: > 1 } descent)
        {
            (_descent, _row, _rowAfter, Problem) = (descent.Up(), null, null, null);
        }
    }

    private Task ShowAsync(string id) => BusyAsync(Rows, () => ShowRowAsync(id));

    private async Task ShowRowAsync(string id) => (_row, _rowAfter) = (await ReadRowAsync(id), null);

    /// <summary>Repairs the table and compares again. What cannot be compared again is removed, since it may no longer be true.</summary>
    private Task RepairAsync() => _compared is not { } pair ? Task.CompletedTask : BusyAsync(Steps, async () =>
    {
        _outcome = null;
        StateHasChanged();
        var reply = await Trees.RepairAsync(pair.Table, Leaving);
        var whole = await LookAsync(pair, null);
        _rowAfter = whole is null || _row is null ? null : await ReadRowAsync(_row.Id);
        (_descent, _row) = (whole is null ? null : TreeDescent.Begin(whole), _rowAfter is null ? null : _row);
        (_outcome, Problem) = (reply.Answer, reply.Problem ?? Problem);
        _steps++;
        if (reply.Answer is { } outcome && pair.Table == RepairLab.Table)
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
