using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Metadata.Drops;

/// <summary>A change of what was dropped: it comes back, or goes for good.</summary>
public abstract record DropChange : MetadataChange
{
    public override FormatLevel LeastLevel => MembershipChange.Since;
}

/// <summary>A dropped keyspace comes back with its tables.</summary>
/// <param name="Name">As <see cref="DroppedNames"/> has it.</param>
/// <param name="To">Its new name.</param>
public sealed record UndropKeyspace(string Name, string To) : DropChange;

/// <summary>A dropped table comes back. If its keyspace was dropped, that comes back around it, and the other tables stay dropped.</summary>
/// <param name="ToKeyspace">The keyspace where it lies, or the new name of a dropped one.</param>
/// <param name="Id">The new id that drivers see: what was truncated has the id of a table that is there.</param>
public sealed record UndropTable(DroppedName Name, string ToKeyspace, string To, Guid Id) : DropChange;

/// <summary>The rows go, and the space that they take. Passes over what is not there.</summary>
public sealed record ForgetDropped(ImmutableArray<DroppedName> Names) : DropChange;

/// <summary>Names a dropped keyspace, or a table that was dropped alone or with its keyspace.</summary>
/// <param name="Table">Null: the whole keyspace.</param>
public readonly record struct DroppedName(string Keyspace, string? Table)
{
    public override string ToString() => Table is null ? Keyspace : $"{Keyspace}.{Table}";
}
