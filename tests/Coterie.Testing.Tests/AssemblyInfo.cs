// CoterieClusterTests changes the directory for temporary files, which is the whole process's.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]
