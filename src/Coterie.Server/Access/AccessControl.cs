using Coterie.Cluster.Metadata.View;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Server.Access;

/// <summary>Checks that a session's role has the permissions a statement needs. Allows all if authentication is off.</summary>
internal sealed class AccessControl(IMetadataView metadata)
{
    /// <summary>The system tables that drivers query by themselves.</summary>
    private static readonly string[] DriverTables = ["local", "peers", "peers_v2", "member_names", "format_level", "feed_periods"];

    /// <exception cref="ClientErrorException">The role is not authorized.</exception>
    public void Check(Login? login, Plan plan)
    {
        if (login?.AuthorityIn(metadata.Current) is { IsSuperuser: false } authority)
        {
            Check(authority, plan);
        }
    }

    /// <exception cref="ClientErrorException">The role does not have the permission on the resource.</exception>
    public static void Demand(RoleAuthority authority, Permissions permission, Resource resource)
    {
        if (!authority.Has(permission, resource))
        {
            throw Unauthorized(authority.Roles.Count == 0
                ? $"The role {authority.Name} that this connection logged in as has been dropped"
                : $"User {authority.Name} has no {PermissionNames.Of(permission).Single()} permission on {resource} or any of its parents");
        }
    }

    public static ClientErrorException Unauthorized(string message) => new(ErrorCode.Unauthorized, message);

    /// <summary>Returns the permission and resource that a schema change requires.</summary>
    public static (Permissions Permission, Resource Resource) RequiredPermission(MetadataChange change, ClusterMetadata metadata) => change switch
    {
        CreateKeyspace => (Permissions.Create, Resource.AllKeyspaces),
        AlterKeyspace alter => (Permissions.Alter, Resource.OfKeyspace(alter.Name)),
        DropKeyspace drop => (Permissions.Drop, Resource.OfKeyspace(drop.Name)),
        CreateTable create => (Permissions.Create, Resource.AllTablesOf(create.Table.Keyspace)),
        AlterTable alter => (Permissions.Alter, Resource.OfTable(alter.Keyspace, alter.Name)),
        DropTable drop => (Permissions.Drop, Resource.OfTable(drop.Keyspace, drop.Name)),
        TruncateTable truncate => (Permissions.Modify, Resource.OfTable(truncate.Keyspace, truncate.Name)),
        CreateIndex create => (Permissions.Alter, Resource.OfTable(create.Keyspace, create.Table)),
        DropIndex drop => (Permissions.Alter, IndexedTableResource(metadata, drop)),
        CreateType create => (Permissions.Create, Resource.AllTablesOf(create.Type.Keyspace)),
        AlterType alter => (Permissions.Alter, Resource.AllTablesOf(alter.Keyspace)),
        DropType drop => (Permissions.Drop, Resource.AllTablesOf(drop.Keyspace)),
        _ => throw new BrokenRequestException($"nobody has said what {change.GetType().Name} needs"),
    };

    private void Check(RoleAuthority authority, Plan plan)
    {
        switch (plan)
        {
            case SelectPlan select:
                if (!IsOpen(select.Table))
                {
                    Demand(authority, Permissions.Select, Resource.OfTable(select.Table.Keyspace, select.Table.OwnerName));
                }

                break;
            case ModificationPlan modification:
                CheckModification(authority, modification);
                break;
            case BatchPlan batch:
                foreach (var (one, _) in batch.Statements)
                {
                    CheckModification(authority, one);
                }

                break;
            case SchemaPlan schema:
                var (permission, resource) = RequiredPermission(schema.Change, metadata.Current);
                Demand(authority, permission, resource);
                break;
            case UsePlan or DescribePlan or DescribeClusterPlan or NothingPlan:
                break;
            case AccessPlan:
                // AccessExecutor checks role and permission statements itself, because the permissions that they require depend on the existing roles.
                break;
            default:
                throw new BrokenRequestException($"nobody has said what a {plan.GetType().Name} needs");
        }
    }

    /// <summary>Checks that the role may modify the table. A conditional write also needs SELECT, because its result reveals the existing data.</summary>
    private static void CheckModification(RoleAuthority authority, ModificationPlan plan)
    {
        var table = Resource.OfTable(plan.Table.Keyspace, plan.Table.Name);
        Demand(authority, Permissions.Modify, table);
        if (plan.IsConditional)
        {
            Demand(authority, Permissions.Select, table);
        }
    }

    /// <summary>Whether every logged-in role may read the table.</summary>
    public static bool IsOpen(TableSchema table) => table.Keyspace is SystemKeyspaces.Schema or SystemKeyspaces.VirtualSchema
        || (table.Keyspace == SystemKeyspaces.System && DriverTables.Contains(table.Name));

    private static Resource IndexedTableResource(ClusterMetadata metadata, DropIndex drop) =>
        metadata.Keyspaces.GetValueOrDefault(drop.Keyspace)?.Tables.Values.FirstOrDefault(table => table.Indexes.ContainsKey(drop.Name)) is { } table
            ? Resource.OfTable(drop.Keyspace, table.Name)
            : Resource.AllTablesOf(drop.Keyspace);
}
