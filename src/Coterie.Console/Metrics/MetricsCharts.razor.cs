using Coterie.Host.Admin;

namespace Coterie.WebConsole.Metrics;

/// <summary>Draws the nodes' metric histories, and refreshes them while the page is open.</summary>
public sealed partial class MetricsCharts
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);

    private readonly CancellationTokenSource _leaving = new();
    private IReadOnlyList<NodeTrack>? _tracks;
    private IReadOnlyList<TimeChart> _charts = [];
    private long _askedAt;

    public void Dispose()
    {
        _leaving.Cancel();
        _leaving.Dispose();
    }

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
        {
            return;
        }

        var leaving = _leaving.Token;
        using var admin = new AdminClient(MaxWait);
        try
        {
            while (!leaving.IsCancellationRequested)
            {
                var moment = await Watch.NextAsync(0, leaving);
                var askedAt = Time.GetTimestamp();
                Show(await NodeTracks.AskAsync(admin, moment, leaving), askedAt);
                await Task.Delay(Pace, Time, leaving);
            }
        }
        catch (OperationCanceledException)
        {
            // The user has left the page, or the console is stopping.
        }
    }

    private static string Notes(IReadOnlyList<NodeTrack> tracks) => string.Join(' ', tracks.Select(static track => track.Gap).OfType<string>()
        .Prepend("Each node takes a sample every 10 seconds while it runs.")
        .Concat(tracks.Count > TimeChart.ListedMax ? [$"Each chart lists the {TimeChart.ListedMax} nodes with the highest peaks."] : []));

    private void Show(NodeTrack[] fetched, long askedAt)
    {
        var elapsed = Time.GetElapsedTime(_askedAt, askedAt);
        List<NodeTrack> tracks = [.. fetched.Select(track => track.After(_tracks?.FirstOrDefault(known => known.Name == track.Name), elapsed))];
        (_tracks, _askedAt) = (tracks, askedAt);
        _charts = [.. ChartTopic.All.Select(topic => TimeChart.Of(topic, tracks))];
        StateHasChanged();
    }
}
