using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Access;

/// <summary>A change of who may do what.</summary>
public abstract record RoleChange : MetadataChange
{
    /// <summary>The format level that brought it.</summary>
    public static FormatLevel Since { get; } = new(6);

    public override FormatLevel LeastLevel => Since;

    /// <summary>Somebody may do less afterwards, or needs another password: whoever has not heard of it lets them do as before.</summary>
    public virtual bool TakesAway => false;
}

/// <summary>What CREATE ROLE and ALTER ROLE say of a role. Null: nothing, it is as it was.</summary>
/// <param name="SetAt">When the password was given.</param>
public sealed record RoleSettings(bool? CanLogin, bool? IsSuperuser, string? PasswordHash, DateTimeOffset SetAt)
{
    public static RoleSettings None { get; } = new(null, null, null, DateTimeOffset.UnixEpoch);

    /// <summary>In the place of all that there were.</summary>
    public RoleLimits? RequestLimits { get; init; }
}

public sealed record CreateRole(string Name, Guid Id, RoleSettings Settings, bool IfNotExists) : RoleChange;

public sealed record AlterRole(string Name, RoleSettings Settings, bool IfExists) : RoleChange
{
    public override bool TakesAway => true;
}

public sealed record DropRole(string Name, bool IfExists) : RoleChange
{
    public override bool TakesAway => true;
}

/// <summary>Makes one role a member of another, or ends that.</summary>
/// <param name="Role">What is granted.</param>
/// <param name="To">Whom to.</param>
public sealed record ChangeMembership(string Role, string To, bool IsRevoked) : RoleChange
{
    public override bool TakesAway => IsRevoked;
}

/// <param name="To">A role.</param>
public sealed record ChangePermissions(Permissions Permissions, Resource Resource, string To, bool IsRevoked) : RoleChange
{
    public override bool TakesAway => IsRevoked;
}

/// <summary>A change that a role has asked for: who makes a thing may do everything with it.</summary>
public sealed record MadeBy(MetadataChange Change, string Role) : RoleChange
{
    public override FormatLevel LeastLevel => Change.LeastLevel > Since ? Change.LeastLevel : Since;

    public override MetadataChange At(DateTimeOffset now, FormatLevel level) => this with { Change = Change.At(now, level) };
}
