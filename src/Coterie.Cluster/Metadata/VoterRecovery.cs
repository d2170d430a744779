using System.Buffers.Binary;
using System.Net;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>Makes a voter that lost its store, or whose store has gone back, abstain from the Paxos instances in which it may have promised
/// or accepted; otherwise two values could be chosen. See docs/decisions/0007-complete-or-incomplete.md.</summary>
/// <remarks>
/// <para>From format level 7, the voter proposes a log entry that records the loss (<see cref="LoseVotes"/>), and the other voters decide it alone. Voting in
/// an instance requires having applied all earlier entries, and this entry did not exist before the loss. So the voter cannot have voted in any later instance,
/// and may vote in all of them, however the voter set changes.</para>
/// <para>Below level 7 the voters never change. If this voter took part in instance e, it had applied e − 1, so a majority had accepted e − 1, and each of
/// those voters had applied e − 2. Any majority that excludes this voter contains one of them. So e is at most the highest epoch applied in such a majority,
/// plus two.</para>
/// <para>With two voters, no majority excludes this voter, and none is needed: every quorum contains the other voter, which remembers all chosen values and
/// whose promises bind every attempt.</para>
/// </remarks>
internal sealed class VoterRecovery
{
    private const string Key = "amnesia";
    private const string OutdatedKey = "outdated";
    private const long Unknown = -1;
    private readonly IMetadataStore _store;
    private long _until;
    private volatile bool _isOutdated;

    /// <exception cref="MalformedDataException">The stored value is not an epoch.</exception>
    public VoterRecovery(IMetadataStore store)
    {
        _store = store;
        _isOutdated = store.Get(OutdatedKey) is not null;
        _until = store.Get(Key) switch
        {
            null => 0,
            { Length: sizeof(long) } value => BinaryPrimitives.ReadInt64BigEndian(value),
            var value => throw new MalformedDataException($"amnesia of {value.Length} bytes"),
        };
    }

    /// <summary>Whether the epoch up to which this voter must abstain is still unknown.</summary>
    public bool IsUnresolved => HasLostStore || _isOutdated;

    /// <summary>Whether the node has resumed its identity with an empty store, and that loss is not recorded yet.</summary>
    public bool HasLostStore => Volatile.Read(ref _until) == Unknown;

    /// <summary>The last epoch from which this voter abstains: zero if it has lost no store, and null while that is unknown.</summary>
    public Epoch? LostAt => IsUnresolved ? null : new Epoch(Volatile.Read(ref _until));

    /// <summary>Whether the member was replaced later than this store recovered from any loss of its own.</summary>
    public bool IsReplaced(NodeId self, ClusterMetadata metadata) =>
        Volatile.Read(ref _until) is var until and not Unknown && metadata.Nodes.GetValueOrDefault(self)?.ReplacedAt.Value > until;

    /// <summary>Records that the node lost its store. Must be durable before the node resumes its id and can vote.</summary>
    public static Task BeginAsync(IMetadataStore store) => store.PutAsync(Key, Encode(Unknown));

    /// <summary>
    /// Records that the store is an earlier copy, which lacks its later votes. Unlike an empty store, it replaces no other, and stays
    /// replaced if it was.
    /// </summary>
    public static Task BeginOutdatedAsync(IMetadataStore store) => store.PutAsync(OutdatedKey, new byte[] { 1 });

    /// <param name="epoch">The epoch being voted on.</param>
    /// <param name="before">The previous epoch's metadata, which names the voters.</param>
    public bool AbstainsFrom(Epoch epoch, ClusterMetadata before) =>
        IsUnresolved ? !before.IsBootstrapped || before.Voters.Length > 2 : epoch.Value <= Volatile.Read(ref _until);

    /// <summary>Below format level 7, the last epoch from which this node must abstain; null if too few voters replied.</summary>
    /// <param name="metadata">This node's metadata, after catching up.</param>
    /// <param name="self">This node's peer address.</param>
    /// <param name="applied">The applied epoch of each other voter that replied, by address.</param>
    public static long? Until(ClusterMetadata metadata, IPEndPoint self, IReadOnlyDictionary<IPEndPoint, Epoch> applied)
    {
        var voters = metadata.Voters;
        if (!voters.Contains(self) || voters.Length <= 2)
        {
            return 0;
        }

        var heard = voters.Where(voter => !voter.Equals(self) && applied.ContainsKey(voter)).ToList();
        return heard.Count < ReplicaCounts.Majority(voters.Length)
            ? null
            : Math.Max(metadata.Epoch.Value, heard.Max(voter => applied[voter].Value)) + 2;
    }

    /// <exception cref="IOException">The value could not be made durable; the node continues to abstain.</exception>
    public async Task ResolveAsync(long until)
    {
        // An outdated store keeps its number, which decides whether it is replaced. It has applied the entry that records its loss, and
        // so cannot vote on that epoch or an earlier one anyway.
        until = _isOutdated && !HasLostStore ? Volatile.Read(ref _until) : until;
        await _store.ReplaceAsync(Key, Encode(until), _isOutdated ? [OutdatedKey] : []);
        Volatile.Write(ref _until, until);
        _isOutdated = false;
    }

    private static byte[] Encode(long until)
    {
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, until);
        return value;
    }
}
