using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>
/// One entry of the metadata log: a small change, decided by consensus and applied by a pure function. It records the user's request, not
/// its effects, so it can be proposed again if another entry wins the slot.
/// </summary>
public abstract record MetadataChange
{
    /// <summary>The format level that introduced this kind of change. A cluster below that level may have nodes that cannot read the change.</summary>
    public virtual FormatLevel LeastLevel => FormatLevel.Zero;

    /// <summary>Whether the change is wanted although a region may miss it, and lose writes. Only the proposer knows it.</summary>
    public bool IgnoresAbsentNodes { get; init; }

    /// <summary>Prepares the change for proposal by embedding the current time, so that every node applies it identically.</summary>
    /// <param name="level">The cluster's format level; older nodes must be able to read the result.</param>
    public virtual MetadataChange At(DateTimeOffset now, FormatLevel level) => this;
}

/// <summary>The first log entry, which bootstraps the cluster: its nodes, evenly spaced tokens and a random cluster id.</summary>
public sealed record FormCluster(ClusterId ClusterId, string ClusterName, ImmutableArray<NodeInfo> Nodes) : MetadataChange
{
    /// <summary>The highest format level that all of the nodes can read.</summary>
    public FormatLevel FormatLevel { get; init; }

    /// <summary>The voters of this entry and of the next one.</summary>
    public ImmutableArray<IPEndPoint> Voters => [.. Nodes.Take(Limits.VotersMax).Select(static node => node.PeerAddress)];
}

/// <summary>Raises the cluster's format level. It is proposed once every member can read that level, and cannot be undone.</summary>
public sealed record RaiseFormatLevel(FormatLevel Level) : MetadataChange;

/// <summary>Records that a member has restarted with new addresses. A voter stays a voter. Since format level 2.</summary>
public sealed record ChangeAddresses(NodeId Node, IPEndPoint PeerAddress, IPEndPoint CqlAddress, IPEndPoint AdminAddress) : MetadataChange
{
    /// <summary>The format level that introduced this change. Older nodes cannot read it.</summary>
    public static FormatLevel Since { get; } = new(2);

    /// <summary>The member's name from now on; null for none.</summary>
    public MemberName? Name { get; init; }

    public override FormatLevel LeastLevel => Name is null ? Since : MemberName.Since;
}

/// <summary>Lowers all later floors to the given time (<see cref="Deletes.FloorReset"/>).</summary>
public sealed record ResetFloors(CreationTime Floor = default) : MetadataChange
{
    public static FormatLevel Since { get; } = new(10);

    /// <summary>How long after the reset writes resume. Meanwhile the nodes stop issuing future timestamps.</summary>
    public static TimeSpan Delay { get; } = TimeSpan.FromSeconds(3);

    public override FormatLevel LeastLevel => Since;

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) =>
        new ResetFloors(new CreationTime((now + Delay).ToUnixTimeMilliseconds()));
}

public sealed record CreateKeyspace(KeyspaceSchema Keyspace, bool IfNotExists) : MetadataChange
{
    public override MetadataChange At(DateTimeOffset now, FormatLevel level) =>
        level < ProvisionalFactors.Since ? this with { Keyspace = Keyspace with { Provisional = ProvisionalFactors.None } } : this;
}

/// <summary>ALTER KEYSPACE. A null option is left unchanged. <paramref name="Consistency"/> can change only while there are no tables.</summary>
public sealed record AlterKeyspace(
    string Name, bool IfExists, ReplicationStrategy? Replication, bool? DurableWrites, KeyspaceConsistency? Consistency) : MetadataChange
{
    /// <summary>The factors that are provisional afterwards. Empty for a user's statement, which chooses all of them.</summary>
    public ImmutableSortedSet<string> Provisional { get; init; } = ProvisionalFactors.None;

    public override FormatLevel LeastLevel => Provisional.IsEmpty ? FormatLevel.Zero : ProvisionalFactors.Since;
}

public sealed record DropKeyspace(string Name, bool IfExists) : DroppingChange
{
    public override string Target => Name;
}

/// <summary>CREATE TABLE. The storage id in <see cref="Table"/> is ignored: applying the entry assigns the next one.</summary>
public sealed record CreateTable(TableSchema Table, bool IfNotExists) : MetadataChange
{
    public override FormatLevel LeastLevel => Table.Options.Restore is not null ? RestoreMark.TypedSince
        : Table.Options.MaxTimeToLiveSeconds > 0 ? TableOptions.MaxTimeToLiveSince
        : Table.Options.SweepExpired != ExpirySweep.Unset ? TableOptions.SweepExpiredSince
        : Table.IsAddWins ? AddWins.Since
        : Table.Feed is not null ? FeedOptions.Since
        : Table.Options.Items is { } items ? items.LeastLevel
        : Table.Columns.Select(static column => column.Type.LeastLevel).DefaultIfEmpty().Max();
}

/// <summary>Changes a table's columns or options. Stored data is not rewritten.</summary>
public sealed record AlterTable(string Keyspace, string Name, bool IfExists, TableAlteration Alteration) : MetadataChange
{
    /// <summary>The format level that introduced ALTER TABLE and the record of dropped columns.</summary>
    public static FormatLevel Since { get; } = new(4);

    public override FormatLevel LeastLevel => Alteration switch
    {
        AddColumns add => add.Columns.Select(static column => column.Type.LeastLevel).Append(Since).Max(),
        SetTableOptions { Values.Restore: not null } => RestoreMark.TypedSince,
        SetTableOptions { Values.SweepExpired: not ExpirySweep.Unset } => TableOptions.SweepExpiredSince,
        SetTableOptions { Values.Feed: not null } => FeedOptions.Since,
        _ => Since,
    };

    /// <summary>Whether the change turns a feed on. Until a node has applied it, the writes that the node coordinates are not marked.</summary>
    public bool StartsFeed => Alteration is SetTableOptions { Values.Feed.IsOn: true };

    /// <summary>Sets the drop time of dropped columns. From format level 9, a time given in the statement keeps its microseconds.</summary>
    public override MetadataChange At(DateTimeOffset now, FormatLevel level) => Alteration is DropColumns drop && (drop.DroppedAt is null || level < new FormatLevel(9))
        ? this with { Alteration = drop with { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds((drop.DroppedAt ?? now).ToUnixTimeMilliseconds()) } }
        : this;
}

/// <summary>CREATE INDEX. Applying it assigns the storage id and, if the name is empty, derives one from the table and column.</summary>
public sealed record CreateIndex(string Keyspace, string Table, IndexSchema Index, bool IfNotExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

public sealed record DropIndex(string Keyspace, string Name, bool IfExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

/// <summary>Creates a user-defined type.</summary>
public sealed record CreateType(UserType Type, bool IfNotExists) : MetadataChange
{
    public override FormatLevel LeastLevel => Type.LeastLevel;
}

/// <summary>Adds or renames fields of a user-defined type, in all tables and types that use it. Stored data is not rewritten.</summary>
public sealed record AlterType(string Keyspace, string Name, bool IfExists, TypeAlteration Alteration) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

public sealed record DropType(string Keyspace, string Name, bool IfExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

public sealed record DropTable(string Keyspace, string Name, bool IfExists) : DroppingChange
{
    public override string Target => $"{Keyspace}.{Name}";
}

/// <summary>TRUNCATE. Gives the table a new storage id; earlier and late-arriving writes stay under the old one.</summary>
public sealed record TruncateTable(string Keyspace, string Name) : DroppingChange
{
    public override string Target => $"{Keyspace}.{Name}";
}
