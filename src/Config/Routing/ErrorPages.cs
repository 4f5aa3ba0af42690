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

    /// <summary>The statuses that the proxy can generate.</summary>
    public static ImmutableArray<int> Statuses { get; } = [.. ErrorResponses.Statuses];

    public static ImmutableDictionary<int, ImmutableArray<byte>> Read(Section section)
    {
        var pages = ImmutableDictionary.CreateBuilder<int, ImmutableArray<byte>>();
        foreach (var (key, value) in section.GetBlock("error-files")?.Fields ?? [])
        {
            if (!int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var status) || !Statuses.Contains(status))
                section.Reading.Fail(value.Path, key, $"the key must be one of {string.Join(", ", Statuses)}", value.Source);
            else if (value is not ConfigScalar file)
                section.Reading.Fail(value, "must be the path of a file");
            else if (Load(section, file, status) is { } page)
                pages[status] = page;
        }

        return pages.ToImmutable();
    }

    /// <summary>Returns true if a start leaves out the page, because it is missing or too large.</summary>
    public static bool TryOmit(ConfigReadContext reading, ConfigScalar file, string key, string substitute = "the built-in page")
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

    private static ImmutableArray<byte>? Load(Section section, ConfigScalar file, int status)
    {
        if (TryOmit(section.Reading, file, "error-files"))
            return null;
        if (section.Reading.ReadFile(file, name => InputFile.ReadBytes(name, MaxFileSize)) is not { } bytes)
            return section.Reading.IsOffline ? ImmutableArray<byte>.Empty : null;

        section.Reading.RecordFile(file.Path, file.Text);
        // A body is sent as it is, but a status line must be recognized in any encoding.
        if (!bytes.AsSpan().StartsWith("HTTP/"u8) && FileText.Decode(bytes).TrimStart() is ['H', 'T', 'T', 'P', '/', ..] text)
            bytes = bytes.AsSpan().IndexOf("HTTP/"u8) is > 0 and var start ? bytes[start..] : Encoding.UTF8.GetBytes(text);
        if (ErrorResponses.TryFromFile(status, bytes) is { } page)
            return [.. page];
        section.Reading.Fail(file, "starts with HTTP/, so it must be one complete response: a status line, headers, an empty line, "
            + "and a body that matches Content-Length");
        return null;
    }
}
