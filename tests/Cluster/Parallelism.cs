// Run four classes concurrently even on two CPUs, because they mostly wait for gossip.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
