using Coterie.Host.Admin;
using Coterie.Host.Admin.History;
using Coterie.WebConsole.Cluster;
using Microsoft.AspNetCore.Http;

namespace Coterie.WebConsole.Metrics;

/// <summary>
/// Fetches the nodes' metric histories, and keeps them between polls, because a node loses its own history when it stops.
/// It holds at most 15 minutes of samples for each polled member. Only one loop may use it at a time.
/// </summary>
internal sealed class NodeTracks(TimeProvider time)
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(5);

    private IReadOnlyList<NodeTrack> _tracks = [];
    private List<(string Name, bool Answers)> _nodes = [];
    private long _fetchedAt;

    /// <summary>Returns a track for each member. Histories are fetched every few seconds, and at once if the nodes have changed.</summary>
    public async Task<IReadOnlyList<NodeTrack>> UpdateAsync(AdminClient admin, ClusterSnapshot moment, CancellationToken cancellationToken)
    {
        var now = time.GetTimestamp();
        var elapsed = time.GetElapsedTime(_fetchedAt, now);
        var nodes = moment.Answers.Select(static answer => (answer.Name, Answers: answer.Status is not null)).ToList();
        if (elapsed < Pace && nodes.SequenceEqual(_nodes))
        {
            return _tracks;
        }

        var survey = ClusterView.SurveyOf(moment);
        var fetched = await Task.WhenAll(moment.Answers.Select((answer, number) => FetchAsync(admin, answer, number, cancellationToken)));
        var tracks = new List<NodeTrack>();
        foreach (var (answer, track) in moment.Answers.Zip(fetched))
        {
            var id = ClusterView.IdOf(answer, survey.Newest) ?? _tracks.FirstOrDefault(known => known.Name == answer.Name)?.Id;

            // A development cluster's console keeps polling a node that has been removed.
            var isGone = answer.Status is null && survey.Members.Count > 0 && !survey.ById.ContainsKey(id ?? "");
            if (!isGone)
            {
                tracks.Add((track with { Id = id }).After(_tracks.FirstOrDefault(known => known.Id == id), elapsed));
            }
        }

        (_tracks, _nodes, _fetchedAt) = (tracks, nodes, now);
        return tracks;
    }

    private static async Task<NodeTrack> FetchAsync(AdminClient admin, NodeAnswer answer, int number, CancellationToken cancellationToken)
    {
        var silent = new NodeTrack(answer.Name, number, 0, []) { IsSilent = true, Gap = $"{answer.Name} does not answer." };
        if (answer.Status is not { } status)
        {
            return silent;
        }

        try
        {
            var report = await admin.GetAsync(answer.Target, HistoryReport.Path, HistoryJson.Default.HistoryReport, cancellationToken);
            return new NodeTrack(answer.Name, number, report.PeriodSeconds, report.Samples)
            {
                Gap = status.UptimeSeconds < NodeTrack.ReachSeconds ? $"{answer.Name} started {ClusterText.Seconds(status.UptimeSeconds)} ago." : null,
            };
        }
        catch (AdminRefusedException refusal) when (refusal.IsOfAccess || refusal.Status == StatusCodes.Status404NotFound)
        {
            // The status request needs the same rights and succeeded, so this refusal means that the node does not know the history path.
            // A node restricts unknown paths to superusers, and does not forward them.
            return silent with { IsSilent = false, Gap = $"{answer.Name} runs an earlier version, which keeps no history." };
        }
        catch (IOException)
        {
            return silent;
        }
    }
}
