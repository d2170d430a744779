using System.Diagnostics.Metrics;
using Coterie.Host.Admin;
using Coterie.Model.Threading;

namespace Coterie.Host.Tests;

/// <summary>
/// Tests that a counter can be incremented under any lock. The runtime counts each exception on the thread that throws it,
/// whatever locks that thread holds.
/// </summary>
public sealed class MetricsLockTests
{
    private readonly TrackedLock _component = new();

    [Fact]
    public void A_counter_may_rise_under_a_lock_that_an_export_takes()
    {
        using var meter = new Meter(nameof(MetricsLockTests));
        var thrown = meter.CreateCounter<long>("thrown");
        meter.CreateObservableGauge("guarded", () =>
        {
            using (_component.Enter())
            {
                return 7;
            }
        });
        using var exporter = new MetricsExporter(meter, instrument => instrument.Meter == meter);
        using (_component.Enter())
        {
            thrown.Add(1);
        }

        Assert.Contains("guarded 7", exporter.Export(), StringComparison.Ordinal);
    }
}
