using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using Coterie.Replica.Tables;

namespace Coterie.Coordinator.Tests.Searches;

/// <summary>
/// The metadata after one history of membership changes, which the product's transitions apply. Each history has one instance, so states
/// can compare it by reference. Nodes are numbered from 0, and have one token each.
/// </summary>
internal sealed class RingVersion
{
    private const string Datacenter = "a";

    private readonly Dictionary<(string Change, int Argument), RingVersion?> _next = [];
    private readonly Dictionary<(Token, ConsistencyLevel, Bits, bool), bool> _successes = [];

    private RingVersion(ClusterMetadata metadata, RingVersion? before) =>
        (Metadata, Before, Map) = (metadata, before, ReplicaMap.Create(metadata, metadata.Keyspaces["ks"], Datacenter));

    public ClusterMetadata Metadata { get; }

    public RingVersion? Before { get; }

    public ReplicaMap Map { get; }

    public Epoch Epoch => Metadata.Epoch;

    public RingStep? Step => Metadata.Ring.Change?.Step;

    public static RingVersion Formed(int nodes, int copies, FormatLevel level)
    {
        MetadataChange[] changes =
        [
            new FormCluster(new ClusterId(new Guid(1, 0, 0, new byte[8])), "test", [.. Enumerable.Range(0, nodes).Select(InfoOf)])
            {
                FormatLevel = level,
            },
            new CreateKeyspace(new KeyspaceSchema("ks", new SimpleStrategy(copies)), false),
            new CreateTable(new TestCluster().Table, false),
        ];
        return new(changes.Aggregate(ClusterMetadata.Empty, static (now, change) => MetadataTransition.Apply(now, change).Metadata), null);
    }

    /// <summary>The node's token. A row with this token has the node as its first replica.</summary>
    public static Token TokenOf(int node) => new(100 * (node + 1));

    public static int NumberOf(NodeId node)
    {
        Span<byte> bytes = stackalloc byte[16];
        return node.Value.TryWriteBytes(bytes) ? bytes[0] - 1 : -1;
    }

    public static Bits NumbersOf(IEnumerable<NodeId> nodes) => Bits.Of(nodes.Select(NumberOf));

    public bool IsMember(int node) => Metadata.Nodes.ContainsKey(TestReplicas.Node(node));

    public bool IsLeaving(int node) => Metadata.Ring.Leaving.Contains(TestReplicas.Node(node));

    public bool IsDeparting(int node) => Metadata.Ring.Departing.Contains(TestReplicas.Node(node));

    public bool IsReplica(int node, Token token) => Map.LookupForWrite(token).Contains(TestReplicas.Node(node));

    /// <summary>The version after <c>coterie leave</c>. This and the other changes return null if they change nothing.</summary>
    public RingVersion? Leave(int node) => After("leave", node, () => new RemoveNode(TestReplicas.Node(node), IsGone: false));

    public RingVersion? Keep(int node) => After("keep", node, () => new KeepNode(TestReplicas.Node(node)));

    public RingVersion? FinishLeaving(int node) => After("finish", node, () => new FinishLeaving(TestReplicas.Node(node)));

    public RingVersion? Move(RingMove move) => After("move", (int)move, () => new StepRingChange(Metadata.Ring.Epoch, move));

    /// <summary>Begins to take the ranges from leaving nodes.</summary>
    /// <param name="fillsKeptNodes">Whether a node that was kept after it had given up its ranges gets them back.</param>
    public RingVersion? BeginMove(bool fillsKeptNodes = false) => After("begin", fillsKeptNodes ? 1 : 0, () =>
    {
        var owners = Metadata.Nodes.Values.Where(static node => !node.Tokens.IsEmpty).Select(static node => node.Id).ToList();
        var staying = (fillsKeptNodes ? Metadata.Nodes.Keys : owners).Except(Metadata.Ring.Leaving).ToList();
        var tokens = staying.ToImmutableSortedDictionary(static id => id, static id => ImmutableArray.Create(TokenOf(NumberOf(id))));
        return staying.SequenceEqual(owners) ? null : new BeginRingChange(Metadata.Ring.Epoch, tokens);
    });

    /// <summary>Whether a replica with this metadata takes rows of the origin (<see cref="WriteRule"/>).</summary>
    public bool Takes(int node, Token token, in RowOrigin origin)
    {
        var bounds = new WriteBounds(
            TestReplicas.Node(node), Metadata.Ring.LeastPlaced, Metadata.FloorReset, Rules: null, default, null, IsReplica(node, token));
        return WriteRule.Decide(origin, TableStatus.InUse, bounds, now: 0) == WriteVerdict.Allowed;
    }

    /// <summary>Whether a write that was routed by this metadata has succeeded (<see cref="WriteCore"/>).</summary>
    /// <param name="hasHint">Whether a hint that counts as an acknowledgement is durable.</param>
    public bool Succeeds(Token token, ConsistencyLevel level, Bits acknowledged, bool hasHint = false)
    {
        if (!_successes.TryGetValue((token, level, acknowledged, hasHint), out var succeeds))
        {
            var (core, replicas) = (new WriteCore(), Map.LookupForWrite(token));
            var requirement = ReplicaCounts.For(level, Map.ReplicationFactors, Datacenter);
            core.Begin(replicas, requirement, [.. replicas.Nodes.Select(static _ => true)]);
            foreach (var node in acknowledged)
            {
                core.OnReply(replicas.IndexOf(TestReplicas.Node(node)), ReplyStatus.Ok);
            }

            if (hasHint)
            {
                core.HintSent();
                core.OnHint(durable: true);
            }

            _successes[(token, level, acknowledged, hasHint)] = succeeds = core.IsDecided && core.Outcome.IsSuccess;
        }

        return succeeds;
    }

    private static NodeInfo InfoOf(int node)
    {
        var address = new IPEndPoint(IPAddress.Loopback, 7_000 + node);
        return new NodeInfo(TestReplicas.Node(node), address, address, address, Datacenter, "r1", [TokenOf(node)]);
    }

    private RingVersion? After(string name, int argument, Func<MetadataChange?> create)
    {
        if (!_next.TryGetValue((name, argument), out var next))
        {
            var outcome = create() is { } change ? MetadataTransition.Apply(Metadata, change) : (ChangeOutcome?)null;
            _next[(name, argument)] = next = outcome is { Changed: true } applied ? new RingVersion(applied.Metadata, this) : null;
        }

        return next;
    }
}
