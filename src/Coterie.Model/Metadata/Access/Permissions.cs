namespace Coterie.Model.Metadata.Access;

/// <summary>The permissions that a role can have on a <see cref="Resource"/>, with Cassandra's names and order.</summary>
[Flags]
public enum Permissions : ushort
{
    None = 0,
    Create = 1,
    Alter = 2,
    Drop = 4,
    Select = 8,
    Modify = 16,

    /// <summary>Allows a role to grant and revoke the permissions that it has itself.</summary>
    Authorize = 32,

    /// <summary>Allows listing all roles.</summary>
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

    /// <summary>Returns the name of each permission in the set, in order.</summary>
    public static IEnumerable<string> Of(Permissions permissions) => Names.Where(one => (permissions & one.Permission) != 0).Select(static one => one.Name);

    /// <returns><c>None</c> if no permission has this name.</returns>
    public static Permissions Find(string name) => Array.Find(Names, one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Permission;
}
