using Xunit.v3;

namespace HaActors.Lab.Tests;

/// <summary>
/// Decides when a test class runs. Most classes run four at a time, then those with <see cref="RunsInPairsAttribute"/>, and last those in
/// <see cref="LabCollection"/>. The order is fixed, so that a failure under load can be repeated.
/// </summary>
internal static class LabSchedule
{
    /// <summary>More than the number of processors: the tests often wait for the timers of real services, routers and clusters.</summary>
    private const int DefaultConcurrency = 4;

    /// <summary>Returns the phases in order. The key of each is the number of its collections that may run at the same time.</summary>
    public static IEnumerable<IGrouping<int, T>> Arrange<T>(IEnumerable<T> collections, Func<T, IXunitTestClass> classOf) =>
        collections.OrderByDescending(collection => Has<StartsFirstAttribute>(classOf(collection)))
            .ThenBy(collection => classOf(collection).Class.Name, StringComparer.Ordinal)
            .GroupBy(collection => ConcurrencyOf(classOf(collection)))
            .OrderByDescending(phase => phase.Key);

    private static int ConcurrencyOf(IXunitTestClass testClass)
    {
        if (testClass.TestCollection.TestCollectionDisplayName == LabCollection.Name)
            return 1;
        return Has<RunsInPairsAttribute>(testClass) ? 2 : DefaultConcurrency;
    }

    private static bool Has<TAttribute>(IXunitTestClass testClass) => testClass.Class.IsDefined(typeof(TAttribute), inherit: true);
}

/// <summary>Tests that measure time, load the machine or exhaust a resource of the process. They run alone.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LabCollection
{
    public const string Name = "lab";
}

/// <summary>
/// Marks a class that counts lost connections of a cluster. It measures no time, but its nodes must not starve, so it shares the machine
/// only with one other such class.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class RunsInPairsAttribute : Attribute;

/// <summary>Marks a class that takes a minute or more. If it started last, the next phase would wait for it on an idle machine.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class StartsFirstAttribute : Attribute;
