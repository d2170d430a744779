namespace Coterie.Host.Admin.Findings;

/// <summary>
/// Checks that members could connect again after a restart, by having nodes open new connections. It completes <see cref="StopCheck"/>,
/// which sees only the connections that are open.
/// </summary>
internal static class ReconnectCheck
{
    /// <param name="tryConnections">Has a member connect to its live peers. Returns null if it does not answer.</param>
    /// <returns>The reasons not to stop the members; none if it is safe.</returns>
    public static async Task<IReadOnlyList<Finding>> RunAsync(
        ClusterSurvey survey, IReadOnlyList<Member> stopped, Func<Member, Task<NewConnectionsReport?>> tryConnections)
    {
        // One remaining member tests the other direction, because only the side that connects checks the address in a certificate.
        var running = stopped.Where(static member => member.IsUp).ToList();
        var remaining = survey.Members.Where(other => other is { IsUp: true, Report.Version: not null } && !stopped.Contains(other));
        var testers = running.Count == 0 ? [] : running.Where(MayHaveCheck).Concat(remaining.Take(1));
        var reasons = await Task.WhenAll(testers.Select(async tester => Reasons(survey, running, tester, await tryConnections(tester))));
        return [.. reasons.SelectMany(static some => some)];
    }

    /// <summary>False for a member of version 0.11.0 or older, which reports no version. A member without a report must be asked.</summary>
    private static bool MayHaveCheck(Member member) => member.Report is null or { Version: not null };

    private static IEnumerable<Finding> Reasons(ClusterSurvey survey, List<Member> stopped, Member tester, NewConnectionsReport? tried) =>
        tried is null
            ? [StopCheck.Reason("The effect is not known", $"{tester.Name} has not checked its connections in time", "Ask again.")]
            : from failure in tried.Failures
              where stopped.Contains(tester) || stopped.Exists(member => member.Peer.Id == failure.Node)
              group failure by failure.Kind into same
              let explained = ConnectionFindings.Explain(survey, same)
              let effect = $"After a restart, {tester.Name} could not connect to {explained.Peers}"
              select StopCheck.Reason(effect, explained.Cause, explained.Next);
}
