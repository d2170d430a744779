using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Types;

namespace Coterie.Model.Schema;

/// <summary>Determines where a key's replicas are placed.</summary>
public abstract record ReplicationStrategy
{
    /// <summary>The replication factor in each data centre, for quorum arithmetic. SimpleStrategy has no data centres, so its whole factor is listed under the
    /// given data centre. LOCAL_QUORUM then means a majority of all replicas, as in Cassandra.</summary>
    public ImmutableSortedDictionary<string, int> FactorsSeenFrom(string datacenter) => this switch
    {
        NetworkTopologyStrategy topology => topology.ReplicationFactors,
        SimpleStrategy simple => ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal).Add(datacenter, simple.ReplicationFactor),
        _ => throw new InvalidOperationException($"The strategy {this} is not known."),
    };
}

/// <summary>N copies on the next N nodes of the ring, racks and data centres ignored.</summary>
public sealed record SimpleStrategy(int ReplicationFactor) : ReplicationStrategy;

/// <summary>A replication factor for each data centre, with replicas on distinct racks where possible.</summary>
public sealed record NetworkTopologyStrategy(ImmutableSortedDictionary<string, int> ReplicationFactors) : ReplicationStrategy
{
    public bool Equals(NetworkTopologyStrategy? other) => other is not null && ReplicationFactors.SequenceEqual(other.ReplicationFactors);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        foreach (var (datacenter, factor) in ReplicationFactors)
        {
            hash.Add(datacenter, StringComparer.Ordinal);
            hash.Add(factor);
        }

        return hash.ToHashCode();
    }
}

/// <summary>A keyspace's replication protocol. Part of the metadata format: numbers are never reused.</summary>
public enum KeyspaceConsistency : byte
{
    /// <summary>Leaderless: any replica accepts a write, and replicas converge eventually.</summary>
    Eventual = 0,

    /// <summary>Leader-based: Raft orders the writes of each replica group.</summary>
    Global = 1,
}

public sealed record KeyspaceSchema(
    string Name,
    ReplicationStrategy Replication,
    bool DurableWrites,
    ImmutableSortedDictionary<string, TableSchema> Tables)
{
    public KeyspaceSchema(string name, ReplicationStrategy replication)
        : this(name, replication, true, ImmutableSortedDictionary.Create<string, TableSchema>(StringComparer.Ordinal))
    {
    }

    public KeyspaceConsistency Consistency { get; init; }

    /// <summary>The replication requested by ALTER KEYSPACE while data still has to move; null if no change is pending.</summary>
    public ReplicationStrategy? PendingReplication { get; init; }

    /// <summary>The replication that users last requested, and that is shown to them.</summary>
    public ReplicationStrategy RequestedReplication => PendingReplication ?? Replication;

    /// <summary>The data centres whose requested factor nobody chose, and is below three (<see cref="ProvisionalFactors"/>).</summary>
    public ImmutableSortedSet<string> Provisional { get; init; } = ProvisionalFactors.None;

    /// <summary>The user-defined types by name, not frozen. Tables and other types embed these same definitions.</summary>
    public ImmutableSortedDictionary<string, UserType> Types { get; init; } = NoTypes;

    private static ImmutableSortedDictionary<string, UserType> NoTypes { get; } = ImmutableSortedDictionary.Create<string, UserType>(StringComparer.Ordinal);

    /// <summary>Dropped or truncated tables that can be restored, by their dropped names (<see cref="Metadata.Drops.DroppedNames"/>).</summary>
    public ImmutableSortedDictionary<string, DroppedTable> Dropped { get; init; } = NothingDropped;

    /// <summary>The drop time of a keyspace in <see cref="ClusterMetadata.DroppedKeyspaces"/>.</summary>
    public DateTimeOffset DroppedAt { get; init; }

    private static ImmutableSortedDictionary<string, DroppedTable> NothingDropped { get; } = ImmutableSortedDictionary.Create<string, DroppedTable>(StringComparer.Ordinal);

    /// <summary>Whether <c>coterie dev</c> checks its start with this keyspace. It has one copy, and no data of users.</summary>
    public bool IsStartCheck => Name == "coterie_check";

    public bool IsLeaderBased => Consistency == KeyspaceConsistency.Global;

    /// <summary>The tables visible to clients, which excludes those for DynamoDB index entries and transaction records.</summary>
    public IEnumerable<TableSchema> VisibleTables => Tables.Values.Where(static table => !table.IsCompanion());

    /// <summary>The tables that are not dropped, with the hidden tables of their feeds.</summary>
    public IEnumerable<TableSchema> TablesInUse => Tables.Values.SelectMany(Companions.WithDerived);

    /// <summary>Returns the keyspace with all stored tables in <see cref="Tables"/>: also the dropped ones, and the hidden ones of feeds.</summary>
    public KeyspaceSchema Stored()
    {
        var all = TablesInUse.Concat(Dropped.Values.SelectMany(static dropped => Companions.WithDerived(dropped.Table))).ToList();
        return all.Count == Tables.Count
            ? this
            : this with { Tables = all.ToImmutableSortedDictionary(static table => table.Name, static table => table, StringComparer.Ordinal), Dropped = NothingDropped };
    }

    public KeyspaceSchema WithName(string name) => this with
    {
        Name = name,
        Tables = Tables.SetItems(Tables.Select(pair => KeyValuePair.Create(pair.Key, pair.Value.WithName(name, pair.Key)))),
        Dropped = Dropped.SetItems(Dropped.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with { Table = pair.Value.Table.WithName(name, pair.Key) }))),
        Types = Types.SetItems(Types.Select(pair => KeyValuePair.Create(pair.Key, (UserType)pair.Value.In(name)))),
    };
}
