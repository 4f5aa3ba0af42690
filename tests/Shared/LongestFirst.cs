using Xunit.Abstractions;

namespace HaActors.Tests.Shared;

/// <summary>Starts the longest class of a project first. xunit's own order is by chance: where that class comes last, all others have to wait for it.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    /// <summary>The collection of that class.</summary>
    public const string Name = "longest";

    /// <summary>For <see cref="TestCollectionOrdererAttribute"/>.</summary>
    public const string Type = $"HaActors.Tests.Shared.{nameof(LongestFirst)}";

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection => collection.DisplayName != Name).ThenBy(collection => collection.UniqueID);
}
