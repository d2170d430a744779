using System.Globalization;
using Coterie.WebConsole.Schema;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.WebUtilities;

namespace Coterie.WebConsole.Pages;

/// <summary>
/// The schema page. It reads the names when it becomes interactive, a table's details when it is expanded, and everything again on request;
/// it never polls. It renders only a limited number of keyspaces and tables at a time.
/// </summary>
public sealed partial class SchemaPage
{
    private const string FilterKey = "filter";

    private readonly CancellationTokenSource _leaving = new();
    private readonly Dictionary<string, bool> _open = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _tablesShown = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<(string Keyspace, string Table), SchemaShown> _tables = [];
    private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);
    private SchemaIndex? _index;
    // The filter field's initial value. The server never updates the field, since echoing the input back would overwrite newer typing.
    private string _first = "";
    private string _filter = "";
    private string? _problem;
    private bool _reading;
    private int _shown = SchemaLimits.ShownStep;

    private SchemaView? View => _index is { } index ? SchemaView.Of(index, _filter, _shown, TablesShown) : null;

    private string Found => _reading || (_index is null && _problem is null) ? "Reading…"
        : View is { } view ? $"{(view.Found == 1 ? "1 table" : $"{N0(view.Found)} tables")}{(_filter.Trim().Length == 0 ? "" : " found")}" : "";

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
    }

    protected override void OnInitialized()
    {
        var query = QueryHelpers.ParseQuery(Navigation.ToAbsoluteUri(Navigation.Uri).Query);
        _first = _filter = Shorten(query.TryGetValue(FilterKey, out var filter) ? filter.ToString() : "");
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender)
        {
            await ReadAsync();
            StateHasChanged();
        }
    }

    private static string Heading(SchemaOwner owner) => owner switch
    {
        SchemaOwner.Users => "Your keyspaces",
        SchemaOwner.Tools => "Created by Coterie's tools",
        _ => "System",
    };

    private static string Shorten(string text) => text.Length > SchemaLimits.FilterLengthMax ? text[..SchemaLimits.FilterLengthMax] : text;

    private static string N0(int value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private async Task ReadAsync()
    {
        if (_reading)
        {
            return;
        }

        _reading = true;
        try
        {
            var answer = await Schema.IndexAsync(_leaving.Token);
            (_index, _problem) = answer;
            foreach (var (keyspace, table) in _index is null ? [] : _tables.Keys.ToList())
            {
                await ReadAsync(keyspace, table);
            }
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // The user has left the page.
        }
        finally
        {
            _reading = false;
        }
    }

    private async Task ReadAsync(string keyspace, string table)
    {
        var answer = await Schema.TableAsync(keyspace, table, _leaving.Token);

        // The user may have collapsed the table meanwhile.
        if (_tables.ContainsKey((keyspace, table)))
        {
            _tables[(keyspace, table)] = new SchemaShown(answer.Found, answer.Found is null ? answer.Problem ?? "This table no longer exists." : null);
        }
    }

    private void FilterAsync(ChangeEventArgs change)
    {
        _filter = Shorten(change.Value?.ToString() ?? "");
        _shown = SchemaLimits.ShownStep;
        _open.Clear();
    }

    /// <summary>Whether a keyspace is expanded. Until the user toggles it, a user keyspace is expanded if a few of its tables match the filter.</summary>
    private bool IsOpen(SchemaViewKeyspace keyspace) => _open.TryGetValue(keyspace.Keyspace.Name, out var open)
        ? open
        : _filter.Trim().Length > 0 && keyspace.Found is > 0 and <= SchemaLimits.ShownStep && !keyspace.Keyspace.IsSystem;

    private void Toggle(string keyspace, bool isOpen) => _open[keyspace] = !isOpen;

    private async Task ToggleAsync(string keyspace, string table)
    {
        if (_tables.Remove((keyspace, table)))
        {
            return;
        }

        // A refresh reads every open table, so their number is limited. The one that was opened first closes.
        if (_tables.Count == SchemaLimits.ShownStep)
        {
            _tables.RemoveAt(0);
        }

        _tables[(keyspace, table)] = new SchemaShown(null, null);
        try
        {
            await ReadAsync(keyspace, table);
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // The user has left the page.
        }
    }

    private int TablesShown(string keyspace) => _tablesShown.GetValueOrDefault(keyspace, SchemaLimits.ShownStep);

    private void ShowMore(string keyspace) => _tablesShown[keyspace] = TablesShown(keyspace) + SchemaLimits.ShownStep;

    /// <summary>Returns a number for use in an element id, since a name may contain characters that ids do not allow.</summary>
    private int Number(string name)
    {
        if (!_numbers.TryGetValue(name, out var number))
        {
            _numbers[name] = number = _numbers.Count + 1;
        }

        return number;
    }

    /// <summary>An expanded table. Both members are null while it is loading.</summary>
    private sealed record SchemaShown(SchemaTable? Found, string? Problem);
}
