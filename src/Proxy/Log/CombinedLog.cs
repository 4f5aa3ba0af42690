using System.Buffers;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Log;

/// <summary>Writes the formats <c>combined</c> and <c>vhost_combined</c> as Debian's apache2.conf defines them.</summary>
internal static class CombinedLog
{
    // nginx's statuses for a request without a response. Log analyzers reject HAProxy's -1.
    private const int ClosedByClient = 499, ClosedByProxy = 444, BadRequest = 400;

    // In bytes after escaping. GoAccess would read the part of a line beyond 4096 bytes as another request.
    private const int MaxTargetLength = 1024, MaxFieldLength = 512;
    private const int EscapeLength = 4;

    private static readonly SearchValues<byte> PlainInQuotes = LogLineWriter.PrintableExcept("\"\\");
    private static readonly SearchValues<byte> PlainInWord = LogLineWriter.PrintableExcept("\"\\ []");
    private static readonly SearchValues<byte> HostCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_"u8);

    public static void Write(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock)
    {
        line.AddAddress(record.Client);
        line.Add(" - "u8);
        WriteText(ref line, RequestDetails.GetUser(record, text), PlainInWord);
        line.Add(" ["u8);
        clock.AppendWithZone(ref line, record.Began);
        line.Add("] \""u8);
        WriteRequestLine(ref line, record, text);
        line.Add("\" "u8);
        line.Add(StatusOf(record));
        line.Add((byte)' ');
        line.Add(record.Http.SentBytes);
        line.Add(" \""u8);
        WriteText(ref line, RequestDetails.Get(record, text, RequestDetail.Referer), PlainInQuotes);
        line.Add("\" \""u8);
        WriteText(ref line, RequestDetails.Get(record, text, RequestDetail.UserAgent), PlainInQuotes);
        line.Add((byte)'"');
    }

    public static void WriteWithHost(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock)
    {
        var host = RequestDetails.Get(record, text, RequestDetail.Host);
        host = host.IndexOf((byte)':') is >= 0 and var colon ? host[..colon] : host;
        if (record.Site is [not ('*' or ':'), ..] site)
        {
            for (var i = 0; i < site.Length && site[i] != ':'; i++)
                line.Add((byte)site[i]);
        }
        else if (host.IsEmpty || host.ContainsAnyExcept(HostCharacters))
        {
            line.Add(record.Frontend);
        }
        else
        {
            foreach (var character in host)
                line.Add((byte)char.ToLowerInvariant((char)character));
        }

        line.Add((byte)':');
        line.Add(record.Http.Port);
        line.Add((byte)' ');
        Write(ref line, record, text, clock);
    }

    private static int StatusOf(in SessionRecord record) => record switch
    {
        { Http.Status: > 0 } => record.Http.Status,
        { Http.LineLength: 0 } => BadRequest,
        { Outcome: SessionOutcome.ClientReset or SessionOutcome.ClientClosed } => ClosedByClient,
        _ => ClosedByProxy,
    };

    private static void WriteRequestLine(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text)
    {
        WriteText(ref line, LogVariables.RequestLinePart(record, text, 0), PlainInQuotes);
        if (record.Http.LineLength == 0)
            return;
        line.Add((byte)' ');
        WriteText(ref line, LogVariables.PathAndQuery(record, text), PlainInQuotes, MaxTargetLength);
        line.Add((byte)' ');
        WriteText(ref line, LogVariables.RequestLinePart(record, text, 2), PlainInQuotes);
    }

    private static void WriteText(
        ref LogLineWriter line, scoped ReadOnlySpan<byte> text, SearchValues<byte> plain, int room = MaxFieldLength)
    {
        var count = 0;
        for (; count < text.Length; count++)
        {
            room -= plain.Contains(text[count]) ? 1 : EscapeLength;
            if (room < 0)
                break;
        }

        line.AddEscaped(text.IsEmpty ? "-"u8 : text[..count], plain, @"\x"u8);
    }
}
