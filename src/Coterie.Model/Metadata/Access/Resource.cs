namespace Coterie.Model.Metadata.Access;

public enum ResourceKind : byte
{
    AllKeyspaces = 1,
    Keyspace = 2,

    /// <summary>All tables and user-defined types of one keyspace.</summary>
    AllTables = 3,
    Table = 4,
    AllRoles = 5,
    Role = 6,
}

/// <summary>The target of a grant. A permission also applies to child resources, such as a keyspace's present and future tables.</summary>
/// <param name="Keyspace">Empty if the resource is not in a keyspace.</param>
/// <param name="Name">The table or role name; empty for other kinds.</param>
public readonly record struct Resource(ResourceKind Kind, string Keyspace, string Name) : IComparable<Resource>
{
    private const Permissions OfTables =
        Permissions.Alter | Permissions.Drop | Permissions.Select | Permissions.Modify | Permissions.Authorize | Permissions.Unmask | Permissions.SelectMasked;

    public static Resource AllKeyspaces { get; } = new(ResourceKind.AllKeyspaces, "", "");

    public static Resource AllRoles { get; } = new(ResourceKind.AllRoles, "", "");

    /// <summary>The permissions that can be granted on this resource.</summary>
    public Permissions Applicable => Kind switch
    {
        ResourceKind.AllKeyspaces or ResourceKind.Keyspace or ResourceKind.AllTables => OfTables | Permissions.Create,
        ResourceKind.Table => OfTables,
        ResourceKind.AllRoles => Permissions.Create | Permissions.Alter | Permissions.Drop | Permissions.Authorize | Permissions.Describe,
        _ => Permissions.Alter | Permissions.Drop | Permissions.Authorize,
    };

    /// <summary>The resource that contains this one; null at the top of the hierarchy.</summary>
    public Resource? Parent => Kind switch
    {
        ResourceKind.Table => AllTablesOf(Keyspace),
        ResourceKind.AllTables => OfKeyspace(Keyspace),
        ResourceKind.Keyspace => AllKeyspaces,
        ResourceKind.Role => AllRoles,
        _ => null,
    };

    public static Resource OfKeyspace(string name) => new(ResourceKind.Keyspace, name, "");

    public static Resource AllTablesOf(string keyspace) => new(ResourceKind.AllTables, keyspace, "");

    public static Resource OfTable(string keyspace, string name) => new(ResourceKind.Table, keyspace, name);

    public static Resource OfRole(string name) => new(ResourceKind.Role, "", name);

    /// <summary>Orders parent resources before their children.</summary>
    public int CompareTo(Resource other)
    {
        var isOfRoles = (Kind >= ResourceKind.AllRoles).CompareTo(other.Kind >= ResourceKind.AllRoles);
        var keyspace = isOfRoles != 0 ? isOfRoles : string.CompareOrdinal(Keyspace, other.Keyspace);
        var kind = keyspace != 0 ? keyspace : Kind.CompareTo(other.Kind);
        return kind != 0 ? kind : string.CompareOrdinal(Name, other.Name);
    }

    /// <summary>Formats the resource as Cassandra does.</summary>
    public override string ToString() => Kind switch
    {
        ResourceKind.AllKeyspaces => "<all keyspaces>",
        ResourceKind.Keyspace => $"<keyspace {Keyspace}>",
        ResourceKind.AllTables => $"<all tables in {Keyspace}>",
        ResourceKind.Table => $"<table {Keyspace}.{Name}>",
        ResourceKind.AllRoles => "<all roles>",
        _ => $"<role {Name}>",
    };
}
