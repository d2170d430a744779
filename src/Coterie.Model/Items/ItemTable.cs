using System.Collections.Immutable;
using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;

namespace Coterie.Model.Items;

/// <summary>A table's role in the DynamoDB API. CQL can read such a table but cannot write to it.</summary>
public abstract record ItemRole
{
    /// <summary>The format level that introduced DynamoDB tables.</summary>
    public static FormatLevel Since { get; } = new(8);

    /// <summary>The lowest format level that can store this role.</summary>
    public virtual FormatLevel LeastLevel => Since;
}

/// <summary>The settings of a table that stores DynamoDB items.</summary>
/// <param name="Name">The table name that DynamoDB clients use.</param>
public sealed record ItemTable(string Name, DateTimeOffset CreatedAt) : ItemRole
{
    /// <summary>Incremented on each change, so that concurrent changes do not overwrite each other.</summary>
    public int Version { get; init; }

    /// <summary>In a leaderless keyspace, whether every write goes through Paxos.</summary>
    public bool IsAgreed { get; init; }

    /// <summary>Whether each data centre runs that Paxos by itself. Such a table is also <see cref="IsAgreed"/>.</summary>
    public bool IsRegional { get; init; }

    /// <summary>The format level that introduced regional tables.</summary>
    public static FormatLevel RegionalSince { get; } = new(11);

    /// <summary>Whether deletion protection is enabled.</summary>
    public bool IsProtected { get; init; }

    public TableClass Class { get; init; }

    public Throughput Throughput { get; init; }

    public ReportedSettings Reported { get; init; }

    public ImmutableArray<ItemIndex> Indexes { get; init; } = [];

    /// <summary>The streams that can be read, oldest first. Only the last can be on.</summary>
    public ImmutableArray<ItemStream> Streams { get; init; } = [];

    /// <summary>The stream that gets the table's changes; null if none is on.</summary>
    public ItemStream? OpenStream => Streams is [.., { Feed.IsOn: true } open] ? open : null;

    /// <summary>The TTL attribute, which holds an item's expiry time in Unix seconds. Null if TTL is off.</summary>
    public string? ExpiryAttribute { get; init; }

    public ImmutableSortedDictionary<string, string> Tags { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Incremented when existing items need a backfill: entries in a new index, or their expiry time.</summary>
    public int Generation { get; init; }

    /// <summary>The latest <see cref="Generation"/> whose first backfill has finished. Indexes created up to that generation can be read.</summary>
    public int Filled { get; init; }

    /// <summary>The latest <see cref="Generation"/> whose second backfill has finished, covering writes by nodes that learned of it late.</summary>
    public int Settled { get; init; }

    public override FormatLevel LeastLevel => IsRegional ? RegionalSince
        : !Streams.IsEmpty ? FeedOptions.Since
        : Reported != default ? ReportedSettings.Since
        : Indexes.Any(static index => index.Key.IsMultiAttribute) ? ItemKeySchema.MultiAttributeSince
        : Since;
}

/// <summary>Marks a table that stores a secondary index's entries, all of which can be rebuilt from the items.</summary>
/// <param name="Table">The id of the base table.</param>
/// <param name="Generation">The generation of the index.</param>
public sealed record ItemEntries(Guid Table, string Index, int Generation) : ItemRole;

/// <summary>A secondary index.</summary>
/// <param name="Projected">The projected non-key attributes; null for all.</param>
public sealed record ItemIndex(string Name, bool IsGlobal, ItemKeySchema Key, ImmutableArray<string>? Projected)
{
    /// <summary>The generation of an index whose entry table has not been created yet.</summary>
    public const int New = -1;

    /// <summary>The throughput settings of a global index.</summary>
    public Throughput Throughput { get; init; }

    /// <summary>The base table's generation in which this index was created.</summary>
    public int Generation { get; init; } = New;
}

/// <summary>DynamoDB's table class. It affects pricing there, and is only reported here.</summary>
public enum TableClass : byte
{
    NotGiven,
    Standard,
    InfrequentAccess,
}

/// <summary>The throughput settings of a table or global index. They are reported but never enforced.</summary>
/// <param name="Provisioned">Null in on-demand mode.</param>
/// <param name="Ceiling">The maximum throughput in on-demand mode; a rate of zero means not set.</param>
/// <param name="Warm">The warm throughput; null to derive it from <paramref name="Provisioned"/>.</param>
public readonly record struct Throughput(Capacity? Provisioned, Capacity? Ceiling = null, Capacity? Warm = null);

public readonly record struct Capacity(long Reads, long Writes);

/// <summary>Replaces a DynamoDB table's settings, unless the table has changed since <see cref="ItemTable.Version"/> was read.</summary>
public sealed record ChangeItemTable(string Keyspace, string Name, Guid Id, ItemTable Next) : MetadataChange
{
    public override FormatLevel LeastLevel => Next.LeastLevel;
}
