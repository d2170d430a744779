namespace Coterie.Model.Metadata.Access;

/// <summary>What a role may do with a <see cref="Resource"/>, under Cassandra's names and in its order.</summary>
[Flags]
public enum Permissions : ushort
{
    None = 0,
    Create = 1,
    Alter = 2,
    Drop = 4,
    Select = 8,
    Modify = 16,

    /// <summary>To hand on, and take back, what one has oneself.</summary>
    Authorize = 32,

    /// <summary>To see all roles.</summary>
    Describe = 64,
    Execute = 128,
    Unmask = 256,
    SelectMasked = 512,

    All = 1023,
}

public static class PermissionNames
{
    private static readonly (Permissions Permission, string Name)[] Names =
    [
        (Permissions.Create, "CREATE"),
        (Permissions.Alter, "ALTER"),
        (Permissions.Drop, "DROP"),
        (Permissions.Select, "SELECT"),
        (Permissions.Modify, "MODIFY"),
        (Permissions.Authorize, "AUTHORIZE"),
        (Permissions.Describe, "DESCRIBE"),
        (Permissions.Execute, "EXECUTE"),
        (Permissions.Unmask, "UNMASK"),
        (Permissions.SelectMasked, "SELECT_MASKED"),
    ];

    /// <summary>Of each permission of a set, in order.</summary>
    public static IEnumerable<string> Of(Permissions permissions) => Names.Where(one => (permissions & one.Permission) != 0).Select(static one => one.Name);

    /// <returns>None: it is no permission's.</returns>
    public static Permissions Find(string name) => Array.Find(Names, one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Permission;
}
