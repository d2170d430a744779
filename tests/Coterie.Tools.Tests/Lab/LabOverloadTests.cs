using Coterie.Tools.Lab;

namespace Coterie.Tools.Tests.Lab;

public sealed class LabOverloadTests
{
    [Theory]
    [InlineData(9.14, "This machine is overloaded (load average 9.1 on 2 cores)")]
    [InlineData(3.9, "A machine or its disk is probably overloaded")]
    public void A_long_pause_without_a_fault_gets_a_warning_with_the_highest_load(double peak, string cause)
    {
        var loads = new Queue<double>([peak, 0.5]);
        var overload = new LabOverload(2, loads.Dequeue);
        overload.Sample();
        overload.Sample();

        Assert.Null(overload.Warning(TimeSpan.FromMilliseconds(999)));
        Assert.Equal(
            $"Writes paused for 22.0 s while no node had a fault. {cause}, so the figures overstate what faults cost.",
            overload.Warning(TimeSpan.FromSeconds(22)));
    }
}
