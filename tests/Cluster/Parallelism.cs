// So many classes at once, on two processors as well: they wait for gossip more than they work.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
