using System.Text;
using Coterie.Cql;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Types;
using Coterie.Protocol;
using Coterie.Server.Access;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.SystemTables;

namespace Coterie.Server.Cql.Execution;

/// <summary>Executes LIST statements. Superusers see everything; other roles see themselves and the roles granted to them.</summary>
internal static class RoleLists
{
    private const string AllDatacenters = "ALL";

    private static readonly MapType Texts = new(NativeType.Text, NativeType.Text, frozen: false);

    private static readonly ColumnSpecs RoleColumns = Specs(
        ("role", NativeType.Text), ("super", NativeType.Boolean), ("login", NativeType.Boolean),
        ("options", Texts), ("datacenters", NativeType.Text));

    private static readonly ColumnSpecs UserColumns = Specs(("name", NativeType.Text), ("super", NativeType.Boolean), ("datacenters", NativeType.Text));

    private static readonly ColumnSpecs PermissionColumns = Specs(("role", NativeType.Text), ("username", NativeType.Text), ("resource", NativeType.Text), ("permission", NativeType.Text));

    public static void Answer(ClientRequest request, ClusterMetadata metadata, RoleAuthority authority, ListRolesRequest list)
    {
        var seesAll = authority.Has(Permissions.Describe, Resource.AllRoles);
        if (list.Of is { } of)
        {
            CheckExists(metadata, of);
            if (!seesAll && !IsOwn(authority, of))
            {
                throw AccessControl.Unauthorized($"You are not authorized to view roles granted to {of}");
            }
        }

        var roles = list.Of is null && seesAll ? metadata.Roles.Values : Of(metadata, list.Of ?? authority.Name, list.IsRecursive);
        var count = 0;
        foreach (var role in roles.Where(role => role.CanLogin || !list.UsersOnly).OrderBy(static role => role.Name, StringComparer.Ordinal))
        {
            count++;
            request.Rows.WriteBytes(Encoding.UTF8.GetBytes(role.Name));
            request.Rows.WriteBytes(SystemValue.Boolean(new RoleAuthority(metadata, role.Name).IsSuperuser)!);
            if (!list.UsersOnly)
            {
                request.Rows.WriteBytes(SystemValue.Boolean(role.CanLogin)!);
                request.Rows.WriteBytes(SystemValue.Map(role.RequestLimits.Options.Select(static one => KeyValuePair.Create(one.Name, $"{one.Value}"))));
            }

            request.Rows.WriteBytes(Encoding.UTF8.GetBytes(AllDatacenters));
        }

        AnswerRows(request, list.UsersOnly ? UserColumns : RoleColumns, count);
    }

    public static void Answer(ClientRequest request, ClusterMetadata metadata, RoleAuthority authority, ListPermissionsRequest list)
    {
        if (list.Of is { } of)
        {
            CheckExists(metadata, of);
        }

        if (!authority.IsSuperuser && (list.Of is null || !IsOwn(authority, list.Of)))
        {
            throw AccessControl.Unauthorized($"You are not authorized to view {(list.Of is null ? "everyone" : list.Of)}'s permissions");
        }

        var on = Chain(list);
        var count = 0;
        foreach (var role in (list.Of is null ? metadata.Roles.Values : RoleAuthority.RolesOf(metadata, list.Of)).OrderBy(static role => role.Name, StringComparer.Ordinal))
        {
            foreach (var (resource, permissions) in role.Grants.Where(grant => on is null || on.Contains(grant.Key)))
            {
                foreach (var permission in PermissionNames.Of(permissions & list.Permissions))
                {
                    count++;
                    request.Rows.WriteBytes(Encoding.UTF8.GetBytes(role.Name));
                    request.Rows.WriteBytes(Encoding.UTF8.GetBytes(role.Name));
                    request.Rows.WriteBytes(Encoding.UTF8.GetBytes(resource.ToString()));
                    request.Rows.WriteBytes(Encoding.UTF8.GetBytes(permission));
                }
            }
        }

        if (count == 0)
        {
            Server.Cql.Execution.Answer.Void(request, null, null);
        }
        else
        {
            AnswerRows(request, PermissionColumns, count);
        }
    }

    /// <summary>The resource and, if the listing is recursive, its parents. Null means all resources.</summary>
    private static List<Resource>? Chain(ListPermissionsRequest list)
    {
        if (list.On is not { } resource)
        {
            return null;
        }

        var chain = new List<Resource> { resource };
        while (list.IsRecursive && chain[^1].Parent is { } parent)
        {
            chain.Add(parent);
        }

        return chain;
    }

    private static IEnumerable<Role> Of(ClusterMetadata metadata, string name, bool isRecursive) => isRecursive ? RoleAuthority.RolesOf(metadata, name)
        : metadata.Roles.TryGetValue(name, out var role) ? role.MemberOf.Select(member => metadata.Roles[member]).Prepend(role)
        : [];

    private static bool IsOwn(RoleAuthority authority, string name) => authority.Roles.Any(role => role.Name == name);

    private static void CheckExists(ClusterMetadata metadata, string role)
    {
        if (!metadata.Roles.ContainsKey(role))
        {
            throw CqlInvalidException.UnknownName($"{Resource.OfRole(role)} doesn't exist");
        }
    }

    private static ColumnSpecs Specs(params ReadOnlySpan<(string Name, CqlType Type)> columns)
    {
        var specs = new List<ResultColumn>();
        foreach (var (name, type) in columns)
        {
            specs.Add(new ResultColumn(SystemKeyspaces.Auth, "roles", name, type));
        }

        return ColumnSpecs.Of(specs);
    }

    private static void AnswerRows(ClientRequest request, ColumnSpecs columns, int count)
    {
        Server.Cql.Execution.Answer.Begin(request);
        RowsMessage.Write(request.Response, columns, skipsMetadata: false, [], count, request.Rows.Written);
        Server.Cql.Execution.Answer.End(request, Opcode.Result);
    }
}
