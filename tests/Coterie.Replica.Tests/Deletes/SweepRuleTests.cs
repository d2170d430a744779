using Coterie.Model.Deletes;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Tests.Deletes;

public sealed class SweepRuleTests
{
    [Fact]
    public async Task Concurrent_leaf_sweeps_wait_until_the_purge_limit_is_durable()
    {
        var rule = new SlowRule();
        var (first, second) = (rule.BeginAsync(), rule.BeginAsync());
        Assert.False(second.IsCompleted);
        Assert.False(rule.HasBegun);
        rule.Durable.SetResult(PurgeLimit.FromCreationTime(new CreationTime(7)));
        Assert.Equal(await first, await second);
        Assert.True(rule.HasBegun);
        Assert.Equal(1, rule.Times);
    }

    private sealed class SlowRule : SweepRule
    {
        public TaskCompletionSource<PurgeLimit> Durable { get; } = new();

        public int Times { get; private set; }

        public override PurgeLimit? Limit => null;

        protected override Task<PurgeLimit> SecureAsync()
        {
            Times++;
            return Durable.Task;
        }
    }
}
