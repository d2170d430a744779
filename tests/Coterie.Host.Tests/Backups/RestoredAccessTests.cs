using Coterie.Backups;
using Coterie.Backups.Restores;
using Coterie.Cluster.Metadata.View;
using Coterie.Host.Access;
using Coterie.Host.Start;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Host.Tests.Backups;

public sealed class RestoredAccessTests : IMetadataChanger
{
    private static readonly Resource Orders = Resource.OfTable("shop", "orders");

    private readonly KeyFile _keyFile = NewKeyFile();
    private readonly List<string> _notes = [];
    private readonly ClusterMetadata _backup;
    private ClusterMetadata _cluster = Members.Of(Members.Node(1)) with { FormatLevel = FormatLevel.Newest };
    private int _changesLeft = int.MaxValue;

    public RestoredAccessTests()
    {
        var app = NewRole("app", "then");
        Apply(
            new CreateKeyspace(new KeyspaceSchema("shop", new SimpleStrategy(1)), IfNotExists: false), NewTable("orders"),
            app, NewRole("readers", null),
            new ChangeMembership("readers", "app", IsRevoked: false),
            new ChangePermissions(Permissions.Modify, Orders, "app", IsRevoked: false),
            new ChangePermissions(Permissions.Select, Resource.OfKeyspace("shop"), "readers", IsRevoked: false),
            new AddAccessKey("app", app.Id, _keyFile.Seal("KEY", "secret", DateTimeOffset.UnixEpoch)));
        (_backup, _cluster) = (_cluster, _cluster with { ClusterId = new(Guid.NewGuid()), Roles = _cluster.Roles.Clear() });
    }

    private Role App => _cluster.Roles["app"];

    [Fact]
    public async Task The_permissions_of_a_table_do_not_bring_a_dropped_role_back()
    {
        _cluster = _backup with { Roles = _backup.Roles.Remove("app") };

        await Access(withKeys: true).RestoreAsync(new HashSet<Resource> { Orders }, isOfTables: true, CancellationToken.None);

        Assert.Equal(["readers"], _cluster.Roles.Keys);
    }

    [Fact]
    public async Task Roles_come_back_whole_wherever_a_first_attempt_was_interrupted()
    {
        var empty = _cluster;
        for (var changes = 0; changes < 6; changes++)
        {
            (_cluster, _changesLeft) = (empty, changes);
            await Assert.ThrowsAsync<OperationCanceledException>(() => RestoreAsync());
            await RestoreAsync();

            var authority = new RoleAuthority(_cluster, "app");
            Assert.True(authority.Has(Permissions.Select, Orders) && authority.Has(Permissions.Modify, Orders));
            Assert.Equal(("then", true, 7), (App.PasswordHash, App.CanLogin, App.RequestLimits.RequestsPerSecond));
            Assert.Equal("secret", _keyFile.Open(App.Keys["KEY"]));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_existing_role_keeps_its_password_and_no_key_becomes_a_superusers(bool isSuperuser)
    {
        Apply(NewRole("app", "now", isSuperuser));

        await RestoreAsync();

        Assert.Equal(("now", isSuperuser), (App.PasswordHash, App.Keys.IsEmpty));
        Assert.Contains(_notes, static note => note.StartsWith("role app exists already", StringComparison.Ordinal));
    }

    [Fact]
    public async Task In_the_same_cluster_only_the_permissions_of_a_dropped_table_come_back()
    {
        _cluster = _backup;
        Apply(new RevokeAccessKey("app", "KEY"), new ChangeMembership("readers", "app", IsRevoked: true));
        Apply(new DropTable("shop", "orders", IfExists: false), NewTable("orders"));

        await RestoreAsync(Orders);

        Assert.Equal((0, 0, Permissions.Modify), (App.Keys.Count, App.MemberOf.Count, App.Grants[Orders]));
    }

    [Fact]
    public void A_replaced_table_keeps_its_permissions()
    {
        _cluster = _backup;
        Apply(NewTable("orders_restored"), new ReplaceTable("shop", "orders", "orders_restored"));

        Assert.Equal(Permissions.Modify, App.Grants[Orders]);
    }

    [Fact]
    public async Task Access_keys_need_their_key_file_unless_they_are_left_out()
    {
        Access(withKeys: true).Check(CanDecrypt(_keyFile));
        Assert.Throws<BackupException>(() => Access(withKeys: true).Check(null));
        Assert.Throws<BackupException>(() => Access(withKeys: true).Check(CanDecrypt(NewKeyFile())));

        Access(withKeys: false).Check(null);
        await Access(withKeys: false).RestoreAsync(new HashSet<Resource>(), isOfTables: false, CancellationToken.None);
        Assert.Empty(App.Keys);
    }

    Task<ChangeResult> IMetadataChanger.ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        var outcome = _changesLeft-- == 0 ? throw new OperationCanceledException() : MetadataTransition.Apply(_cluster, change);
        _cluster = outcome.Metadata;
        return Task.FromResult(new ChangeResult(outcome, null));
    }

    private static CreateRole NewRole(string name, string? hash, bool isSuperuser = false) => new(
        name, Guid.NewGuid(), new RoleSettings(true, isSuperuser, hash, DateTimeOffset.UnixEpoch) { RequestLimits = new(7, 0) }, false);

    private static CreateTable NewTable(string name)
    {
        var key = new ColumnSchema("k", ColumnKind.PartitionKey, NativeType.Text, 0, false, default);
        return new CreateTable(new TableSchema("shop", name, Guid.NewGuid(), default, [key], TableOptions.Default), IfNotExists: false);
    }

    private static KeyFile NewKeyFile()
    {
        var path = Path.Combine(Path.GetTempPath(), $"coterie-key-{Guid.NewGuid():N}");
        KeyFile.Create(path);
        var file = KeyFile.Read(path);
        File.Delete(path);
        return file;
    }

    private static Func<AccessKey, bool> CanDecrypt(KeyFile file) => key => file.Open(key) is not null;

    private RestoredAccess Access(bool withKeys) => new(this, () => _cluster, new SystemIdSource(), _backup, withKeys, _notes.Add);

    private Task RestoreAsync(params Resource[] created) =>
        Access(withKeys: true).RestoreAsync(created.ToHashSet(), isOfTables: false, CancellationToken.None);

    private void Apply(params MetadataChange[] changes)
    {
        foreach (var change in changes)
        {
            var outcome = MetadataTransition.Apply(_cluster, change);
            Assert.True(outcome.Changed, outcome.Message);
            _cluster = outcome.Metadata;
        }
    }
}
