using System.Collections.Immutable;
using Coterie.Model.Items;
using Coterie.Model.Types;

namespace Coterie.Model.Schema;

/// <summary>Where the copies of a key go.</summary>
public abstract record ReplicationStrategy
{
    /// <summary>
    /// The replication factor in each data centre, for the arithmetic of quorums. SimpleStrategy knows no data centres: its whole factor stands under the one of who asks, so that LOCAL_QUORUM means a
    /// majority of all, as in Cassandra.
    /// </summary>
    public ImmutableSortedDictionary<string, int> FactorsSeenFrom(string datacenter) => this switch
    {
        NetworkTopologyStrategy topology => topology.ReplicationFactors,
        SimpleStrategy simple => ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal).Add(datacenter, simple.ReplicationFactor),
        _ => throw new InvalidOperationException($"The strategy {this} is not known."),
    };
}

/// <summary>N copies on the next N nodes of the ring, racks and data centres ignored.</summary>
public sealed record SimpleStrategy(int ReplicationFactor) : ReplicationStrategy;

/// <summary>So many copies in each data centre named, on distinct racks as far as there are any.</summary>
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

/// <summary>How the replicas of a keyspace agree. Part of the format of the metadata: numbers are never reused.</summary>
public enum KeyspaceConsistency : byte
{
    /// <summary>Leaderless: any replica takes a write, and they find each other again.</summary>
    Eventual = 0,

    /// <summary>Leader-based: the writes of a group of replicas are put in one order by Raft.</summary>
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

    /// <summary>What ALTER KEYSPACE asked for and rows have still to move for; null: they are where they should be.</summary>
    public ReplicationStrategy? ToCome { get; init; }

    /// <summary>The replication as users have last given it, and are shown it.</summary>
    public ReplicationStrategy Asked => ToCome ?? Replication;

    /// <summary>What CREATE TYPE has made, by name, not frozen. Tables and other types hold them as they are here.</summary>
    public ImmutableSortedDictionary<string, UserType> Types { get; init; } = NoTypes;

    private static ImmutableSortedDictionary<string, UserType> NoTypes { get; } = ImmutableSortedDictionary.Create<string, UserType>(StringComparer.Ordinal);

    /// <summary>Tables that were dropped or truncated and can come back, by the names that they have meanwhile (<see cref="Model.Metadata.Drops.DroppedNames"/>).</summary>
    public ImmutableSortedDictionary<string, DroppedTable> Dropped { get; init; } = NothingDropped;

    /// <summary>Of a keyspace among <see cref="Metadata.ClusterMetadata.DroppedKeyspaces"/>.</summary>
    public DateTimeOffset DroppedAt { get; init; }

    private static ImmutableSortedDictionary<string, DroppedTable> NothingDropped { get; } = ImmutableSortedDictionary.Create<string, DroppedTable>(StringComparer.Ordinal);

    public bool IsLeaderBased => Consistency == KeyspaceConsistency.Global;

    /// <summary>The tables that clients are told of: not those that hold the entries of item indexes, or the records of transactions.</summary>
    public IEnumerable<TableSchema> Shown => Tables.Values.Where(static table => !ItemSchema.IsInternal(table));

    /// <summary>All tables whose rows are kept: <see cref="Dropped"/> are among <see cref="Tables"/>.</summary>
    public KeyspaceSchema Stored() => Dropped.IsEmpty ? this
        : this with { Tables = Tables.AddRange(Dropped.Select(static pair => KeyValuePair.Create(pair.Key, pair.Value.Table))), Dropped = NothingDropped };

    public KeyspaceSchema WithName(string name) => this with
    {
        Name = name,
        Tables = Tables.SetItems(Tables.Select(pair => KeyValuePair.Create(pair.Key, pair.Value.WithName(name, pair.Key)))),
        Dropped = Dropped.SetItems(Dropped.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with { Table = pair.Value.Table.WithName(name, pair.Key) }))),
        Types = Types.SetItems(Types.Select(pair => KeyValuePair.Create(pair.Key, (UserType)pair.Value.In(name)))),
    };
}
