using HaActors.Tests.Shared;

[assembly: TestCollectionOrderer(LongestFirst.Type, "HaActors.Actors.Tests")]
