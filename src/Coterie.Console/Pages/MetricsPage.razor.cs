using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Metrics;
using Microsoft.AspNetCore.WebUtilities;

namespace Coterie.WebConsole.Pages;

/// <summary>The metrics page for all nodes. The filter is kept in the URL, so that a link restores it.</summary>
public sealed partial class MetricsPage
{
    // The filter field's initial value. The server never updates the field, since echoing the input back would overwrite newer typing.
    private string _first = "";
    private string _filter = "";
    private string? _problem;
    private ClusterSnapshot? _moment;
    private MetricsReport? _report;
    private IReadOnlyList<(string Name, string Filter, int Count)> _subjects = [];

    /// <summary>Counts the subjects chosen. Each choice replaces the filter field, which is the only way to set its text.</summary>
    private int _choices;

    protected override void OnInitialized()
    {
        var asked = QueryHelpers.ParseQuery(Navigation.ToAbsoluteUri(Navigation.Uri).Query).TryGetValue("filter", out var filter) ? filter.ToString() : "";
        if (asked.Length > MetricsView.FilterLengthMax)
        {
            _problem = $"The link to this page has a filter of more than {MetricsView.FilterLengthMax} characters. It was ignored.";
            return;
        }

        _first = _filter = asked;
    }

    private protected override void Show(ClusterSnapshot moment)
    {
        _moment = moment;
        _report = MetricsView.Of(moment, _filter);
        _subjects = MetricsView.Subjects(moment);
    }

    /// <summary>Filters by a subject, or clears the filter if that subject is already chosen.</summary>
    private void Choose(string filter)
    {
        _choices++;
        FilterBy(_first = filter == _filter ? "" : filter);
    }

    private void FilterBy(string filter)
    {
        _filter = filter.Length <= MetricsView.FilterLengthMax ? filter : filter[..MetricsView.FilterLengthMax];
        _problem = null;
        if (_moment is { } moment)
        {
            Show(moment);
        }

        Navigation.NavigateTo(_filter.Length == 0 ? "metrics" : $"metrics?filter={Uri.EscapeDataString(_filter)}", replace: true);
    }

    private static string Found(MetricsReport report) =>
        report.Families.Count < report.FamiliesFound ? $"the first {report.Families.Count} of {report.FamiliesFound} metrics that match"
        : report.FamiliesFound < report.FamiliesTotal ? $"{report.FamiliesFound} of {report.FamiliesTotal} metrics"
        : $"{report.FamiliesTotal} metrics";
}
