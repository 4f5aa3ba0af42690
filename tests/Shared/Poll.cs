using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace HaActors.Tests.Shared;

/// <summary>Waits in real time for an effect that raises no event, such as one of another program or thread.</summary>
internal static class Poll
{
    /// <summary>Long, because a busy machine can stall any program for seconds. Only a failing test waits for it.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);

    // Some cluster tests rely on failing before a periodic resend repairs the state.
    private static readonly TimeSpan AsyncTimeout = TimeSpan.FromMinutes(1);

    private const int MaxPauseMilliseconds = 100;

    public static void Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string description = "") =>
        Until(condition, DefaultTimeout, description);

    public static void Until(
        Func<bool> condition, TimeSpan timeout, [CallerArgumentExpression(nameof(condition))] string description = "") =>
        Until(condition, timeout, () => description);

    /// <param name="describe">Runs after the timeout, so that it can report the last state.</param>
    /// <exception cref="TimeoutException">The condition did not become true.</exception>
    public static void Until(Func<bool> condition, TimeSpan timeout, Func<string> describe)
    {
        if (!TryUntil(condition, timeout))
            throw CreateTimeout(timeout, describe());
    }

    /// <summary>Returns false if the condition did not become true.</summary>
    public static bool TryUntil(Func<bool> condition, TimeSpan timeout)
    {
        var waited = Stopwatch.StartNew();
        while (!condition())
        {
            if (waited.Elapsed > timeout)
                return false;
            Thread.Sleep(PauseAfter(waited.Elapsed));
        }

        return true;
    }

    public static Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string description = "") =>
        UntilAsync(() => Task.FromResult(condition()), description);

    public static async Task UntilAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string description = "")
    {
        var waited = Stopwatch.StartNew();
        while (!await condition())
        {
            if (waited.Elapsed > AsyncTimeout)
                throw CreateTimeout(AsyncTimeout, description);
            await Task.Delay(PauseAfter(waited.Elapsed));
        }
    }

    // A quick effect is seen at once, and a long wait leaves the processors to the programs under test.
    private static int PauseAfter(TimeSpan waited) => Math.Clamp((int)waited.TotalMilliseconds / 20, 1, MaxPauseMilliseconds);

    private static TimeoutException CreateTimeout(TimeSpan timeout, string description) =>
        new($"not within {timeout.TotalSeconds:0} s: {description}");
}
