namespace HaActors.Proxy.Matching;

/// <summary>Reads a text as a whole number, as HAProxy does.</summary>
public static class LeadingNumber
{
    /// <summary>The largest result. The number after it is still an int.</summary>
    public const int Max = int.MaxValue - 1;

    /// <summary>Returns the number that the text starts with, or 0. Unlike in HAProxy, a larger number does not overflow.</summary>
    public static int Read(ReadOnlySpan<byte> text)
    {
        var isNegative = text.StartsWith((byte)'-');
        var number = 0L;
        foreach (var digit in isNegative ? text[1..] : text)
        {
            if (!char.IsAsciiDigit((char)digit))
                break;
            number = Math.Min((number * 10) + digit - '0', Max);
        }

        return (int)(isNegative ? -number : number);
    }
}
