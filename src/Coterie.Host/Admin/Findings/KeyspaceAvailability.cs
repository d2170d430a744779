using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>
/// The consistency levels at which one keyspace can be written and read now. Findings list only what fails, so during an outage this shows
/// what clients can still use.
/// </summary>
/// <param name="Writes">For ONE, QUORUM and each data centre's LOCAL_QUORUM, the fraction of the keys that can be written.</param>
/// <param name="Reads">The same for reads.</param>
internal sealed record KeyspaceAvailability(
    string Keyspace, IReadOnlyDictionary<string, double> Writes, IReadOnlyDictionary<string, double> Reads)
{
    private const string One = "ONE";
    private const string Quorum = "QUORUM";

    /// <summary>
    /// Returns one entry for each keyspace that has tables, sorted by name. The list is empty if the placement is unknown.
    /// </summary>
    public static List<KeyspaceAvailability> Of(ClusterSurvey survey) =>
    [
        .. from layout in survey.Placement?.Layouts ?? []
           from keyspace in layout.Keyspaces
           group layout by keyspace into layouts
           let isLeaderBased = survey.Placement!.LeaderBased.Contains(layouts.Key)
           select new KeyspaceAvailability(
               layouts.Key,
               Shares(survey, layouts, isLeaderBased ? VoteTrouble : WriteTrouble, worksAtOne: !isLeaderBased),
               Shares(survey, layouts, ReadTrouble, worksAtOne: true)) into one
           orderby one.Keyspace
           select one,
    ];

    /// <summary>
    /// Returns a sentence for each group of keyspaces in the same state. Returns none while all members can serve reads and writes.
    /// A keyspace with lost rows gets none, since those fail at every level.
    /// </summary>
    public static IEnumerable<string> Describe(ClusterSurvey survey) =>
        from one in survey.Members.Any(IsMissing) ? Of(survey) : []
        where !HasLostRows(survey, one.Keyspace)
        group one.Keyspace by one.Describe() into same
        select $"In {List(same)}, {same.Key}";

    private static bool HasLostRows(ClusterSurvey survey, string keyspace) => (survey.Newest?.Losses ?? [])
        .Any(loss => loss.HasNoCopy && loss.Tables.Any(table => table.StartsWith($"{keyspace}.", StringComparison.Ordinal)));

    private static bool IsMissing(Member member) => !member.Peer.Removed && VoteTrouble(member) is not null;

    /// <summary>
    /// Why the member cannot serve reads; null if it can. A member that is starting reports itself as up, so that
    /// state needs a separate check.
    /// </summary>
    private static Trouble? ReadTrouble(Member member) => member.Report?.Serving == false ? Trouble.Starting : member.ReadTrouble;

    private static Trouble? WriteTrouble(Member member) => member.Report switch
    {
        { Serving: false } => Trouble.Starting,
        { FloorsAhead: > 0 } => Trouble.Refusing,
        _ => member.WriteTrouble,
    };

    /// <summary>Why the member cannot count toward a Raft group's majority, as it cannot while it recovers a lost store.</summary>
    private static Trouble? VoteTrouble(Member member) => WriteTrouble(member) ?? member.ReadTrouble;

    /// <summary>Computes, for each consistency level, the fraction of the keys for which enough replicas are available.</summary>
    /// <param name="worksAtOne">False if requests at ONE need a quorum too, as writes to a Raft group do.</param>
    private static OrderedDictionary<string, double> Shares(
        ClusterSurvey survey, IEnumerable<LayoutReport> layouts, Func<Member, Trouble?> troubleOf, bool worksAtOne)
    {
        var all = layouts.Single(static layout => layout.Level == Quorum).Quorums;
        var shares = new OrderedDictionary<string, double>(StringComparer.Ordinal)
        {
            [One] = ShareOf(worksAtOne ? all.Select(static quorum => quorum with { Needed = 1 + quorum.ExtraForOne }) : all),
        };
        foreach (var layout in layouts.OrderBy(static layout => layout.Level, StringComparer.Ordinal))
        {
            shares[layout.Level] = ShareOf(layout.Quorums);
        }

        return shares;

        double ShareOf(IEnumerable<QuorumReport> quorums)
        {
            var lost = quorums.Where(quorum => QuorumFindings.Spare(survey, quorum, troubleOf) < 0).Sum(static quorum => quorum.Share);
            return Math.Round(Math.Max(0, 1 - lost), 6);
        }
    }

    /// <summary>Names the levels that work for all keys or, if none does, the share of the keys that work at ONE.</summary>
    private static string Describe(IReadOnlyDictionary<string, double> shares) =>
        shares.Where(static level => level.Value == 1).Select(static level => level.Key).ToList() is [_, ..] levels
            ? $"still work at {List(levels)}"
            : shares[One] > 0 ? $"still work at {One} for {Percent(Math.Min(shares[One], 0.99))} of the keys" : "fail";

    private string Describe()
    {
        var (writes, reads) = (Describe(Writes), Describe(Reads));
        return writes == reads ? $"writes and reads {writes}" : $"reads {reads}, and writes {writes}";
    }
}
