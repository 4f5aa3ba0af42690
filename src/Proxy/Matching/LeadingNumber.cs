namespace HaActors.Proxy.Matching;

/// <summary>Reads a text as a whole number, as HAProxy does.</summary>
public static class LeadingNumber
{
    /// <summary>The largest result. With another digit, it is still a long.</summary>
    public const long Max = 99_999_999_999_999_999;

    /// <summary>Returns the number that the text starts with, or 0. Unlike in HAProxy, a larger number does not overflow.</summary>
    public static long Read(ReadOnlySpan<byte> text)
    {
        var isNegative = text.StartsWith((byte)'-');
        var number = 0L;
        foreach (var digit in isNegative ? text[1..] : text)
        {
            if (!char.IsAsciiDigit((char)digit))
                break;
            number = Math.Min((number * 10) + digit - '0', Max);
        }

        return isNegative ? -number : number;
    }
}
