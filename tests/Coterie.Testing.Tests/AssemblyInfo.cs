// CoterieClusterTests changes the temporary directory, which is process-wide.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
