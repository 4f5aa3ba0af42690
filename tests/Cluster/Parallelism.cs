// Run four classes concurrently even on two CPUs, because they mostly wait for gossip.
[assembly: Xunit.v3.Parallelization(MaxThreads = 4)]
