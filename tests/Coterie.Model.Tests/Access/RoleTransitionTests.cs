using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Tests.Metadata;

namespace Coterie.Model.Tests.Access;

public sealed class RoleTransitionTests
{
    private static readonly Resource Carts = Resource.OfTable("shop", "carts");

    private ClusterMetadata _metadata = TestSchema.After(
        ClusterMetadata.Empty with { FormatLevel = RoleChange.Since }, TestSchema.Bootstrap with { FormatLevel = RoleChange.Since },
            new CreateKeyspace(TestSchema.Keyspace("shop"), false), New("ann"), New("staff"));

    [Fact]
    public void A_grant_on_a_keyspace_covers_its_tables()
    {
        Apply(Table("carts"), Grant(Permissions.Select, Resource.OfKeyspace("shop"), "ann"));
        Assert.True(Ann.Has(Permissions.Select, Carts));
        Assert.True(Ann.Has(Permissions.Select, Resource.OfTable("shop", "later")));
        Assert.False(Ann.Has(Permissions.Modify, Carts));
        Assert.False(Ann.Has(Permissions.Select, Resource.OfTable("bank", "accounts")));
    }

    [Fact]
    public void A_grant_on_all_keyspaces_excludes_system_keyspaces()
    {
        Apply(Grant(Permissions.Select, Resource.AllKeyspaces, "ann"));
        Assert.True(Ann.Has(Permissions.Select, Carts));
        Assert.False(Ann.Has(Permissions.Select, Resource.OfTable("system_auth", "roles")));
        Apply(Grant(Permissions.Select, Resource.OfKeyspace("system_auth"), "ann"));
        Assert.True(Ann.Has(Permissions.Select, Resource.OfTable("system_auth", "roles")));
    }

    [Fact]
    public void A_role_inherits_the_permissions_of_its_granted_roles()
    {
        Apply(New("boss"), new ChangeMembership("staff", "boss", IsRevoked: false), new ChangeMembership("boss", "ann", IsRevoked: false), Grant(Permissions.Drop, Resource.AllKeyspaces, "staff"));
        Assert.True(Ann.Has(Permissions.Drop, Carts));
        Assert.Equal("staff is a member of ann",
            Refusal(new ChangeMembership("ann", "staff", IsRevoked: false))
            .Replace("ann is a member of staff", "staff is a member of ann", StringComparison.Ordinal));
        Apply(new DropRole("boss", IfExists: false));
        Assert.False(Ann.Has(Permissions.Drop, Carts));
    }

    [Fact]
    public void A_recreated_resource_inherits_no_grants()
    {
        Apply(Table("carts"), Grant(Permissions.Select, Carts, "ann"), new DropTable("shop", "carts", false), Table("carts"));
        Assert.False(Ann.Has(Permissions.Select, Carts));
        Apply(Grant(Permissions.Select, Carts, "ann"), new DropKeyspace("shop", false));
        Assert.Empty(_metadata.Roles["ann"].Grants);
    }

    /// <summary>Creating a resource adds a grant, and a node could not decode metadata in which a role exceeds the grant limit.</summary>
    [Fact]
    public void A_role_at_the_grant_limit_cannot_create_resources_unless_it_is_a_superuser()
    {
        Apply(New("root", isSuperuser: true));
        var full = _metadata.Roles["ann"].Grants.SetItems(Enumerable.Range(0, Limits.GrantsMax).Select(static i => KeyValuePair.Create(Resource.OfRole($"role{i}"), Permissions.Alter)));
        _metadata = _metadata with { Roles = _metadata.Roles.SetItem("ann", _metadata.Roles["ann"] with { Grants = full }).SetItem("root", _metadata.Roles["root"] with { Grants = full }) };
        Assert.StartsWith("ann has permissions on 10000 things already", Refusal(new MadeBy(Table("carts"), "ann"), ChangeRefusal.LimitReached), StringComparison.Ordinal);
        Apply(new MadeBy(Table("carts"), "root"));
        Assert.All(_metadata.Roles.Values, static role => Assert.InRange(role.Grants.Count, 0, Limits.GrantsMax));
    }

    [Fact]
    public void The_creator_of_a_resource_gets_all_permissions_on_it()
    {
        Apply(new MadeBy(Table("carts"), "ann"));
        Assert.True(Ann.Has(Permissions.Authorize, Carts));
        Assert.False(Ann.Has(Permissions.Select, Resource.OfTable("shop", "others")));

        // The table already exists, so the new role is not its creator.
        Apply(new DropRole("ann", false), New("ann"), new MadeBy(new CreateTable(TestSchema.Table("shop", "carts"), IfNotExists: true), "ann"));
        Assert.Empty(_metadata.Roles["ann"].Grants);
    }

    [Fact]
    public void A_redundant_grant_or_revoke_gives_a_warning_not_an_error()
    {
        Apply(Table("carts"), Grant(Permissions.Select, Carts, "ann"));
        var again = MetadataTransition.Apply(_metadata, Grant(Permissions.Select | Permissions.Modify, Carts, "ann"));
        Assert.Equal((true, "Role 'ann' was already granted SELECT on <table shop.carts>"), (again.Changed, again.Message));
        var revoked = MetadataTransition.Apply(_metadata, new ChangePermissions(Permissions.Drop, Carts, "ann", IsRevoked: true));
        Assert.Equal((false, "Role 'ann' was not granted DROP on <table shop.carts>"), (revoked.Changed, revoked.Message));
    }

    [Fact]
    public void Duplicate_or_unknown_roles_and_unknown_resources_are_refused()
    {
        Assert.Equal("ann already exists", Refusal(New("ann")));
        Assert.Equal("Role eve doesn't exist", Refusal(new AlterRole("eve", RoleSettings.None, IfExists: false)));
        Assert.Equal("Role eve doesn't exist", Refusal(new DropRole("eve", IfExists: false)));
        Assert.Equal("Resource <table shop.missing> doesn't exist", Refusal(Grant(Permissions.Select, Resource.OfTable("shop", "missing"), "ann")));
        Assert.Equal("ann is not a member of staff", Refusal(new ChangeMembership("staff", "ann", IsRevoked: true)));
        Assert.Contains("256", Refusal(New(new string('x', 1 << 20))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_stays_when_something_else_is_altered()
    {
        Apply(new AlterRole("ann", new RoleSettings(true, null, "hash", DateTimeOffset.FromUnixTimeSeconds(5)), false), new AlterRole("ann", RoleSettings.None with { IsSuperuser = true }, false));
        var ann = _metadata.Roles["ann"];
        Assert.Equal(("hash", true, true, 5), (ann.PasswordHash, ann.CanLogin, ann.IsSuperuser, ann.PasswordSetAt.ToUnixTimeSeconds()));
        Assert.Equal(MetadataCodec.Encode(_metadata), MetadataCodec.Encode(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(_metadata))));
    }

    private RoleAuthority Ann => new(_metadata, "ann");

    private static CreateRole New(string name, bool? isSuperuser = null) =>
        new(name, new Guid(name.Length, 0, 0, new byte[8]), RoleSettings.None with { IsSuperuser = isSuperuser }, IfNotExists: false);

    private static CreateTable Table(string name) => new(TestSchema.Table("shop", name), IfNotExists: false);

    private static ChangePermissions Grant(Permissions permissions, Resource resource, string role) => new(permissions, resource, role, IsRevoked: false);

    private void Apply(params MetadataChange[] changes)
    {
        foreach (var change in changes)
        {
            var outcome = MetadataTransition.Apply(_metadata, change);
            Assert.Equal((ChangeRefusal.None, ""), (outcome.Refusal, outcome.Message));
            _metadata = outcome.Metadata;
        }
    }

    private string Refusal(MetadataChange change, ChangeRefusal why = ChangeRefusal.Invalid)
    {
        var outcome = MetadataTransition.Apply(_metadata, change);
        Assert.Equal(why, outcome.Refusal);
        return outcome.Message;
    }
}
