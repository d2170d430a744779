// The tests wait for their processes more than they compute: two of them leave a core idle most of the time.
[assembly: Xunit.v3.Parallelization(MaxThreads = 4)]

// A cluster of processes takes seconds. Tests that run in ./test.sh say so.
[assembly: Coterie.Integration]
