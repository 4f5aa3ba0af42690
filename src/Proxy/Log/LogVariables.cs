using System.Collections.Immutable;
using HaActors.Net.Native.Network;
using HaActors.Net.Syntax;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Log;

/// <summary>Writes the value of a log variable.</summary>
/// <param name="text">
/// The request line, captured headers and details, concatenated. <see cref="HttpRecord"/> holds the length of each part.
/// </param>
internal delegate void LogValueWriter(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock);

/// <summary>A variable of log formats, or a field of the JSON format. The example shows a typical value.</summary>
/// <param name="NeedsDetails">True if it reads a <see cref="RequestDetail"/>.</param>
internal sealed record LogField(string Syntax, string Description, string Example, LogValueWriter Write, bool NeedsDetails = false)
    : SyntaxEntry(Syntax, Description, Example);

/// <summary>The variables of <see cref="LogFormat"/>, by HAProxy's names (configuration.txt, section 8.2.6).</summary>
internal static class LogVariables
{
    public static ImmutableArray<LogField> All { get; } =
    [
        new("%ci", "The client's address.", "192.0.2.7",
            (ref line, in record, _, _) => line.AddAddress(record.Client)),
        new("%cp", "The client's port.", "51234",
            (ref line, in record, _, _) => line.AddDecimalOrHex(record.Client.Port)),
        new("%t", "The local time at which the connection or request began.", "06/Feb/2026:12:14:14.655",
            (ref line, in record, _, clock) => WriteDate(ref line, record, clock)),
        new("%tr", "The same as %t.", "06/Feb/2026:12:14:14.655",
            (ref line, in record, _, clock) => WriteDate(ref line, record, clock)),
        new("%Ts", "That time in seconds since 1970.", "1770380054",
            (ref line, in record, _, clock) => line.AddDecimalOrHex(clock.UnixSeconds(record.Began))),
        new("%ms", "The milliseconds of that time.", "655",
            (ref line, in record, _, clock) => line.AddMilliseconds(clock.Milliseconds(record.Began))),
        new("%f", "The frontend.", "www",
            (ref line, in record, _, _) => line.Add(record.Frontend)),
        new("%ft", "The frontend, followed by ~ with TLS.", "www~",
            (ref line, in record, _, _) => line.Add(record.Frontend, record.IsTls ? "~" : "")),
        new("%b", "The backend.", "app",
            (ref line, in record, _, _) => line.Add(record.Backend)),
        new("%s", "The server, or <NOSRV>.", "s1",
            (ref line, in record, _, _) => WriteServerName(ref line, record)),
        new("%site", "The site, or else the same as %b.", "shop.example.com",
            (ref line, in record, _, _) => line.Add(record.Site ?? record.Backend)),
        new("%server", "The host and port of a site's server, or else the same as %s.", "10.0.0.11:8080",
            (ref line, in record, _, _) =>
            {
                if (record.Site is null || !TryWriteHostAndPort(ref line, record))
                    WriteServerName(ref line, record);
            }),
        new("%si", "The server's address.", "10.0.0.11",
            (ref line, in record, _, _) => WriteServerAddress(ref line, record)),
        new("%sp", "The server's port.", "8080",
            (ref line, in record, _, _) => line.AddDecimalOrHex(record.ServerPort)),
        new("%bi", "The source address of the connection to the server, or a dash.", "10.0.0.1",
            (ref line, in record, _, _) =>
            {
                if (record.Source.Family is SocketName.FamilyIPv4 or SocketName.FamilyIPv6)
                    line.AddAddress(record.Source);
                else
                    line.Add(record.Source.Family == SocketName.FamilyUnix ? "unix" : "-");
            }),
        new("%bp", "The source port of the connection to the server, or a dash.", "40312",
            (ref line, in record, _, _) =>
            {
                if (record.Source.Family is SocketName.FamilyIPv4 or SocketName.FamilyIPv6)
                    line.AddDecimalOrHex(record.Source.Port);
                else
                    line.Add((byte)'-');
            }),
        new("%TR", "Milliseconds to receive the request head.", "1",
            (ref line, in record, _, _) => line.Add(record.Http.RequestTime)),
        new("%Tq", "The same as %TR.", "1",
            (ref line, in record, _, _) => line.Add(record.Http.RequestTime)),
        new("%Tw", "Milliseconds spent in queues and on authentication.", "0",
            (ref line, in record, _, _) => line.Add(record.Waited)),
        new("%Tc", "Milliseconds to connect, including retries.", "2",
            (ref line, in record, _, _) => line.Add(record.Connect)),
        new("%Tr", "Milliseconds until the response head arrived.", "30",
            (ref line, in record, _, _) => line.Add(record.Http.ResponseTime)),
        new("%Ta", "Total milliseconds of the request or connection.", "35",
            (ref line, in record, _, _) => line.Add(record.Total)),
        new("%Tt", "The same as %Ta.", "35",
            (ref line, in record, _, _) => line.Add(record.Total)),
        new("%ST", "The response's status.", "200",
            (ref line, in record, _, _) => line.Add(record.Http.Status)),
        new("%B", "Bytes of the response with its head, before the node compresses it.", "2750",
            (ref line, in record, _, _) => line.Add(record.Bytes)),
        new("%CC", "Always a dash; request cookies are not captured.", "-",
            (ref line, in _, _, _) => line.Add((byte)'-')),
        new("%CS", "Always a dash; response cookies are not captured.", "-",
            (ref line, in _, _, _) => line.Add((byte)'-')),
        new("%ts", "HAProxy's termination state.", "--",
            (ref line, in record, _, _) => line.Add(TerminationCodeOf(record))),
        new("%tsc", "The termination state and the state of the persistence cookie.", "--NI",
            (ref line, in record, _, _) =>
            {
                line.Add(TerminationCodeOf(record));
                line.Add(CookieCode.ToLogCharacter(record.Http.ClientCookie));
                line.Add(CookieCode.ToLogCharacter(record.Http.ServerCookie));
            }),
        new("%ac", "Open connections of the node.", "12",
            (ref line, in record, _, _) => line.Add(record.OpenOfNode)),
        new("%fc", "Open connections of the frontend.", "10",
            (ref line, in record, _, _) => line.Add(record.OpenOfFrontend)),
        new("%bc", "Open sessions of the backend.", "4",
            (ref line, in record, _, _) => line.Add(record.OpenOfBackend)),
        new("%sc", "Open sessions of the server.", "2",
            (ref line, in record, _, _) => line.Add(record.OpenOfServer)),
        new("%rc", "The number of retries, after a plus sign if the server changed.", "+1",
            (ref line, in record, _, _) =>
            {
                if (record.Redispatched)
                    line.Add((byte)'+');
                line.Add(record.Retries);
            }),
        new("%failover", "The server that server-failover avoided or waited for, and its fault, or a dash.", "s2:unreachable",
            (ref line, in record, _, _) =>
            {
                line.Add(record.FailedServer ?? "-");
                if (record.FailedServer is not null)
                    line.Add(":", record.Fault.GetName());
            }),
        new("%sq", "The position in the server's queue.", "0",
            (ref line, in record, _, _) => line.Add(record.ServerQueue)),
        new("%bq", "The position in the backend's queue.", "0",
            (ref line, in record, _, _) => line.Add(record.BackendQueue)),
        new("%hr", "The captured request headers.", "{example.com}",
            (ref line, in record, text, _) => WriteHeaders(ref line, record.Http.RequestHeaders(text), record.Http.CapturesRequest)),
        new("%hs", "The captured response headers.", "{text/html}",
            (ref line, in record, text, _) => WriteHeaders(ref line, record.Http.ResponseHeaders(text), record.Http.CapturesResponse)),
        new("%r", "The request line.", "GET /a?b=1 HTTP/1.1",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, text[..record.Http.LineLength])),
        new("%HM", "The method.", "GET",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, RequestLinePart(record, text, 0))),
        new("%HU", "The request target.", "/a?b=1",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, RequestLinePart(record, text, 1))),
        new("%HP", "The target without the query.", "/a",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, PathOf(RequestLinePart(record, text, 1)))),
        new("%HPO", "The path, without the scheme and host that the target of HTTP/2 has.", "/a",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, PathOf(PathAndQuery(record, text)))),
        new("%HQ", "The query.", "?b=1",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, QueryOf(RequestLinePart(record, text, 1)))),
        new("%HV", "The HTTP version.", "HTTP/1.1",
            (ref line, in record, text, _) => WriteRequestLinePart(ref line, record, RequestLinePart(record, text, 2))),
        new("%H", "The machine's name.", "lb1",
            (ref line, in _, _, _) => line.Add(Environment.MachineName)),
        new("%pid", "The worker's process ID.", "812",
            (ref line, in _, _, _) => line.AddDecimalOrHex(Environment.ProcessId)),
        new("%ID", "The request ID.", "3f2b8c1e-9d4a-4e7b-a1c5-6d8e0f2a4b6c",
            (ref line, in record, _, _) => line.Add(record.Http.Id)),
        new("%user", "The user of a password or mail login, the sub of a token, or the user that a login service has named.", "alice",
            (ref line, in record, text, _) => line.AddQuoted(RequestDetails.GetUser(record, text)), NeedsDetails: true),
        new("%cache", "How the cache handled the request, or a dash.", "hit",
            (ref line, in record, _, _) => line.Add(record.Http.Cache.Result.GetName() is { Length: > 0 } name ? name : "-")),
        new("%uncached", "Why the cache did not store the response, or a dash.", "set-cookie",
            (ref line, in record, _, _) => line.Add(record.Http.Cache.NotStored.GetName() is { Length: > 0 } name ? name : "-")),
        new("%traceparent", "The W3C Trace Context header of the request.", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
            (ref line, in record, text, _) => line.AddField(RequestDetails.Get(record, text, RequestDetail.TraceParent)),
                NeedsDetails: true),
    ];

    private static void WriteDate(ref LogLineWriter line, in SessionRecord record, LogClock clock) => clock.Append(ref line, record.Began);

    /// <summary>Writes the server as it is configured. Returns false if there is none, or if it is a Unix socket.</summary>
    public static bool TryWriteHostAndPort(ref LogLineWriter line, in SessionRecord record)
    {
        if (record.ServerSettings is not { IsUnixSocket: false } server)
            return false;
        var isIPv6 = server.Host.Contains(':');
        if (isIPv6)
            line.Add((byte)'[');
        line.Add(server.Host, isIPv6 ? "]:" : ":");
        line.Add(record.ServerPort);
        return true;
    }

    private static void WriteServerName(ref LogLineWriter line, in SessionRecord record) =>
        line.Add(record.Server.Length > 0 ? record.Server : "<NOSRV>");

    private static void WriteServerAddress(ref LogLineWriter line, in SessionRecord record) =>
        line.Add(record.ServerSettings?.Endpoint is not { } server ? "-"
            : server.Port == 0 ? "unix"
            : (line.Flags & LogFlags.Hex) != 0 ? Convert.ToHexString(server.Address.GetAddressBytes())
            : $"{server.Address}");

    private static string TerminationCodeOf(in SessionRecord record) =>
        record.Http.IsLocal ? "LR" : TerminationCode.Format(record.Outcome, record.Phase);

    private static void WriteHeaders(ref LogLineWriter line, ReadOnlySpan<byte> values, bool captures)
    {
        if (!captures)
            return;
        line.Add((byte)'{');
        while (true)
        {
            var end = values.IndexOf(RequestLogText.Separator);
            line.AddBraced(end < 0 ? values : values[..end]);
            if (end < 0)
                break;
            line.Add((byte)'|');
            values = values[(end + 1)..];
        }

        line.Add((byte)'}');
    }

    /// <summary>Writes the request line, or a part of it.</summary>
    private static void WriteRequestLinePart(ref LogLineWriter line, in SessionRecord record, scoped ReadOnlySpan<byte> part)
    {
        if (record.Http.LineLength == 0)
            line.Add("<BADREQ>"u8);
        else
            line.AddQuoted(part);
    }

    public static ReadOnlySpan<byte> RequestLinePart(scoped in SessionRecord record, ReadOnlySpan<byte> text, int index)
    {
        var words = text[..record.Http.LineLength];
        for (; index > 0; index--)
            words = words.IndexOf((byte)' ') is >= 0 and var space ? words[(space + 1)..] : default;
        return words.IndexOf((byte)' ') is >= 0 and var end ? words[..end] : words;
    }

    /// <summary>Returns the target without the scheme and host that HTTP/2 and HTTP/3 requests have.</summary>
    public static ReadOnlySpan<byte> PathAndQuery(scoped in SessionRecord record, ReadOnlySpan<byte> text)
    {
        var target = RequestLinePart(record, text, 1);
        if (target is [not (byte)'/', ..] && target.IndexOf("://"u8) is >= 0 and var scheme)
            return target[(scheme + 3)..].IndexOfAny("/?"u8) is >= 0 and var path ? target[(scheme + 3 + path)..] : "/"u8;
        return target;
    }

    private static ReadOnlySpan<byte> PathOf(ReadOnlySpan<byte> target) =>
        target.IndexOf((byte)'?') is >= 0 and var end ? target[..end] : target;

    private static ReadOnlySpan<byte> QueryOf(ReadOnlySpan<byte> target) => target[PathOf(target).Length..];
}
