using System.Buffers;
using System.Globalization;
using System.Text;

namespace HaActors.Proxy.Content;

/// <summary>Parses the three date formats of RFC 9110 section 5.6.7, ignoring case (RFC 9111 section 4.2).</summary>
internal static class HttpDate
{
    // Without the day of the week, which the platform would compare with the date.
    private const string Preferred = "dd MMM yyyy HH:mm:ss 'GMT'";
    private const string Rfc850 = "dd-MMM-yy HH:mm:ss 'GMT'";
    private static readonly string[] Asctime = ["MMM dd HH:mm:ss yyyy", "MMM  d HH:mm:ss yyyy"];

    /// <summary>Returns the time in UTC, or null if the text is invalid.</summary>
    public static DateTime? Parse(ReadOnlySpan<byte> text)
    {
        Span<char> upper = stackalloc char[40];
        var space = text.IndexOf((byte)' ');
        if (space < 3 || Ascii.ToUpper(text[(space + 1)..], upper, out var length) != OperationStatus.Done)
            return null;
        var rest = upper[..length];
        var culture = CultureInfo.InvariantCulture;
        if (text[space - 1] != ',')
            return DateTime.TryParseExact(rest, Asctime, culture, DateTimeStyles.None, out var local) ? local : null;
        if (space == "Thu,".Length)
            return DateTime.TryParseExact(rest, Preferred, culture, DateTimeStyles.None, out var preferred) ? preferred : null;
        if (!DateTime.TryParseExact(rest, Rfc850, culture, DateTimeStyles.None, out var date))
            return null;
        // A two-digit year lies in the past only if it would otherwise be more than 50 years ahead.
        return date.Year + 50 <= DateTime.UtcNow.Year ? date.AddYears(100) : date;
    }
}
