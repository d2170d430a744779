using System.Buffers.Binary;
using System.Net;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Metadata;

/// <summary>Makes a voter that lost its store abstain from the Paxos instances in which it may have promised or accepted; otherwise two values could be chosen.
/// The only state is one durable epoch number. See docs/decisions/0007-complete-or-incomplete.md.</summary>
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
    private const long Unknown = -1;
    private readonly IMetadataStore _store;
    private long _until;

    /// <exception cref="MalformedDataException">The stored value is not an epoch.</exception>
    public VoterRecovery(IMetadataStore store)
    {
        _store = store;
        _until = store.Get(Key) switch
        {
            null => 0,
            { Length: sizeof(long) } value => BinaryPrimitives.ReadInt64BigEndian(value),
            var value => throw new MalformedDataException($"amnesia of {value.Length} bytes"),
        };
    }

    /// <summary>Whether the epoch up to which this voter must abstain is still unknown.</summary>
    public bool IsUnresolved => Volatile.Read(ref _until) == Unknown;

    /// <summary>The last epoch from which this voter abstains: zero if it has lost no store, and null while that is unknown.</summary>
    public Epoch? LostAt => Volatile.Read(ref _until) is var until and not Unknown ? new Epoch(until) : null;

    /// <summary>Whether the member was replaced later than this store recovered from any loss of its own.</summary>
    public bool IsReplaced(NodeId self, ClusterMetadata metadata) =>
        Volatile.Read(ref _until) is var until and not Unknown && metadata.Nodes.GetValueOrDefault(self)?.ReplacedAt.Value > until;

    /// <summary>Records that the node lost its store. Must be durable before the node resumes its id and can vote.</summary>
    public static Task BeginAsync(IMetadataStore store) => store.PutAsync(Key, Encode(Unknown));

    /// <param name="epoch">The epoch being voted on.</param>
    /// <param name="before">The previous epoch's metadata, which names the voters.</param>
    public bool AbstainsFrom(Epoch epoch, ClusterMetadata before) =>
        Volatile.Read(ref _until) is var until && (until == Unknown ? !before.IsBootstrapped || before.Voters.Length > 2 : epoch.Value <= until);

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
        await _store.PutAsync(Key, Encode(until));
        Volatile.Write(ref _until, until);
    }

    private static byte[] Encode(long until)
    {
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, until);
        return value;
    }
}
