namespace HaActors.Tests.Shared;

/// <summary>Measures the allocations of an action on the calling thread.</summary>
internal static class Allocations
{
    private const int Attempts = 5;

    /// <summary>
    /// Asserts that the action allocates nothing after a warm-up run. A garbage collection, which any other test can trigger, counts the
    /// rest of the thread's allocation buffer as allocated. One attempt with zero bytes is therefore enough: code that allocates does so in
    /// every attempt.
    /// </summary>
    public static void AssertNone(Action work)
    {
        work();
        var minAllocated = long.MaxValue;
        for (var i = 0; i < Attempts && minAllocated > 0; i++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            work();
            minAllocated = Math.Min(minAllocated, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.Equal(0, minAllocated);
    }
}
