using Xunit.Abstractions;

namespace HaActors.Tests.Shared;

/// <summary>
/// Starts a project's longest-running test class first. xunit's own order is random, and the whole run waits if that class starts last.
/// </summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    /// <summary>The collection name of the longest-running class.</summary>
    public const string Name = "longest";

    /// <summary>For <see cref="TestCollectionOrdererAttribute"/>.</summary>
    public const string Type = $"HaActors.Tests.Shared.{nameof(LongestFirst)}";

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection => collection.DisplayName != Name).ThenBy(collection => collection.UniqueID);
}
