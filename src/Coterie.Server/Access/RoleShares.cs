using System.Collections.Concurrent;
using Coterie.Cluster.Metadata;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata.Access;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>Keeps each role that has limits within them. Roles without any cost nothing, and are not known here.</summary>
internal sealed class RoleShares(IMetadataView metadata, TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<Guid, RoleTurns> _roles = [];

    /// <summary>Those that have limits and have asked for something.</summary>
    public IEnumerable<RoleTurns> All => _roles.Values;

    /// <summary>Where requests of a client get their turns. Null: they need none.</summary>
    public RoleTurns? Of(Login? login) =>
        login is not null && login.AuthorityIn(metadata.Current).Roles is [{ } role, ..] && role.RequestLimits != RoleLimits.None ? Of(role) : null;

    /// <summary>Reads and writes of tables. What drivers ask to find their way they may always ask.</summary>
    public static bool Counts(Plan plan) => plan is ModificationPlan or BatchPlan || (plan is SelectPlan select && !AccessControl.IsOpen(select.Table));

    private RoleTurns Of(Role role)
    {
        if (!_roles.TryGetValue(role.Id, out var turns))
        {
            Forget();
            turns = _roles.GetOrAdd(role.Id, _ => new RoleTurns(role, time, log));
        }

        turns.Follow(role);
        return turns;
    }

    /// <summary>Those that were dropped, or have no limits any more.</summary>
    private void Forget()
    {
        var limited = metadata.Current.Roles.Values.Where(static role => role.RequestLimits != RoleLimits.None).Select(static role => role.Id).ToHashSet();
        foreach (var id in _roles.Keys.Where(id => !limited.Contains(id)))
        {
            _roles.TryRemove(id, out _);
        }
    }
}
