using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Model;

/// <summary>Derives waiting times from the settings of a check.</summary>
internal static class CheckTimes
{
    /// <summary>The longest time that a check needs to follow the failure or the return of its server. Zero without a check.</summary>
    public static TimeSpan LongestReaction(CheckSettings? check) => check is null
        ? TimeSpan.Zero
        : Max(check.Inter, check.DownInter) + (Math.Max(check.Fall, check.Rise) * Max(check.FastInter, check.EffectiveTimeout));

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
