using HaActors.Tests.Shared;

[assembly: TestCollectionOrderer<LongestFirst>]
