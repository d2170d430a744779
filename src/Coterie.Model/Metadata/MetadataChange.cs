using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Items;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Metadata;

/// <summary>
/// One entry of the metadata log: a small change, decided by consensus, applied by a pure function to the value before it.
/// A change says what the user asked for, never what follows from it, so it is decided again when another entry came first.
/// </summary>
public abstract record MetadataChange
{
    /// <summary>The format level that brought it: below it members of an older program may be there, which cannot read it.</summary>
    public virtual FormatLevel LeastLevel => FormatLevel.Zero;

    /// <summary>The change as it is proposed: applying it must give the same everywhere, so it brings the time that it needs.</summary>
    /// <param name="level">Of the cluster: members of an older program must be able to read the change.</param>
    public virtual MetadataChange At(DateTimeOffset now, FormatLevel level) => this;
}

/// <summary>The first entry: nodes, even tokens, a random cluster id.</summary>
public sealed record FormCluster(ClusterId ClusterId, string ClusterName, ImmutableArray<NodeInfo> Nodes) : MetadataChange
{
    /// <summary>The greatest that all of the nodes read.</summary>
    public FormatLevel FormatLevel { get; init; }
}

/// <summary>From this entry on the forms of a greater level are stored and sent. It is proposed when every member reads them; there is no way back.</summary>
public sealed record RaiseFormatLevel(FormatLevel Level) : MetadataChange;

/// <summary>A member is at other addresses than before: it was stopped, and started with these. Its place among the voters goes with it. From format level 2 on.</summary>
public sealed record ChangeAddresses(NodeId Node, IPEndPoint PeerAddress, IPEndPoint CqlAddress, IPEndPoint AdminAddress) : MetadataChange
{
    /// <summary>The format level that brought it. Members of an older program cannot read it.</summary>
    public static FormatLevel Since { get; } = new(2);

    public override FormatLevel LeastLevel => Since;
}

public sealed record CreateKeyspace(KeyspaceSchema Keyspace, bool IfNotExists) : MetadataChange;

/// <summary>Null: that is left as it is. A keyspace with tables keeps its consistency.</summary>
public sealed record AlterKeyspace(string Name, bool IfExists, ReplicationStrategy? Replication, bool? DurableWrites, KeyspaceConsistency? Consistency) : MetadataChange;

public sealed record DropKeyspace(string Name, bool IfExists) : DroppingChange;

/// <summary>The storage id inside <see cref="Table"/> is ignored: applying the entry gives it the next one.</summary>
public sealed record CreateTable(TableSchema Table, bool IfNotExists) : MetadataChange
{
    public override FormatLevel LeastLevel => Table.Options.Items is not null ? ItemRole.Since : Table.Columns.Select(static column => column.Type.LeastLevel).DefaultIfEmpty().Max();
}

/// <summary>Changes the columns or the options of a table. What is stored stays as it is.</summary>
public sealed record AlterTable(string Keyspace, string Name, bool IfExists, TableAlteration Alteration) : MetadataChange
{
    /// <summary>The format level that brought it, and with it the columns that were dropped.</summary>
    public static FormatLevel Since { get; } = new(4);

    public override FormatLevel LeastLevel => Alteration is AddColumns add ? add.Columns.Select(static column => column.Type.LeastLevel).Append(Since).Max() : Since;

    /// <summary>From level 9, a time that the statement gives keeps its microseconds.</summary>
    public override MetadataChange At(DateTimeOffset now, FormatLevel level) => Alteration is DropColumns drop && (drop.DroppedAt is null || level < new FormatLevel(9))
        ? this with { Alteration = drop with { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds((drop.DroppedAt ?? now).ToUnixTimeMilliseconds()) } }
        : this;
}

/// <summary>The storage id of the index is ignored: applying the entry gives it the next one. So is an empty name: it is made of the table's and the column's.</summary>
public sealed record CreateIndex(string Keyspace, string Table, IndexSchema Index, bool IfNotExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

public sealed record DropIndex(string Keyspace, string Name, bool IfExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

/// <summary>Makes a user-defined type.</summary>
public sealed record CreateType(UserType Type, bool IfNotExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

/// <summary>Adds a field to a user-defined type or renames some, and with it in all tables and types that use it. What is stored stays as it is.</summary>
public sealed record AlterType(string Keyspace, string Name, bool IfExists, TypeAlteration Alteration) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

public sealed record DropType(string Keyspace, string Name, bool IfExists) : MetadataChange
{
    public override FormatLevel LeastLevel => AlterTable.Since;
}

public sealed record DropTable(string Keyspace, string Name, bool IfExists) : DroppingChange;

/// <summary>Gives the table a new storage id: what was written before, or arrives late, is under the old one.</summary>
public sealed record TruncateTable(string Keyspace, string Name) : DroppingChange;
