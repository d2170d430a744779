namespace Coterie.Host.Admin;

/// <summary>Determines the leaders of the Raft groups from the members' own status reports. Pure.</summary>
public sealed class GroupLeaders
{
    private readonly Dictionary<string, long> _terms;

    public GroupLeaders(IEnumerable<StatusReport> reports)
    {
        var all = reports.SelectMany(static report => report.Groups).ToList();
        _terms = all.GroupBy(static group => group.Id).ToDictionary(static same => same.Key, static same => same.Max(static group => group.Term));
        Led = all.Where(Leads).Select(static group => group.Id).Distinct().Count();
    }

    /// <summary>The number of Raft groups that any member reports.</summary>
    public int Groups => _terms.Count;

    /// <summary>The number of Raft groups that have a leader.</summary>
    public int Led { get; }

    /// <summary>Returns the number of Raft groups that a node leads.</summary>
    public int LedBy(StatusReport report) => report.Groups.Count(Leads);

    /// <summary>Whether the reporting member is the current leader. A deposed leader may still claim the role, in an older term.</summary>
    public bool Leads(GroupReport group) => group.Role == "Leader" && group.Term == _terms[group.Id];
}
