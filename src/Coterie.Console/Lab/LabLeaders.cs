using Coterie.Host.Admin;

namespace Coterie.WebConsole.Lab;

/// <summary>The status of a node that answered.</summary>
/// <param name="IsAlone">The node has been up for a while, and does not see a majority of the nodes as up.</param>
/// <param name="Leads">The number of Raft groups that the node leads in their latest known term.</param>
/// <param name="Sickness">The causes of sickness that the node reports.</param>
public readonly record struct LabHealth(bool IsReady, bool IsAlone, int Leads, IReadOnlyList<string> Sickness);

/// <summary>Polls the nodes' admin addresses for readiness and Raft leadership, for the console's lab and the command-line lab.</summary>
/// <param name="timeout">The timeout of one request to a node.</param>
public sealed class LabLeaders(TimeSpan timeout, TimeProvider time) : IDisposable
{
    /// <summary>A node that has been up for less than this may not have heard from its peers yet.</summary>
    private const double SettledSeconds = 5;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>An emulated node can take minutes to restart.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);

    /// <summary>The lab continues with a sick node after this long, since the sickness may not be the lab's doing.</summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(20);

    private readonly AdminClient _admin = new(timeout);

    /// <returns>The status of each node that answered, and the number of Raft groups.</returns>
    public async Task<(Dictionary<string, LabHealth> Nodes, int Groups)> AskAsync(
        IReadOnlyList<ConsoleNode> places, CancellationToken cancellationToken)
    {
        var reports = await ReportsAsync(places, cancellationToken);
        var leaders = new GroupLeaders(reports.OfType<StatusReport>());
        var nodes = new Dictionary<string, LabHealth>(StringComparer.Ordinal);
        for (var i = 0; i < places.Count; i++)
        {
            if (reports[i] is { } report)
            {
                nodes[places[i].Name] = new LabHealth(report.Ready, IsAlone(report), leaders.LedBy(report), report.Sickness ?? []);
            }
        }

        return (nodes, leaders.Groups);
    }

    /// <summary>Waits until every Raft group's members agree on its leader, and returns the node that leads the most groups.</summary>
    /// <exception cref="IOException">They did not agree in time.</exception>
    public async Task<ConsoleNode> LeaderAsync(IReadOnlyList<ConsoleNode> places, CancellationToken cancellationToken)
    {
        const string What = "every group has a leader that all its members know";
        return AgreedLeader(places, await UntilAsync(places, What, all => AgreedLeader(places, all) is not null, cancellationToken))!;
    }

    /// <summary>Waits until every node serves clients and sees all others as up, and for a while longer until none is sick.</summary>
    /// <exception cref="IOException">They were not ready in time.</exception>
    public Task ReadyAsync(IReadOnlyList<ConsoleNode> places, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        return UntilAsync(places, "all nodes are ready and see each other", reports => reports.All(IsReady), cancellationToken);

        bool IsReady(StatusReport? report) => report is { Ready: true }
            && report.Nodes.All(node => node.Up && (node.Sickness is null or [] || time.GetElapsedTime(started) > HealthTimeout));
    }

    /// <returns>The node's status, or null if it does not answer.</returns>
    public static async Task<StatusReport?> ReportAsync(AdminClient admin, ConsoleNode place, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.GetAsync(place.Admin, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    public void Dispose() => _admin.Dispose();

    private static bool IsAlone(StatusReport report) =>
        !report.Ready && report.UptimeSeconds > SettledSeconds && 2 * report.Nodes.Count(static node => node.Up) <= report.Nodes.Count;

    private static ConsoleNode? AgreedLeader(IReadOnlyList<ConsoleNode> places, StatusReport?[] reports)
    {
        var groups = reports.SelectMany(static report => report?.Groups ?? []).GroupBy(static group => group.Id).ToList();
        if (groups.Count == 0 || groups.Any(static members =>
            members.Count() < members.First().Members.Count || members.Select(static member => member.Leader).Distinct().Count() != 1))
        {
            return null;
        }

        var most = groups.GroupBy(static members => members.First().Leader).MaxBy(static led => led.Count())!.Key;
        var index = Array.FindIndex(reports, report => report?.Node == most);
        return most is null || index < 0 ? null : places[index];
    }

    private async Task<StatusReport?[]> UntilAsync(
        IReadOnlyList<ConsoleNode> places, string what, Func<StatusReport?[], bool> condition, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        StatusReport?[] reports;
        while (!condition(reports = await ReportsAsync(places, cancellationToken)))
        {
            if (time.GetElapsedTime(started) >= WaitTimeout)
            {
                throw new IOException($"timed out after {WaitTimeout.TotalSeconds} s waiting until {what}");
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return reports;
    }

    private Task<StatusReport?[]> ReportsAsync(IReadOnlyList<ConsoleNode> places, CancellationToken cancellationToken) =>
        Task.WhenAll(places.Select(place => ReportAsync(_admin, place, cancellationToken)));
}
