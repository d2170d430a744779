using Coterie.Cql.Plans;
using Coterie.Model.Metadata.Access;

namespace Coterie.Cql.Syntax;

/// <summary>A statement about roles and permissions. A resource without a keyspace is in the session's keyspace.</summary>
internal sealed record AccessStatement(AccessRequest Request) : Statement;

/// <summary>Parses statements about roles, users and permissions.</summary>
internal sealed class AccessParser(Cursor cursor, SchemaParser schema)
{
    /// <summary>Parses the rest of CREATE ROLE or CREATE USER. Null if neither ROLE nor USER follows.</summary>
    public Statement? TryParseCreate()
    {
        if (!TryTakeKind(out var isUser))
        {
            return null;
        }

        var ifNotExists = schema.ParseIfNotExists();
        var name = TakeRole();
        var options = isUser ? ParseUserOptions() with { CanLogin = true } : ParseRoleOptions();
        return new AccessStatement(new CreateRoleRequest(name, ifNotExists, options));
    }

    /// <summary>Parses the rest of ALTER ROLE or ALTER USER. Null if neither ROLE nor USER follows.</summary>
    public Statement? TryParseAlter()
    {
        if (!TryTakeKind(out var isUser))
        {
            return null;
        }

        var ifExists = schema.ParseIfExists();
        var name = TakeRole();
        return new AccessStatement(new AlterRoleRequest(name, ifExists, isUser ? ParseUserOptions() : ParseRoleOptions()));
    }

    /// <summary>Parses the rest of DROP ROLE or DROP USER. Null if neither ROLE nor USER follows.</summary>
    public Statement? TryParseDrop()
    {
        if (!TryTakeKind(out _))
        {
            return null;
        }

        var ifExists = schema.ParseIfExists();
        return new AccessStatement(new DropRoleRequest(TakeRole(), ifExists));
    }

    /// <summary>GRANT … TO and REVOKE … FROM.</summary>
    public AccessStatement ParseGrant(bool isRevoked)
    {
        cursor.Take();
        var end = isRevoked ? "from" : "to";
        if (cursor.Peek(1).IsKeyword(end))
        {
            var role = TakeRole();
            cursor.ExpectKeyword(end);
            return new AccessStatement(new MembershipRequest(role, TakeRole(), isRevoked));
        }

        var permissions = ParsePermissions();
        cursor.ExpectKeyword("on");
        var resource = ParseResource();
        cursor.ExpectKeyword(end);
        return new AccessStatement(new PermissionRequest(permissions, resource, TakeRole(), isRevoked));
    }

    public AccessStatement ParseList()
    {
        cursor.ExpectKeyword("list");
        if (cursor.TryTakeKeyword("users"))
        {
            return new AccessStatement(new ListRolesRequest(null, IsRecursive: true, UsersOnly: true));
        }

        if (cursor.TryTakeKeyword("roles"))
        {
            var role = ParseOf();
            return new AccessStatement(new ListRolesRequest(role, ParseIsRecursive(), UsersOnly: false));
        }

        var permissions = ParsePermissions();
        Resource? resource = cursor.TryTakeKeyword("on") ? ParseResource() : null;
        var of = ParseOf();
        return new AccessStatement(new ListPermissionsRequest(permissions, resource, of, ParseIsRecursive()));
    }

    private string? ParseOf() => cursor.TryTakeKeyword("of") ? TakeRole() : null;

    private bool ParseIsRecursive() => !cursor.TryTakeKeyword("norecursive");

    private bool TryTakeKind(out bool isUser)
    {
        isUser = cursor.TryTakeKeyword("user");
        return isUser || cursor.TryTakeKeyword("role");
    }

    /// <summary>Takes a role name: an identifier, or a string literal, which keeps its case.</summary>
    private string TakeRole() => cursor.Current.Kind == LexemeKind.String ? cursor.Take().Text : cursor.TakeName("name of a role");

    private Permissions ParsePermissions()
    {
        if (cursor.TryTakeKeyword("all"))
        {
            _ = cursor.TryTakeKeyword("permissions");
            return Permissions.All;
        }

        var permissions = Permissions.None;
        do
        {
            var permission = cursor.Current.Kind == LexemeKind.Identifier ? PermissionNames.Find(cursor.Current.Text) : Permissions.None;
            if (permission == Permissions.None)
            {
                throw cursor.Unexpected("permission expected");
            }

            cursor.Take();
            permissions |= permission;
        }
        while (cursor.TryTakeSymbol(","));
        _ = cursor.TryTakeKeyword("permission") || cursor.TryTakeKeyword("permissions");
        return permissions;
    }

    private Resource ParseResource()
    {
        if (cursor.IsKeyword("all") && cursor.Peek(1) is { Kind: LexemeKind.Identifier } kind)
        {
            cursor.Take();
            cursor.Take();
            switch (kind.Text)
            {
                case "keyspaces":
                    return Resource.AllKeyspaces;
                case "roles":
                    return Resource.AllRoles;
                case "tables":
                    cursor.ExpectKeyword("in");
                    cursor.ExpectKeyword("keyspace");
                    return Resource.AllTablesOf(cursor.TakeName("name of a keyspace"));
                case "functions" or "mbeans":
                    throw NotSupported($"ALL {kind.Text.ToUpperInvariant()}");
                default:
                    throw cursor.Unexpected("KEYSPACES, TABLES or ROLES expected");
            }
        }

        if (cursor.TryTakeKeyword("keyspace"))
        {
            return Resource.OfKeyspace(cursor.TakeName("name of a keyspace"));
        }

        if (cursor.IsKeyword("role") && !cursor.Peek(1).IsSymbol("."))
        {
            cursor.Take();
            return Resource.OfRole(TakeRole());
        }

        if (cursor.Current is { Kind: LexemeKind.Identifier, Text: "function" or "mbean" or "mbeans" } other
            && cursor.Peek(1).Kind is LexemeKind.Identifier or LexemeKind.QuotedIdentifier or LexemeKind.String)
        {
            throw NotSupported(other.Text.ToUpperInvariant());
        }

        _ = cursor.TryTakeKeyword("table");
        var table = cursor.TakeTableName();
        return Resource.OfTable(table.Keyspace ?? "", table.Name);
    }

    private static CqlInvalidException NotSupported(string what) => new($"Permissions on {what} are not supported: there are none");

    /// <summary>Parses a role's optional <c>WITH option AND option …</c> clause.</summary>
    private RoleOptions ParseRoleOptions()
    {
        var options = new RoleOptions();
        if (!cursor.TryTakeKeyword("with"))
        {
            return options;
        }

        do
        {
            options = ParseRoleOption(options);
        }
        while (cursor.TryTakeKeyword("and"));
        return options;
    }

    private RoleOptions ParseRoleOption(RoleOptions options)
    {
        var word = cursor.Current.Kind == LexemeKind.Identifier ? cursor.Take().Text : throw cursor.Unexpected("option of a role expected");
        switch (word)
        {
            case "password":
                cursor.ExpectSymbol("=");
                return WithPassword(options, TakeText(), isHashed: false);
            case "hashed":
                cursor.ExpectKeyword("password");
                cursor.ExpectSymbol("=");
                return WithPassword(options, TakeText(), isHashed: true);
            case "login":
                return options.CanLogin is null ? options with { CanLogin = TakeBoolean() } : throw Twice(word);
            case "superuser":
                return options.IsSuperuser is null ? options with { IsSuperuser = TakeBoolean() } : throw Twice(word);
            case "options":
                cursor.ExpectSymbol("=");
                var limits = RoleLimitsSyntax.Read(schema.ParseOptionValue(word));
                return options.Limits is null ? options with { Limits = limits } : throw Twice(word);
            case "access":
                ParseAccess();
                return options;
            default:
                throw cursor.Error($"{word} is not a role option");
        }
    }

    /// <summary>Accepts only ACCESS TO ALL DATACENTERS, which every role has. Access cannot be restricted.</summary>
    private void ParseAccess()
    {
        var isAll = cursor.TryTakeKeyword("to") && cursor.TryTakeKeyword("all") && cursor.TryTakeKeyword("datacenters");
        if (!isAll)
        {
            throw new CqlInvalidException("Roles have access to all data centres, and from everywhere: ACCESS cannot restrict that");
        }
    }

    /// <summary>[WITH [HASHED] PASSWORD '…'] [SUPERUSER | NOSUPERUSER]</summary>
    private RoleOptions ParseUserOptions()
    {
        var options = new RoleOptions();
        if (cursor.TryTakeKeyword("with"))
        {
            var isHashed = cursor.TryTakeKeyword("hashed");
            cursor.ExpectKeyword("password");
            options = WithPassword(options, TakeText(), isHashed);
        }

        return cursor.TryTakeKeyword("superuser") ? options with { IsSuperuser = true }
            : cursor.TryTakeKeyword("nosuperuser") ? options with { IsSuperuser = false }
            : options;
    }

    private static RoleOptions WithPassword(RoleOptions options, string text, bool isHashed) =>
        options is { Password: null, HashedPassword: null } ? (isHashed ? options with { HashedPassword = text } : options with { Password = text })
            : (isHashed ? options.HashedPassword : options.Password) is not null ? throw Twice("password")
            : throw new CqlSyntaxException("Options 'password' and 'hashed password' are mutually exclusive");

    private static CqlSyntaxException Twice(string option) => new($"Multiple definition for option '{option}'");

    private string TakeText() => cursor.Current.Kind == LexemeKind.String ? cursor.Take().Text : throw cursor.Unexpected("text expected");

    private bool TakeBoolean()
    {
        cursor.ExpectSymbol("=");
        var value = cursor.TryTakeKeyword("true");
        return value || cursor.TryTakeKeyword("false") ? value : throw cursor.Unexpected("true or false expected");
    }
}
