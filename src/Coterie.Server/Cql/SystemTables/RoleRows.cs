using Coterie.Model.Metadata.Access;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>The rows of <c>system_auth</c>, in Cassandra's layout. Readable by superusers and roles granted access.</summary>
internal static class RoleRows
{
    public static IEnumerable<SystemRow> Roles(SystemSource source) => source.Metadata.Roles.Values.Select(static role => new SystemRow
    {
        ["role"] = SystemValue.Text(role.Name),
        ["can_login"] = SystemValue.Boolean(role.CanLogin),
        ["is_superuser"] = SystemValue.Boolean(role.IsSuperuser),
        ["member_of"] = role.MemberOf.IsEmpty ? null : SystemValue.Set(role.MemberOf),
        ["salted_hash"] = role.PasswordHash is { } hash ? SystemValue.Text(hash) : null,
    });

    public static IEnumerable<SystemRow> Members(SystemSource source) => source.Metadata.Roles.Values.SelectMany(static role => role.MemberOf.Select(granted => new SystemRow
    {
        ["role"] = SystemValue.Text(granted),
        ["member"] = SystemValue.Text(role.Name),
    }));

    public static IEnumerable<SystemRow> Permissions(SystemSource source) => source.Metadata.Roles.Values.SelectMany(static role => role.Grants.Select(grant => new SystemRow
    {
        ["role"] = SystemValue.Text(role.Name),
        ["resource"] = SystemValue.Text(PathOf(grant.Key)),
        ["permissions"] = SystemValue.Set(PermissionNames.Of(grant.Value)),
    }));

    private static string PathOf(Resource resource) => resource.Kind switch
    {
        ResourceKind.AllKeyspaces => "data",
        ResourceKind.Keyspace => $"data/{resource.Keyspace}",
        ResourceKind.AllTables => $"data/{resource.Keyspace}/*",
        ResourceKind.Table => $"data/{resource.Keyspace}/{resource.Name}",
        ResourceKind.AllRoles => "roles",
        _ => $"roles/{resource.Name}",
    };
}
