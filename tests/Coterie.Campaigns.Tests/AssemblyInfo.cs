// A simulation watches the thread pool for work that escapes it, so tests in this assembly must not run in parallel.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
