using Xunit.Sdk;
using Xunit.v3;

namespace HaActors.Tests.Shared;

/// <summary>
/// Starts a project's longest-running test class first. xunit's own order is random, and the whole run waits if that class starts last.
/// </summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    /// <summary>The collection name of the longest-running class.</summary>
    public const string Name = "longest";

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(collection => collection.TestCollectionDisplayName != Name).ThenBy(collection => collection.UniqueID)];
}
