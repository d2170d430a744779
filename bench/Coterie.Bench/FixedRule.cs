using Coterie.Model.Deletes;
using Coterie.Replica.Deletes;

namespace Coterie.Bench;

/// <summary>A sweep rule with a given limit, for a store without replicas.</summary>
internal sealed class FixedRule(PurgeLimit limit) : SweepRule
{
    public override PurgeLimit? Limit => limit;

    protected override Task<PurgeLimit> SecureAsync() => Task.FromResult(limit);
}
