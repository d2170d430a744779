using Coterie.Protocol;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;

namespace Coterie.Tools.Tests.Workloads;

public sealed class RegistersWorkloadTests
{
    private readonly RegistersWorkload _workload = new("k.t");

    [Fact]
    public void An_applied_write_is_acknowledged() => Assert.Equal(LabOutcome.Acknowledged, Interpret(Answer([1])).Outcome);

    [Fact]
    public void A_write_that_finds_its_own_value_was_applied_by_an_earlier_attempt() =>
        Assert.Equal(LabOutcome.Acknowledged, Interpret(Answer([0], WireValue.Int(0), WireValue.Bigint(1))).Outcome);

    [Theory]
    [InlineData(7L)]
    [InlineData(null)]
    public void A_write_that_finds_another_value_has_failed(long? there)
    {
        var answer = Interpret(Answer([0], there is { } value ? WireValue.Bigint(value) : null));

        Assert.Equal((LabOutcome.Failed, "another value was there"), (answer.Outcome, answer.Reason));
    }

    [Fact]
    public void A_write_without_an_answer_stays_unknown()
    {
        var lost = new LabAnswer(LabOutcome.Unknown, "connection lost");

        Assert.Equal(lost, Interpret(lost));
    }

    /// <summary>Interprets an answer to the first write, whose value is 1.</summary>
    private LabAnswer Interpret(LabAnswer answer)
    {
        _workload.Next(0);
        return _workload.Interpret(0, answer);
    }

    private static LabAnswer Answer(params byte[]?[] row) =>
        new(LabOutcome.Acknowledged, null, new CqlResult { Rows = [[.. row.Select(static value => value is null ? (ReadOnlyMemory<byte>?)null : value)]] });
}
