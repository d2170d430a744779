using System.Collections.Concurrent;
using Coterie.Cluster.Metadata.View;
using Coterie.Cql.Plans;
using Coterie.Model.Metadata.Access;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>Holds a request limiter for each role that has limits. Roles without limits are not tracked and cost nothing.</summary>
internal sealed class RoleLimiters(IMetadataView metadata, TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<Guid, RoleLimiter> _roles = [];

    /// <summary>The limiters of the roles that have limits and have sent a request.</summary>
    public IEnumerable<RoleLimiter> All => _roles.Values;

    /// <summary>The limiter for a client's role, or null if its requests are not limited.</summary>
    public RoleLimiter? Of(Login? login) =>
        login is not null && login.AuthorityIn(metadata.Current).Roles is [{ } role, ..] && role.RequestLimits != RoleLimits.None ? Of(role) : null;

    /// <summary>Whether the plan counts toward the limits: table reads and writes do, drivers' metadata queries do not.</summary>
    public static bool IsLimited(Plan plan) => plan is ModificationPlan or BatchPlan || (plan is SelectPlan select && !AccessControl.IsOpen(select.Table));

    private RoleLimiter Of(Role role)
    {
        if (!_roles.TryGetValue(role.Id, out var turns))
        {
            RemoveUnused();
            turns = _roles.GetOrAdd(role.Id, _ => new RoleLimiter(role, time, log));
        }

        turns.Update(role);
        return turns;
    }

    /// <summary>Removes the limiters of roles that were dropped or have no limits.</summary>
    private void RemoveUnused()
    {
        var limited = metadata.Current.Roles.Values.Where(static role => role.RequestLimits != RoleLimits.None).Select(static role => role.Id).ToHashSet();
        foreach (var id in _roles.Keys.Where(id => !limited.Contains(id)))
        {
            _roles.TryRemove(id, out _);
        }
    }
}
