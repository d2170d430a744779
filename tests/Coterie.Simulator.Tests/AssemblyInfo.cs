// A simulation watches the thread pool for work that escapes it, so tests in this assembly must not run in parallel.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]

// Simulating a cluster takes seconds, so tests are integration tests by default. Those marked [Quick] run in ./test.sh.
[assembly: Coterie.Integration]
