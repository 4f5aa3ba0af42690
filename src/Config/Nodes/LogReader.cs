using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Proxy.Matching;
using Microsoft.Extensions.Logging;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.log</c>.</summary>
internal static partial class LogReader
{
    private const string Syslog = "syslog:";

    private static readonly Dictionary<string, LogLevel> Levels = new()
    {
        ["debug"] = LogLevel.Debug,
        ["info"] = LogLevel.Information,
        ["warning"] = LogLevel.Warning,
        ["error"] = LogLevel.Error,
    };

    private static readonly Dictionary<string, ProcessLogFormat> ProcessFormats = new()
    {
        ["text"] = ProcessLogFormat.Text,
        ["json"] = ProcessLogFormat.Json,
    };

    // The syslog facilities of RFC 3164 section 4.1.1. Codes 12 to 15 are omitted because they have no common names.
    private static readonly Dictionary<string, int> Facilities = new[]
        {
            "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp",
        }
        .Select((name, i) => (name, i))
        .Concat(Enumerable.Range(0, 8).Select(i => ($"local{i}", 16 + i)))
        .ToDictionary(pair => pair.Item1, pair => pair.Item2);

    public static (LogLevel Level, ProcessLogFormat Format, SessionLogSettings? Sessions, AddressMask? Mask) Read(Section section)
    {
        var level = section.GetChoice("level", Levels);
        var format = section.GetChoice("format", ProcessFormats);
        var block = section.GetSection("sessions");
        var mask = ReadMask(block);
        var sessions = ReadSessionLog(block, mask);
        block.RejectUnknownKeys();
        section.RejectUnknownKeys();
        return (level, format, sessions, mask);
    }

    /// <summary>Matches a valid syslog tag. RFC 3164 section 4.1.3 limits its length.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9._-]{1,32}\z")]
    public static partial Regex TagPattern();

    private static AddressMask? ReadMask(Section section)
    {
        if (section.GetScalar("mask-addresses") is not { Text: not ("off" or "false" or "no") } value)
            return null;
        var lengths = value.Text is "on" or "true" or "yes" ? "24/48" : value.Text;
        if (AddressMask.TryParse(lengths.Split('/')) is { Length6: not null } mask)
            return mask;
        section.Reading.Fail(value, "must be on, off, or the prefix lengths for IPv4 (0-32) and IPv6 (0-128), such as \"16/32\"");
        return null;
    }

    private static SessionLogSettings? ReadSessionLog(Section section, AddressMask? mask)
    {
        var tag = section.GetMatchingText("tag", TagPattern(), "must be 1 to 32 letters, digits, dots, dashes or underscores");
        var log = new SessionLogSettings("", null, section.GetChoice("facility", Facilities), tag, section.GetInt("sample", 1, 1_000_000))
        {
            Mask = mask,
        };
        if (section.GetScalar("to") is not { Text: { Length: > 0 } text } to)
            return null;
        if (text == "stdout")
            return log;
        if (text[0] == '/')
            return log with { File = text };
        if (text.StartsWith(Syslog, StringComparison.Ordinal))
        {
            var target = text[Syslog.Length..];
            if (target.StartsWith('/') && Encoding.UTF8.GetByteCount(target) > AdminReader.MaxSocketPathLength)
            {
                section.Reading.Fail(to, $"a socket's path must have at most {AdminReader.MaxSocketPathLength} bytes");
                return null;
            }

            if (target.StartsWith('/'))
                return log with { Syslog = new UnixDomainSocketEndPoint(target) };
            if (Endpoints.TryParseBind(target, out var endpoint) && !target.StartsWith('*')
                || Endpoints.TryParseIPv6Endpoint(target, out endpoint))
            {
                return log with { Syslog = endpoint };
            }
        }

        section.Reading.Fail(to, "must be stdout, \"/PATH\", \"syslog:ADDRESS:PORT\", \"syslog:/PATH\", or empty");
        return null;
    }
}
