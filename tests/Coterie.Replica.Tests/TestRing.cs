using System.Collections.Immutable;
using System.Net;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests;

/// <summary>Changes the members, tokens and tables of a <see cref="ReplicaFixture"/>. Tokens are in the order of the members.</summary>
internal static class TestRing
{
    public static readonly NodeId Fourth = new(new Guid(4, 0, 0, new byte[8]));

    private static readonly NodeId[] Members = [Self, Second, Third, Fourth];

    /// <summary>Sets the tokens as if the cluster had been founded with them. A member with null has none.</summary>
    public static void Place(this ReplicaFixture replica, params long?[] tokens) => replica.Change(metadata => metadata with
    {
        FormatLevel = FormatLevel.Newest,
        Nodes = Members.Zip(tokens).ToImmutableSortedDictionary(static one => one.First, static one =>
        {
            var address = new IPEndPoint(IPAddress.Loopback, 7_000 + Array.IndexOf(Members, one.First));
            return new NodeInfo(one.First, address, address, address, "dc1", "r1", one.Second is { } token ? [new Token(token)] : []);
        }),
    });

    public static void BeginMove(this ReplicaFixture replica, params long?[] tokens) => replica.Commit(new BeginRingChange(
        replica.Current.Ring.Epoch,
        Members.Zip(tokens).Where(static one => one.Second is not null)
            .ToImmutableSortedDictionary(static one => one.First, static one => ImmutableArray.Create(new Token(one.Second!.Value)))));

    public static void Step(this ReplicaFixture replica, RingMove move) =>
        replica.Commit(new StepRingChange(replica.Current.Ring.Epoch, move));

    public static void Commit(this ReplicaFixture replica, MetadataChange change) => replica.Change(metadata =>
    {
        var outcome = MetadataTransition.Apply(metadata, change);
        Assert.True(outcome.Changed, outcome.ToString());
        return outcome.Metadata;
    });

    public static void ChangeKeyspace(this ReplicaFixture replica, Func<KeyspaceSchema, KeyspaceSchema> change) =>
        replica.Change(metadata => metadata with { Keyspaces = metadata.Keyspaces.SetItem("ks", change(metadata.Keyspaces["ks"])) });

    /// <summary>Adds a table to the fixture's keyspace, or to a new keyspace with that many copies.</summary>
    public static StorageId AddTable(this ReplicaFixture replica, int? copies = null)
    {
        var (metadata, id) = (replica.Current, new StorageId(replica.Current.NextStorageId));
        var keyspace = copies is { } count ? new KeyspaceSchema($"ks{id.Value}", new SimpleStrategy(count)) : metadata.Keyspaces["ks"];
        var columns = metadata.Keyspaces["ks"].Tables["t"].Columns;
        var table = new TableSchema(keyspace.Name, $"t{id.Value}", Guid.Empty, id, columns, TableOptions.Default);
        keyspace = keyspace with { Tables = keyspace.Tables.Add(table.Name, table) };
        replica.Change(now => now with { NextStorageId = id.Value + 1, Keyspaces = now.Keyspaces.SetItem(keyspace.Name, keyspace) });
        return id;
    }

    public static ReplicaGroup GroupAt(this ReplicaFixture replica, long token) =>
        new ReplicaMaps(replica, "dc1").For("ks")!.GroupOf(new Token(token))!;

    /// <summary>Runs an exchange of the token's group with each peer.</summary>
    public static async Task ExchangeAsync(this ReplicaFixture replica, long token, params NodeId[] peers)
    {
        foreach (var peer in peers)
        {
            await replica.Horizons.Exchanges.BeginAsync(Table, replica.GroupAt(token), peer, Now, null, default);
            Assert.True(await replica.Horizons.Exchanges.EndAsync(Table, replica.GroupAt(token), peer, Now));
        }
    }

    /// <summary>Returns a view of the cluster for code that sends no message.</summary>
    public static ClusterContext ClusterWith(this ReplicaFixture replica, NodeId[] down) => new()
    {
        Self = Self,
        Metadata = replica,
        Maps = new ReplicaMaps(replica, "dc1"),
        Liveness = new FixedLiveness(down),
        Time = replica.Time,
        Receipts = new(replica.Time),
        Messenger = null!,
        CatchUpAsync = null!,
        Ids = null!,
    };

    private sealed class FixedLiveness(NodeId[] down) : ILiveness
    {
        public event Action<NodeId, bool>? Changed
        {
            add { }
            remove { }
        }

        public bool IsAlive(NodeId node) => !down.Contains(node);
    }
}
