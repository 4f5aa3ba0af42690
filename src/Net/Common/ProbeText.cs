using System.Text;

namespace HaActors.Net.Common;

/// <summary>Formats data from servers for display to operators.</summary>
internal static class ProbeText
{
    private const int MaxDetailLength = 80;
    private const int MaxQuotedLength = 60;
    private const string Stars = "***";

    /// <summary>Shorter secrets are not redacted, because they could match inside unrelated words.</summary>
    private const int MinSecretLength = 4;

    /// <summary>Replaces secrets with asterisks, including a secret that is cut off at the end of the line.</summary>
    public static string Redact(IEnumerable<string> secrets, string detail)
    {
        foreach (var secret in secrets.Select(each => ToPrintable(Encoding.UTF8.GetBytes(each)))
            .Where(each => each.Length >= MinSecretLength))
        {
            detail = detail.Replace(secret, Stars, StringComparison.Ordinal);
            for (var length = secret.Length - 1; length >= MinSecretLength; length--)
            {
                if (detail.EndsWith(secret[..length], StringComparison.Ordinal))
                    detail = detail[..^length] + Stars;
            }
        }

        return detail;
    }

    /// <summary>Truncates to the maximum length of <c>ProbeResult.Detail</c>.</summary>
    public static string Shorten(string detail) => detail.Length <= MaxDetailLength ? detail : detail[..MaxDetailLength];

    /// <inheritdoc cref="ToPrintable(ReadOnlySpan{byte})"/>
    public static string ToPrintable(string line) => ToPrintable(Encoding.Latin1.GetBytes(line));

    /// <summary>Returns the start of a line, with every byte that is not printable ASCII replaced by '?'.</summary>
    public static string ToPrintable(ReadOnlySpan<byte> line)
    {
        var text = new StringBuilder(MaxQuotedLength);
        foreach (var each in line[..Math.Min(line.Length, MaxQuotedLength)])
            text.Append(each is >= 0x20 and < 0x7f ? (char)each : '?');
        return text.ToString();
    }
}
