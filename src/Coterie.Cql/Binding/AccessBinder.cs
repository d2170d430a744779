using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Metadata.Access;

namespace Coterie.Cql.Binding;

/// <summary>Binds role and permission statements: qualifies table names, and drops permissions that do not apply to the resource.</summary>
internal static class AccessBinder
{
    public static AccessPlan Bind(AccessStatement statement, Scope scope) => new()
    {
        Request = statement.Request switch
        {
            PermissionRequest grant => Bind(grant with { Resource = Named(grant.Resource, scope) }),
            ListPermissionsRequest { On: { } resource } list => list with { On = Named(resource, scope) },
            var other => other,
        },
        Markers = [],
        PartitionKeyMarkers = [],
    };

    private static Resource Named(Resource resource, Scope scope) =>
        resource is { Kind: ResourceKind.Table, Keyspace.Length: 0 } ? resource with { Keyspace = scope.KeyspaceOf(new TableName(null, resource.Name)) } : resource;

    /// <summary>Drops permissions that do not apply to the resource. It is an error if none remains.</summary>
    private static PermissionRequest Bind(PermissionRequest grant) => (grant.Permissions & grant.Resource.Applicable) is var known && known != Permissions.None
        ? grant with { Permissions = known }
        : throw new CqlSyntaxException($"{grant.Resource} does not support any of these permissions");
}
