using System.Globalization;
using Coterie.Tools.Editing;
using Coterie.WebConsole.Components;
using Coterie.WebConsole.Query;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.JSInterop;

namespace Coterie.WebConsole.Pages;

/// <summary>
/// The CQL query page. Paging continues the statement that was run, even if the editor has changed since. If a result page fails, the
/// previous one stays on screen so that the user can retry.
/// </summary>
public sealed partial class QueryPage
{
    private readonly CancellationTokenSource _leaving = new();

    /// <summary>The editor's initial text. The server never updates the editor, since echoing the input back would overwrite newer typing.</summary>
    private const string FirstStatement = "SELECT * FROM system.local";

    private const int AgeLengthMax = 20;

    /// <summary>The editor's text as last reported, for highlighting and suggestions. The submitted form's text is what runs.</summary>
    private string _statement = FirstStatement;
    private bool _busy;

    /// <summary>Counts the statements that have ended, so that the browser knows when its last one has.</summary>
    private int _answers;

    /// <summary>Whether another statement was submitted while <see cref="_asked"/> was running.</summary>
    private bool _wasTurnedAway;

    /// <summary>The paging state that each page starts from, up to the one that is shown. The first page has none.</summary>
    private string?[] _pages = [];
    private QueryRequest? _asked;
    private QueryAnswer? _answer;
    private QueryProblem? _problem;
    private Task<SchemaNames?>? _schema;
    private IReadOnlyList<Suggestion> _suggestions = [];
    private int _active = -1;
    private int _caret;

    /// <summary>Incremented by every keystroke that makes earlier suggestions stale, including suggestions that are still being computed.</summary>
    private int _turn;

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
    }

    private static (string Line, string Mark)? PlaceIn(string statement, QueryProblem problem)
    {
        var lines = statement.Split('\n');
        return problem is { Line: { } line, Column: { } column } && line >= 1 && line <= lines.Length && column <= lines[line - 1].Length
            ? (lines[line - 1], new string(' ', column) + "^")
            : null;
    }

    private (string Line, string Mark)? Place(QueryProblem problem) => _asked is { } asked ? PlaceIn(asked.Statement, problem) : null;

    private async Task RunAsync(FormSubmitEventArgs form)
    {
        var request = new QueryRequest(
            form.ValueOf("statement"),
            form.ValueOf("level"),
            int.TryParse(form.ValueOf("page-size"), CultureInfo.InvariantCulture, out var size) ? size : null,
            MaxStaleness: form.ValueOf("age").Trim() is { Length: > 0 } age ? age : null);
        _wasTurnedAway = _busy && request != _asked;
        if (!_busy)
        {
            (_asked, _answer) = (request, null);
            await AskAsync(request, [null]);
            _answers++;
        }
    }

    private Task PreviousAsync() => _asked is { } asked && _answer is not null && _pages.Length > 1
        ? AskAsync(asked, _pages[..^1])
        : Task.CompletedTask;

    private Task NextAsync() =>
        _asked is { } asked && _answer?.PagingState is { } state ? AskAsync(asked, [.. _pages, state]) : Task.CompletedTask;

    /// <summary>Reads the last of the pages.</summary>
    private async Task AskAsync(QueryRequest request, string?[] pages)
    {
        if (_busy)
        {
            return;
        }

        (_busy, _problem) = (true, null);
        Close();
        StateHasChanged();
        try
        {
            var outcome = await Queries.AskAsync(request with { PagingState = pages[^1] }, _leaving.Token);
            _problem = outcome.Problem;
            if (outcome.Answer is not null)
            {
                (_answer, _pages) = (outcome.Answer, pages);
            }

            // The statement may have changed the schema.
            _schema = outcome.Answer is { Columns: null, Vote: null } ? null : _schema;
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // The user has left the page.
        }
        finally
        {
            _busy = false;
        }
    }

    private async Task InputAsync(ChangeEventArgs change)
    {
        _statement = change.Value?.ToString() ?? "";
        await SuggestAsync(asked: false);
    }

    private async Task KeyAsync(KeyboardEventArgs key)
    {
        switch (key.Key)
        {
            case "Enter" when key.CtrlKey || key.MetaKey:
                // The browser submits the form.
                break;
            case " " when key.CtrlKey:
                // Another client may have changed the schema.
                _schema = null;
                await SuggestAsync(asked: true);
                break;
            case "ArrowDown" when _suggestions.Count > 0:
                _active = (_active + 1) % _suggestions.Count;
                break;
            case "ArrowUp" when _suggestions.Count > 0:
                _active = (_active <= 0 ? _suggestions.Count : _active) - 1;
                break;
            case "Enter" or "Tab" when _active >= 0:
                await AcceptAsync(_active);
                break;
            case "Escape":
                Close();
                break;
        }
    }

    private async Task SuggestAsync(bool asked)
    {
        var turn = ++_turn;
        int caret;
        try
        {
            caret = await Browser.InvokeAsync<int>("coterieQuery.caret", _leaving.Token, "statement");
        }
        catch (JSDisconnectedException)
        {
            return;
        }

        var schema = await SchemaAsync();
        if (turn != _turn)
        {
            return;
        }

        // An arrow key may have been pressed meanwhile. Keep that selection if it is still among the suggestions.
        var chosen = _active < 0 ? null : _suggestions[_active];
        _caret = caret;
        _suggestions = Completion.At(_statement, _caret, schema, asked);
        _active = chosen is null ? -1 : _suggestions.ToList().IndexOf(chosen);
    }

    /// <summary>Reads the schema once for all waiting keystrokes. If no node replies, the next keystroke retries.</summary>
    private async Task<SchemaNames> SchemaAsync()
    {
        var reading = _schema ??= SchemaNamesReader.ReadAsync(Queries, _leaving.Token);
        if (await reading is { } names)
        {
            return names;
        }

        _schema = _schema == reading ? null : _schema;
        return SchemaNames.None;
    }

    private async Task AcceptAsync(int index)
    {
        var (seen, text) = (_statement, _suggestions[index].Text);
        var start = Completion.WordStart(_statement, _caret);
        _statement = $"{_statement[..start]}{text}{_statement[Math.Min(_caret, _statement.Length)..]}";
        _caret = start + text.Length;
        Close();
        try
        {
            await Browser.InvokeVoidAsync("coterieQuery.write", _leaving.Token, "statement", seen, _statement, _caret);
        }
        catch (JSDisconnectedException)
        {
            // The page has been closed.
        }
    }

    private void Close()
    {
        _turn++;
        _suggestions = [];
        _active = -1;
    }
}
