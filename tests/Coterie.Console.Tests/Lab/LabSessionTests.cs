using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Tests.Query;

namespace Coterie.WebConsole.Tests.Lab;

public sealed class LabSessionTests
{
    [Theory]
    [InlineData(ErrorCode.Unavailable, ErrorCode.Unavailable, LabOutcome.Failed)]
    [InlineData(ErrorCode.Bootstrapping, ErrorCode.Unavailable, LabOutcome.Failed)]
    [InlineData(ErrorCode.Overloaded, ErrorCode.Overloaded, LabOutcome.Unknown)]
    [InlineData(ErrorCode.Overloaded, ErrorCode.Unavailable, LabOutcome.Unknown)]
    [InlineData(ErrorCode.Unavailable, ErrorCode.Overloaded, LabOutcome.Unknown)]
    public async Task A_write_counts_as_not_applied_only_if_every_error_says_so(ErrorCode first, ErrorCode second, LabOutcome expected)
    {
        await using var one = Refusing(first);
        await using var other = Refusing(second);
        await using var session = new LabSession([one.Address, other.Address], connectionsPerNode: 1);
        Assert.True(SpinWait.SpinUntil(() => session.Connected == 2, TimeSpan.FromMinutes(1)));

        var write = new WorkloadWrite(new WireStatement("INSERT INTO k.t (p) VALUES (1)"), FirstNode: 0);
        var answer = await session.AskAsync(write, ConsistencyLevel.Quorum);

        Assert.Equal((expected, 1, 1), (answer.Outcome, one.Asked, other.Asked));
    }

    /// <summary>The zeros are an empty message, and the level and counts of Unavailable.</summary>
    private static FakeCqlNode Refusing(ErrorCode code) => new([0, 0, 0x10, (byte)((int)code & 0xFF), .. new byte[12]]) { IsError = true };
}
