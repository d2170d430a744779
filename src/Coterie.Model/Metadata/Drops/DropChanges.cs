using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Metadata.Drops;

/// <summary>A metadata change that restores a dropped keyspace or table, or deletes it permanently.</summary>
public abstract record DropChange : MetadataChange
{
    public override FormatLevel LeastLevel => MembershipChange.Since;
}

/// <summary>Restores a dropped keyspace with its tables.</summary>
/// <param name="Name">The dropped name, in the form of <see cref="DroppedNames"/>.</param>
/// <param name="To">The name of the restored keyspace.</param>
public sealed record UndropKeyspace(string Name, string To) : DropChange;

/// <summary>Restores a dropped table. If its keyspace was dropped, that is restored too, but the other tables stay dropped.</summary>
/// <param name="ToKeyspace">The table's keyspace, or the new name for that keyspace if it was dropped.</param>
/// <param name="Id">The table's own id if it can keep that (<see cref="TableIds"/>), or else a new one.</param>
public sealed record UndropTable(DroppedName Name, string ToKeyspace, string To, Guid Id) : DropChange;

/// <summary>Permanently deletes dropped keyspaces or tables and frees their space. Unknown names are ignored.</summary>
public sealed record ForgetDropped(ImmutableArray<DroppedName> Names) : DropChange;

/// <summary>Names a dropped keyspace, or a table that was dropped alone or with its keyspace.</summary>
/// <param name="Table">Null for the whole keyspace.</param>
public readonly record struct DroppedName(string Keyspace, string? Table)
{
    public override string ToString() => Table is null ? Keyspace : $"{Keyspace}.{Table}";
}
