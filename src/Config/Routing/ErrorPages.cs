using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using HaActors.Config.Syntax;
using HaActors.Net.Files;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>
/// Reads <c>error-files</c>: complete responses as in HAProxy's <c>errorfile</c>, or bodies for which the proxy generates the headers.
/// </summary>
internal static class ErrorPages
{
    /// <summary>A response, including its headers, must fit in one 16 kB buffer.</summary>
    public const int MaxFileSize = 15_000;

    private const string BuiltInPage = "the built-in page";

    private static readonly string KeyRule =
        $"the key must be one of {string.Join(", ", ErrorResponses.FileStatuses)}, or a range such as 500-599";

    /// <summary>The statuses with which a rule can deny.</summary>
    public static ImmutableArray<int> Statuses { get; } = [.. ErrorResponses.Statuses];

    public static ImmutableDictionary<int, ImmutableArray<byte>> Read(Section section)
    {
        var entries = new List<(int First, int Last, ConfigScalar File)>();
        foreach (var (key, value) in section.GetBlock("error-files")?.Fields ?? [])
        {
            if (ParseRange(key) is not var (first, last) || !ErrorResponses.FileStatuses.Any(status => status >= first && status <= last))
                section.Reading.Fail(value.Path, key, KeyRule, value.Source);
            else if (value is not ConfigScalar file)
                section.Reading.Fail(value, "must be the path of a file");
            else
                entries.Add((first, last, file));
        }

        // The narrowest range wins, so it comes last.
        var pages = ImmutableDictionary.CreateBuilder<int, ImmutableArray<byte>>();
        foreach (var (first, last, file) in entries.OrderByDescending(entry => entry.Last - entry.First))
        {
            var content = file.Text.Length == 0 ? null : Load(section, file);
            foreach (var status in ErrorResponses.FileStatuses.Where(status => status >= first && status <= last))
            {
                if (content is null)
                    pages.Remove(status);
                else
                    pages[status] = [.. ErrorResponses.TryFromFile(status, content)!];
            }
        }

        return pages.ToImmutable();
    }

    /// <summary>Parses a status or a range of statuses within 400-599. Returns null if it is invalid.</summary>
    public static (int First, int Last)? ParseRange(string key)
    {
        var ends = key.Split('-');
        if (ends.Length > 2 || ParseStatus(ends[0]) is not { } first || ParseStatus(ends[^1]) is not { } last)
            return null;
        return first <= last ? (first, last) : null;
    }

    /// <summary>Reads a page that is only a body. Returns an empty text if it is unusable.</summary>
    public static string ReadHtml(ConfigReadContext reading, ConfigScalar file, string key, string substitute = BuiltInPage)
    {
        if (TryOmit(reading, file, key, substitute) || FileEncodings.ReadText(reading, file, MaxFileSize) is not { } text)
            return "";
        reading.RecordFile(file.Path, file.Text);
        if (text.Trim() is "" or ['H', 'T', 'T', 'P', '/', ..])
            reading.Fail(file, "must be an HTML page, without a status line or headers");
        return text;
    }

    /// <summary>Returns true if a start leaves out the page, because it is missing or too large.</summary>
    private static bool TryOmit(ConfigReadContext reading, ConfigScalar file, string key, string substitute)
    {
        if (!reading.OmitsUnusablePages || DescribeOmission(file.Text, substitute) is not { } omission)
            return false;
        reading.RecordFile(file.Path, file.Text);
        reading.OmittedPages.Add($"the error page {file.Text} {omission} or remove it from {key}, then reload.");
        return true;
    }

    /// <summary>Returns null unless the file is missing or too large.</summary>
    private static string? DescribeOmission(string file, string substitute)
    {
        var tooLarge = $"exceeds {MaxFileSize} bytes, so {substitute} replaces it. Shorten it";
        try
        {
            return InputFile.ReadBytes(file, MaxFileSize).Length > MaxFileSize ? tooLarge : null;
        }
        catch (InputFileException error)
        {
            return error.Fault switch
            {
                InputFault.TooLarge => tooLarge,
                InputFault.Missing => $"is missing, so {substitute} replaces it. Restore it",
                _ => null,
            };
        }
    }

    private static int? ParseStatus(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var status) && status is >= 400 and <= 599 ? status : null;

    /// <summary>Returns content that <see cref="ErrorResponses.TryFromFile"/> accepts, or null.</summary>
    private static byte[]? Load(Section section, ConfigScalar file)
    {
        if (TryOmit(section.Reading, file, "error-files", BuiltInPage))
            return null;
        if (section.Reading.ReadFile(file, name => InputFile.ReadBytes(name, MaxFileSize)) is not { } bytes)
            return section.Reading.IsOffline ? [] : null;

        section.Reading.RecordFile(file.Path, file.Text);
        // A body is sent as it is, but a status line must be recognized in any encoding.
        if (!bytes.AsSpan().StartsWith("HTTP/"u8) && EncodingMigration.Decode(bytes).TrimStart() is ['H', 'T', 'T', 'P', '/', ..] text)
        {
            FileEncodings.Validate(section.Reading, file.Path, file.Text, FileEncodings.AnyLine());
            bytes = bytes.AsSpan().IndexOf("HTTP/"u8) is > 0 and var start ? bytes[start..] : Encoding.UTF8.GetBytes(text);
        }

        if (ErrorResponses.TryFromFile(status: 500, bytes) is not null)
            return bytes;
        section.Reading.Fail(file, "starts with HTTP/, so it must be one complete response: a status line, headers, an empty line, "
            + "and a body that matches Content-Length");
        return null;
    }
}
