using System.Collections.Immutable;
using System.Globalization;
using HaActors.Config.Syntax;
using HaActors.Net.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>
/// Reads <c>error-files</c>: complete responses as in HAProxy's <c>errorfile</c>, or bodies for which the proxy generates the headers.
/// </summary>
internal static class ErrorPages
{
    // A response, including its headers, must fit in one 16 kB buffer.
    private const int MaxFileSize = 15_000;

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

    private static ImmutableArray<byte>? Load(Section section, ConfigScalar file, int status)
    {
        try
        {
            var bytes = new byte[MaxFileSize + 1];
            using var stream = File.OpenRead(file.Text);
            var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (length > MaxFileSize)
            {
                section.Reading.Fail(file, $"must be at most {MaxFileSize} bytes");
                return null;
            }

            section.Reading.RecordFile(file.Path, file.Text);
            if (ErrorResponses.TryFromFile(status, bytes.AsSpan(0, length)) is { } page)
                return [.. page];
            section.Reading.Fail(file, "starts with HTTP/, so it must be one complete response: a status line, headers, an empty line, "
                + "and a body that matches Content-Length");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            section.Reading.Fail(file, $"must be a readable file: {e.Message}");
        }

        return null;
    }
}
