using System.Globalization;

namespace HaActors.Import;

/// <summary>Parses durations in imported files and formats them for HaActors.</summary>
internal static class ImportDurations
{
    // HAProxy manual, section 2.5 "Time format": a bare number is in milliseconds. The unit "min" comes from libucl, which hfm uses.
    private static readonly (string Unit, double Milliseconds)[] Units =
        [("us", 0.001), ("ms", 1), ("s", 1000), ("m", 60_000), ("min", 60_000), ("h", 3_600_000), ("d", 86_400_000)];

    /// <summary>Parses a number with an optional unit.</summary>
    /// <param name="bareUnit">The default unit in milliseconds: 1 for HAProxy, 1000 for keepalived and hfm.</param>
    /// <returns>Null if the text is not a duration.</returns>
    public static TimeSpan? TryParse(string text, double bareUnit)
    {
        var digits = text.TrimEnd("abcdefghijklmnopqrstuvwxyz".ToCharArray());
        var unit = text[digits.Length..];
        var factor = unit.Length == 0 ? bareUnit : Units.FirstOrDefault(known => known.Unit == unit).Milliseconds;
        return factor > 0
            && double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number * factor < TimeSpan.FromDays(3650).TotalMilliseconds
            ? TimeSpan.FromMilliseconds(number * factor)
            : null;
    }

    /// <summary>
    /// Formats with the largest unit that gives a whole number: 90000 ms is <c>90s</c>. Fractions of a millisecond are rounded up.
    /// </summary>
    public static string Format(TimeSpan duration)
    {
        var milliseconds = (long)Math.Ceiling(duration.TotalMilliseconds);
        return milliseconds == 0 ? "0s"
            : milliseconds % 3_600_000 == 0 ? $"{milliseconds / 3_600_000}h"
            : milliseconds % 60_000 == 0 ? $"{milliseconds / 60_000}m"
            : milliseconds % 1000 == 0 ? $"{milliseconds / 1000}s"
            : $"{milliseconds}ms";
    }
}
