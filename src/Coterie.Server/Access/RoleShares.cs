using System.Collections.Concurrent;
using Coterie.Cluster.Metadata;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata.Access;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>Holds a request limiter for each role that has limits. Roles without limits are not tracked and cost nothing.</summary>
internal sealed class RoleShares(IMetadataView metadata, TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<Guid, RoleTurns> _roles = [];

    /// <summary>The limiters of the roles that have limits and have sent a request.</summary>
    public IEnumerable<RoleTurns> All => _roles.Values;

    /// <summary>The limiter for a client's role, or null if its requests are not limited.</summary>
    public RoleTurns? Of(Login? login) =>
        login is not null && login.AuthorityIn(metadata.Current).Roles is [{ } role, ..] && role.RequestLimits != RoleLimits.None ? Of(role) : null;

    /// <summary>Whether the plan counts toward the limits: table reads and writes do, drivers' metadata queries do not.</summary>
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

    /// <summary>Removes the limiters of roles that were dropped or have no limits.</summary>
    private void Forget()
    {
        var limited = metadata.Current.Roles.Values.Where(static role => role.RequestLimits != RoleLimits.None).Select(static role => role.Id).ToHashSet();
        foreach (var id in _roles.Keys.Where(id => !limited.Contains(id)))
        {
            _roles.TryRemove(id, out _);
        }
    }
}
