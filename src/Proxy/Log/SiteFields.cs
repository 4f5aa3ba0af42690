using HaActors.Net.Model;

namespace HaActors.Proxy.Log;

/// <summary>
/// Writes the <c>log-fields</c> of a site. In the text of a record, each name and each value ends with
/// <see cref="RequestLogText.Separator"/>.
/// </summary>
internal static class SiteFields
{
    public const int MaxLength = LogFieldSettings.MaxCount * (LogFieldSettings.MaxNameLength + RequestDetails.MaxValueLength + 2);

    /// <summary>Appends <c> NAME="VALUE"</c> for each field.</summary>
    public static void AppendText(ref LogLineWriter line, ReadOnlySpan<byte> fields)
    {
        line.Flags = LogFlags.Escape;
        while (!fields.IsEmpty)
        {
            if (line.Written is not [.., (byte)' '])
                line.Add((byte)' ');
            line.Add(Take(ref fields));
            line.Add("=\""u8);
            line.AddQuoted(Take(ref fields));
            line.Add((byte)'"');
        }
    }

    /// <summary>Appends a member to an open object for each field that has a value.</summary>
    public static void AppendJson(ref LogLineWriter line, ReadOnlySpan<byte> fields, int maxLineLength)
    {
        while (!fields.IsEmpty)
        {
            var name = Take(ref fields);
            var value = Take(ref fields);
            if (value.IsEmpty || line.Written.Length >= maxLineLength)
                continue;
            line.Add(",\""u8);
            line.Add(name);
            line.Add("\":\""u8);
            line.AddJson(value, maxLineLength);
            line.Add((byte)'"');
        }
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> fields)
    {
        var end = fields.IndexOf(RequestLogText.Separator);
        var taken = end < 0 ? fields : fields[..end];
        fields = end < 0 ? default : fields[(end + 1)..];
        return taken;
    }
}
