using System.Globalization;

namespace HaActors.Config.Values;

/// <summary>
/// Parses and formats HOCON durations. A unit is mandatory because a bare number is ambiguous: HOCON and HAProxy read it as milliseconds,
/// but keepalived users expect seconds.
/// </summary>
internal static class Durations
{
    private static readonly (string Unit, TimeSpan Length)[] Units =
    [
        ("us", TimeSpan.FromMicroseconds(1)),
        ("ms", TimeSpan.FromMilliseconds(1)),
        ("s", TimeSpan.FromSeconds(1)),
        ("m", TimeSpan.FromMinutes(1)),
        ("h", TimeSpan.FromHours(1)),
        ("d", TimeSpan.FromDays(1)),
        ("milliseconds", TimeSpan.FromMilliseconds(1)),
        ("seconds", TimeSpan.FromSeconds(1)),
        ("second", TimeSpan.FromSeconds(1)),
        ("minutes", TimeSpan.FromMinutes(1)),
        ("minute", TimeSpan.FromMinutes(1)),
        ("hours", TimeSpan.FromHours(1)),
        ("hour", TimeSpan.FromHours(1)),
        ("days", TimeSpan.FromDays(1)),
        ("day", TimeSpan.FromDays(1)),
    ];

    public static bool TryParse(string text, out TimeSpan duration)
    {
        var digits = text.Length - text.AsSpan().TrimStart("0123456789.").Length;
        var word = text[digits..].Trim();
        var unit = Array.Find(Units, u => u.Unit == word);
        duration = default;
        if (unit.Unit is null
            || !decimal.TryParse(text.AsSpan(0, digits), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            || number > TimeSpan.MaxValue.Ticks / unit.Length.Ticks / 2)
        {
            return false;
        }
        duration = TimeSpan.FromTicks((long)(number * unit.Length.Ticks));
        return true;
    }

    /// <summary>Formats a duration in the largest unit that gives a whole number, as in <c>1500ms</c>.</summary>
    public static string Format(TimeSpan duration)
    {
        var (unit, length) = duration == TimeSpan.Zero
            ? Units[2]
            : Units.Take(6).Reverse().FirstOrDefault(u => duration.Ticks % u.Length.Ticks == 0, Units[0]);
        return string.Create(CultureInfo.InvariantCulture, $"{(decimal)duration.Ticks / length.Ticks}{unit}");
    }
}
