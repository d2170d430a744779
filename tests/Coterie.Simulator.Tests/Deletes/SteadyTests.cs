using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Deletes;

[Quick]
public sealed class SteadyTests
{
    [Fact]
    public void Under_steady_load_the_store_size_is_stable_and_keeping_swept_rows_is_found()
    {
        var steady = new SteadyRun();
        (steady with { Cluster = steady.Cluster with { Engine = static engine => new SweptRowsStay(engine) } }).MustBeFound(steady, 1, "the fullest store grows");
    }
}
