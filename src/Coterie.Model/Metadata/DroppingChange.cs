using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Metadata;

/// <summary>A change that takes rows away from their users.</summary>
public abstract record DroppingChange : MetadataChange
{
    /// <summary>When it was proposed, in whole milliseconds. Null before format level 7.</summary>
    public DateTimeOffset? DroppedAt { get; init; }

    public override FormatLevel LeastLevel => DroppedAt is null ? FormatLevel.Zero : MembershipChange.Since;

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) =>
        level < MembershipChange.Since ? this : this with { DroppedAt = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()) };
}

/// <summary>
/// The table <paramref name="By"/> takes the place of <paramref name="Name"/>, and its name; if there is one, that is dropped in the same entry. Permissions on the name stay; those on the other one go with it.
/// </summary>
public sealed record ReplaceTable(string Keyspace, string Name, string By) : DroppingChange
{
    public override FormatLevel LeastLevel => MembershipChange.Since;
}
