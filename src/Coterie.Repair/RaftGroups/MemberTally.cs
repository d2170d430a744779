using System.Collections.Immutable;
using Coterie.Model.Messages;
using Coterie.Model.Schema;

namespace Coterie.Repair.RaftGroups;

/// <summary>Adds up the digests of one pass over a Raft group's rows, and decides which members a majority has outvoted. Pure.</summary>
/// <remarks>
/// The same majority must agree on every page. If each page could have a different majority, a member could be refilled from a member that
/// is wrong on another page, and that wrong row would then have a majority.
/// </remarks>
internal sealed class MemberTally(ImmutableArray<NodeId> members)
{
    private readonly Dictionary<NodeId, UInt128> _sums = [];
    private readonly Dictionary<NodeId, string> _missed = [];
    private readonly List<TableSchema> _differing = [];

    /// <summary>The tables of which two members have given different digests.</summary>
    public IReadOnlyList<TableSchema> Differing => _differing;

    /// <summary>The members that were left out of some page, each with the reason.</summary>
    public IReadOnlyDictionary<NodeId, string> Missed => _missed;

    /// <summary>The members that differ from an agreeing majority of all members. Empty if there is no such majority.</summary>
    public ImmutableArray<NodeId> Outvoted
    {
        get
        {
            var complete = members.RemoveAll(_missed.ContainsKey);
            var majority = complete.GroupBy(_sums.GetValueOrDefault).FirstOrDefault(same => same.Count() > members.Length / 2);
            return majority is null ? [] : complete.RemoveRange(majority);
        }
    }

    /// <param name="digests">The digests of one page. Every other member must have been reported with <see cref="Miss"/>.</param>
    public void Add(TableSchema table, IReadOnlyDictionary<NodeId, PageDigest> digests)
    {
        foreach (var (member, digest) in digests)
        {
            _sums[member] = _sums.GetValueOrDefault(member) + digest.Hash;
        }

        var differs = digests.Values.DistinctBy(static digest => digest.Hash).Count() > 1;
        if (differs && !_differing.Exists(known => known.StorageId == table.StorageId))
        {
            _differing.Add(table);
        }
    }

    public void Miss(NodeId member, string reason) => _missed.TryAdd(member, reason);
}
