using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Deletes;

[Quick]
public sealed class SteadyTests
{
    [Fact]
    public void Under_a_steady_load_a_store_that_keeps_what_is_swept_is_found_and_one_that_does_not_stays_as_large_as_it_is()
    {
        var steady = new SteadyRun();
        (steady with { Cluster = steady.Cluster with { Engine = static engine => new SweptRowsStay(engine) } }).MustBeFound(steady, 1, "the fullest store grows");
    }
}
