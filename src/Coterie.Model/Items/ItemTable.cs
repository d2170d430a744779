using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;

namespace Coterie.Model.Items;

/// <summary>What a table is for DynamoDB's API. CQL may read such a table, and does not write it.</summary>
public abstract record ItemRole
{
    /// <summary>The format level that brought it.</summary>
    public static FormatLevel Since { get; } = new(8);
}

/// <summary>The table has items.</summary>
/// <param name="Name">As DynamoDB's clients know it.</param>
public sealed record ItemTable(string Name, DateTimeOffset CreatedAt) : ItemRole
{
    /// <summary>Rises with each change, so that two changes at once do not undo each other.</summary>
    public int Version { get; init; }

    /// <summary>In a leaderless keyspace: the replicas agree on every write.</summary>
    public bool IsAgreed { get; init; }

    /// <summary>It cannot be deleted.</summary>
    public bool IsProtected { get; init; }

    public TableClass Class { get; init; }

    public Throughput Throughput { get; init; }

    public ImmutableArray<ItemIndex> Indexes { get; init; } = [];

    /// <summary>Says when an item expires, in Unix seconds. Null: none does.</summary>
    public string? ExpiryAttribute { get; init; }

    public ImmutableSortedDictionary<string, string> Tags { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Rises when existing items need something that they were written without: entries in a new index, or their time of expiry.</summary>
    public int Generation { get; init; }

    /// <summary>The generation that all items were brought up to. Its indexes can be read.</summary>
    public int Filled { get; init; }

    /// <summary>The same once more, after all nodes had heard of that generation: until then one of them may have written an item without it.</summary>
    public int Settled { get; init; }
}

/// <summary>The table has the entries of an index, and nothing that cannot be made again from the items.</summary>
/// <param name="Table">The id of the table that has the items.</param>
/// <param name="Generation">That of the index.</param>
public sealed record ItemEntries(Guid Table, string Index, int Generation) : ItemRole;

/// <summary>A secondary index.</summary>
/// <param name="Projected">The attributes that it shows besides the keys; null: all.</param>
public sealed record ItemIndex(string Name, bool IsGlobal, ItemKeySchema Key, ImmutableArray<string>? Projected)
{
    /// <summary>Of an index whose entries are still to get their table.</summary>
    public const int New = -1;

    /// <summary>Of a global one.</summary>
    public Throughput Throughput { get; init; }

    /// <summary>The table's generation in which its entries began.</summary>
    public int Generation { get; init; } = New;
}

/// <param name="Range">Null: there is no sort key.</param>
public sealed record ItemKeySchema(KeyAttribute Hash, KeyAttribute? Range)
{
    public ImmutableArray<KeyAttribute> All { get; } = Range is null ? [Hash] : [Hash, Range];

    public bool Has(string attribute) => Hash.Name == attribute || Range?.Name == attribute;
}

[System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1711", Justification = "An attribute is what DynamoDB calls it.")]
public sealed record KeyAttribute(string Name, ItemKind Kind);

/// <summary>It sets prices in DynamoDB, and is only reported here.</summary>
public enum TableClass : byte
{
    NotGiven,
    Standard,
    InfrequentAccess,
}

/// <summary>The rates of a table or a global index. They are reported, and never enforced.</summary>
/// <param name="Provisioned">Null: on demand.</param>
/// <param name="Ceiling">On demand; a rate of zero in it was not given.</param>
/// <param name="Warm">Null: what goes with <paramref name="Provisioned"/>.</param>
public readonly record struct Throughput(Capacity? Provisioned, Capacity? Ceiling = null, Capacity? Warm = null);

public readonly record struct Capacity(long Reads, long Writes);

/// <summary>Replaces what is known of a table of items. It has no effect if the table has changed since <see cref="ItemTable.Version"/> was read.</summary>
public sealed record ChangeItemTable(string Keyspace, string Name, Guid Id, ItemTable Next) : MetadataChange
{
    public override FormatLevel LeastLevel => ItemRole.Since;
}
