using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Canaries;
using HaActors.Config.Values;

namespace HaActors.Host.Admin.Canaries;

/// <summary>The validated options of <c>server canary</c>.</summary>
/// <param name="Steps">The shares of the new clients in percent, rising.</param>
internal sealed record CanaryOptions(ImmutableArray<int> Steps, CanaryLimits Limits)
{
    private const int MaxRequests = 1_000_000;

    /// <param name="valueOf">Returns the text of an option by its name.</param>
    /// <exception cref="FormatException">An option is invalid.</exception>
    public static CanaryOptions Parse(Func<string, string> valueOf)
    {
        var steps = valueOf("steps").Split(',', StringSplitOptions.TrimEntries)
            .Select(text => Endpoints.TryParseNumber(text.TrimEnd('%'), 1, 99, out var percent) ? percent : 0).ToImmutableArray();
        if (steps.Contains(0) || !steps.SequenceEqual(steps.Distinct().Order()))
            throw Invalid("steps", "must be rising percentages of 1-99, such as 5,25; the last step to 100 is implied");
        if (!Endpoints.TryParseNumber(valueOf("min-requests"), 1, MaxRequests, out var requests))
            throw Invalid("min-requests", $"must be a whole number, 1-{MaxRequests}");

        var stepTime = ParseDuration("step-time");
        var timeout = ParseDuration("timeout");
        return new CanaryOptions(steps, new CanaryLimits(stepTime, requests, stepTime + timeout, ParseFactor(valueOf("max-slowdown"))));

        TimeSpan ParseDuration(string name) =>
            Durations.TryParse(valueOf(name), out var duration) && duration > TimeSpan.Zero && duration <= TimeSpan.FromDays(1)
                ? duration
                : throw Invalid(name, "must be a duration with a unit, such as 5m, and at most 1d");

        double? ParseFactor(string text)
        {
            if (text.Length == 0)
                return null;
            return double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var factor)
                && factor is > 1 and <= 100
                    ? factor
                    : throw Invalid("max-slowdown", "must be a factor above 1 and at most 100, such as 1.5");
        }

        FormatException Invalid(string name, string rule) => new($"-{name} {valueOf(name)}: {rule}");
    }
}
