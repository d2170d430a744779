using Coterie.Backups.Stores;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;

namespace Coterie.Backups.Restores;

/// <summary>Restores roles with their memberships, permissions and access keys. It only adds, so it can be repeated.</summary>
/// <param name="backup">The metadata of the backup.</param>
/// <param name="note">Reports a result that the operator may not expect.</param>
internal sealed class RestoredAccess(
    IMetadataChanger changer, Func<ClusterMetadata> metadata, IdSource ids, ClusterMetadata backup, bool withKeys,
    Action<string> note)
{
    /// <summary>Checks, before anything is restored, that the access keys will work.</summary>
    /// <param name="canDecrypt">See <see cref="BackupStorage.CanDecrypt"/>.</param>
    /// <exception cref="BackupException">They need another key file.</exception>
    public void Check(Func<AccessKey, bool>? canDecrypt)
    {
        if (withKeys && backup.Roles.Values.SelectMany(static role => role.Keys.Values).Any(key => canDecrypt?.Invoke(key) != true))
        {
            throw new BackupException(
                "the backup's access keys need the DynamoDb:KeyFile of the cluster that made them, and this node has "
                + $"{(canDecrypt is null ? "none" : "another")}. Nothing was restored: start all nodes with that file, "
                + "or add --without-keys if it is lost");
        }
    }

    /// <param name="created">The keyspaces and tables that the restore has created under their own names, or was asked for by name.</param>
    /// <param name="isOfTables">Whether tables were named. Roles that this cluster has dropped since then stay dropped.</param>
    /// <exception cref="BackupException">The cluster rejected a role, or cannot change its metadata.</exception>
    public async Task RestoreAsync(IReadOnlySet<Resource> created, bool isOfTables, CancellationToken cancellationToken)
    {
        var before = metadata();
        var createsRoles = !isOfTables || before.ClusterId != backup.ClusterId;
        var missing = backup.Roles.Values.Where(role => createsRoles && !before.Roles.ContainsKey(role.Name)).ToList();
        foreach (var role in missing)
        {
            var settings = new RoleSettings(role.CanLogin, role.IsSuperuser, role.PasswordHash, role.PasswordSetAt)
            {
                RequestLimits = role.RequestLimits,
            };
            var create = new CreateRole(role.Name, ids.NextGuid(), settings, IfNotExists: false);
            if (await RefusalAsync(create, cancellationToken) is { } refusal)
            {
                throw new BackupException($"the role {role.Name} cannot be restored: {refusal}");
            }
        }

        foreach (var role in backup.Roles.Values)
        {
            var added = 0;
            foreach (var change in Additions(role, before, created).ToList())
            {
                if (await RefusalAsync(change, cancellationToken) is { } refusal)
                {
                    note($"role {role.Name} is restored only in part: {refusal}");
                }
                else
                {
                    added++;
                }
            }

            if (before.Roles.ContainsKey(role.Name))
            {
                note($"role {role.Name} exists already, and keeps its password and options; "
                    + $"permissions, memberships and access keys added from the backup: {added}");
            }
        }

        note($"roles restored: {missing.Count}");
    }

    private IEnumerable<RoleChange> Additions(Role role, ClusterMetadata before, IReadOnlySet<Resource> created)
    {
        if (!metadata().Roles.TryGetValue(role.Name, out var current))
        {
            return [];
        }

        var grants =
            from grant in role.Grants
            where (grant.Value & ~current.Grants.GetValueOrDefault(grant.Key)) != Permissions.None
            select new ChangePermissions(grant.Value, grant.Key, role.Name, IsRevoked: false);
        if (before.ClusterId == backup.ClusterId && before.Roles.ContainsKey(role.Name))
        {
            // The role exists, and this cluster made the backup. Whatever the role has lost since was revoked on purpose, except for
            // permissions that went with a dropped table. So restore only the permissions on the restored keyspaces and tables.
            return grants.Where(grant => created.Contains(grant.Resource));
        }

        var memberships = role.MemberOf.Except(current.MemberOf).Where(parent => !Escalates(parent, $"the membership of {role.Name}"))
            .Select(parent => new ChangeMembership(parent, role.Name, IsRevoked: false));
        var keys = role.Keys.Values.Where(key => withKeys && !current.Keys.ContainsKey(key.Id) && !Escalates(role.Name, "an access key"))
            .Select(key => new AddAccessKey(role.Name, current.Id, key));
        return [.. grants, .. memberships, .. keys];

        bool Escalates(string name, string what)
        {
            var escalates = new RoleAuthority(before, name).IsSuperuser && !new RoleAuthority(backup, name).IsSuperuser;
            if (escalates)
            {
                note($"role {name} is a superuser here, and was none in the backup: {what} is left out");
            }

            return escalates;
        }
    }

    private async Task<string?> RefusalAsync(RoleChange change, CancellationToken cancellationToken)
    {
        try
        {
            var outcome = (await changer.ChangeAsync(change, cancellationToken)).Outcome;
            return outcome.Refusal == ChangeRefusal.None ? null : outcome.Message;
        }
        catch (MetadataUnavailableException unavailable)
        {
            throw new BackupException($"roles cannot be changed now: {unavailable.Message}. Continue later with --roles --without-tables");
        }
    }
}
