using Coterie.WebConsole.Quorum;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.AspNetCore.WebUtilities;

namespace Coterie.WebConsole.Pages;

/// <summary>
/// The quorum calculator page. Verdicts follow a slider immediately. Simulated predictions are debounced, as is the page's URL, which holds
/// the whole state.
/// </summary>
public sealed partial class QuorumPage
{
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(120);

    // URLs that this page navigated to and the browser has not confirmed yet. Tracked so that a late confirmation does not undo newer input.
    private readonly List<string> _ownMoves = [];

    private QuorumState _state = new();
    private Prediction? _prediction;
    private CancellationTokenSource _resting = new();

    /// <summary>The problems for the summary: all of them if the state came from a link, otherwise those not shown at a field.</summary>
    private IReadOnlyList<string> Problems => _state.IsFromLink
        ? [.. _state.Problems.Select(static problem => problem.Key is { } key ? $"{key}: {problem.Text}" : problem.Text)]
        : [.. _state.Problems.Where(static problem => problem.Key is null).Select(static problem => problem.Text)];

    public void Dispose()
    {
        Navigation.LocationChanged -= OnLocationChanged;
        _resting.Cancel();
        _resting.Dispose();
    }

    protected override void OnInitialized()
    {
        Read();
        Navigation.LocationChanged += OnLocationChanged;
    }

    private void Read()
    {
        var query = QueryHelpers.ParseQuery(Navigation.ToAbsoluteUri(Navigation.Uri).Query);
        _state = QuorumState.FromLink(key => query.GetValueOrDefault(key), Trials.Measured, query.Keys);
        _prediction = Predictions.Of(_state.Question);
    }

    private async Task ChangedAsync()
    {
        _resting.Cancel();
        _resting.Dispose();
        _resting = new CancellationTokenSource();
        var resting = _resting.Token;
        try
        {
            await Task.Delay(Rest, Time, resting);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        _prediction = Predictions.Of(_state.Question);
        if (_state.Problems.Count == 0)
        {
            MoveTo(Address());
        }
    }

    private void MoveTo(string address)
    {
        if (address != Navigation.Uri)
        {
            _ownMoves.Add(address);
            Navigation.NavigateTo(address, replace: true);
        }
    }

    private string Address() => Navigation.BaseUri + Nodes.Addresses.Quorum + QuorumQuery.Link(_state.Question);

    private void OnLocationChanged(object? sender, LocationChangedEventArgs change)
    {
        if (!_ownMoves.Remove(change.Location) && change.Location != Address())
        {
            Read();
            StateHasChanged();
        }
    }
}
