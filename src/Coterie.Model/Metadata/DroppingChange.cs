using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Metadata;

/// <summary>A metadata change that removes data from users' view, such as DROP or TRUNCATE.</summary>
public abstract record DroppingChange : MetadataChange
{
    /// <summary>When the change was proposed, in whole milliseconds. Null before format level 7.</summary>
    public DateTimeOffset? DroppedAt { get; init; }

    /// <summary>The keyspace, or the table with its keyspace, whose data is removed.</summary>
    public abstract string Target { get; }

    public override FormatLevel LeastLevel => DroppedAt is null ? FormatLevel.Zero : MembershipChange.Since;

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) =>
        level < MembershipChange.Since ? this : this with { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()) };
}

/// <summary>
/// Renames the table <paramref name="By"/> to <paramref name="Name"/>, atomically dropping any table of that name. Grants on the target
/// name are kept; grants on the old name are removed.
/// </summary>
public sealed record ReplaceTable(string Keyspace, string Name, string By) : DroppingChange
{
    public override string Target => $"{Keyspace}.{Name}";

    public override FormatLevel LeastLevel => MembershipChange.Since;
}
