// The tests mostly wait for their processes, so with only two threads a core would be idle most of the time.
[assembly: Xunit.v3.Parallelization(MaxThreads = 4)]

// Starting a cluster of processes takes seconds, so these are integration tests. Tests that run in ./test.sh are marked individually.
[assembly: Coterie.Integration]
