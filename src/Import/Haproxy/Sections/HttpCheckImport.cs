using HaActors.Config.Values;
using HaActors.Import.Haproxy.Acls;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>http-check</c> and <c>option httpchk [METHOD] URI [VERSION]</c>, where headers may follow the version.</summary>
internal static class HttpCheckImport
{
    private const string GrpcHealth = "/grpc.health.v1.Health/Check";

    /// <param name="rules">The <c>http-check</c> rules of one connection.</param>
    public static void Write(HoconBlock check, Statement option, Statement[] rules)
    {
        // HAProxy sees only the HTTP status of a gRPC response, which is 200 regardless of the service's health.
        if (rules.Append(option).Any(line => line.Words.Contains(GrpcHealth)))
        {
            check.Set("type", "grpc", option.Consume());
            Array.ForEach(rules, line => line.Consume());
            return;
        }

        check.Set("type", "http");
        var words = option.Consume().WordsFrom(2);
        check.Set("method", words.Length > 1 ? words[0] : "OPTIONS", option);
        if (words.Length > 0)
            check.SetQuoted("uri", words[words.Length > 1 ? 1 : 0], option);
        var message = string.Join(' ', words.Skip(2)).Split("\r\n\r\n", 2);
        foreach (var field in message[0].ReplaceLineEndings("\n").Split('\n').Skip(1).Where(text => text.Trim().Length > 0))
            WriteHeader(check, field.Split(':')[0].Trim(), field[(field.IndexOf(':') + 1)..].Trim(), option);
        if (message is [_, { Length: > 0 } body])
            check.SetQuoted("body", body, option);

        // Since version 3.1, the host may follow the version.
        if (words is [_, _, var version, var host] && !version.Contains('\n'))
            check.SetQuoted("host", host, option);
        WriteVersion(check, words.ElementAtOrDefault(2) ?? "HTTP/1.0");
        if (Array.Find(rules, line => line[1] == "send") is { } send)
        {
            // The headers of a later rule replace those of the option.
            if (send.Sequence > option.Sequence && send.Words.Contains("hdr"))
                Array.ForEach(["host", "headers"], check.Remove);
            WriteSend(check, send.Consume(2));
        }

        WriteExpectations(check, rules.Where(line => line[1] == "expect"));
    }

    /// <summary>Converts the pattern of an <c>expect</c> rule.</summary>
    public static string PatternOf(string kind, string text) => kind is "rstring" or "rstatus" ? PosixClasses.Expand(text) : text;

    private static void WriteVersion(HoconBlock check, string version) =>
        check.Set("request-form", version.StartsWith("HTTP/1.0", StringComparison.OrdinalIgnoreCase) ? "bare-1.0" : "bare-1.1");

    private static void WriteSend(HoconBlock check, Statement line)
    {
        var losesHost = false;
        for (var i = 2; i < line.Words.Length; i += line[i] == "hdr" ? 3 : 2)
        {
            if (line[i] == "meth")
                check.Set("method", line[i + 1], line.Consume(i, 2));
            else if (line[i] is "uri" or "body" || (line[i] is "uri-lf" or "body-lf" && !line[i + 1].Contains('%')))
                check.SetQuoted(line[i].Split('-')[0], line[i + 1], line.Consume(i, 2));
            else if (line[i] == "hdr" && !line[i + 2].Contains('%'))
                WriteHeader(check, line[i + 1], line[i + 2], line.Consume(i, 3));
            else if (line[i] == "hdr")
                losesHost |= line[i + 1].Equals("host", StringComparison.OrdinalIgnoreCase);
            else if (line[i] == "ver" && line[i + 1] is "HTTP/1.0" or "HTTP/1.1")
                WriteVersion(check, line.Consume(i, 2)[i + 1]);
            else if (line[i] == "comment")
                line.Consume(i, 2);
        }

        // The server's address is closer to a computed Host than none.
        if (losesHost)
            check.Remove("request-form");
    }

    private static void WriteHeader(HoconBlock check, string name, string value, Statement line)
    {
        // Connection and Content-Length are skipped below, because the HaActors check sets these framing headers itself.
        if (name.Equals("host", StringComparison.OrdinalIgnoreCase))
            check.SetQuoted("host", value, line);
        else if (name.ToLowerInvariant() is not ("connection" or "content-length"))
            check.SetList("headers", [.. check.GetItems("headers"), new HoconItem($"{name}: {value}", line)]);
    }

    /// <summary>
    /// Imports the expect rules, all of which must hold. Any expect rule replaces the default status test, even a rule that tests only the
    /// body.
    /// </summary>
    private static void WriteExpectations(HoconBlock check, IEnumerable<Statement> rules)
    {
        var statusTests = new List<Func<int, bool>>();
        var bodyTests = new List<HoconItem>();
        foreach (var line in rules)
        {
            var at = line.Words.ToList().FindIndex(word => word.TrimStart('!') is "status" or "rstatus" or "string" or "rstring");
            if (at < 0 || at + 1 == line.Words.Length)
                continue;
            var (kind, isNegated) = (line[at].TrimStart('!'), line[at][0] == '!' || line[at - 1] == "!");
            var pattern = PatternOf(kind, line[at + 1]);
            if (kind == "status")
                statusTests.Add(status => ContainsStatus(pattern, status) != isNegated);
            else if (kind != "rstatus")
                bodyTests.Add(new HoconItem($"{(isNegated ? "! " : "")}{kind} {pattern}", line));
            else if (CheckPatterns.Parse(pattern) is { } regex)
                statusTests.Add(status => regex.IsMatch($"{status}") != isNegated);
            else
                continue;
            line.Consume(2).Consume(at, 2).ConsumeFlag("!");
            line.ConsumeOption("comment");
        }

        if (statusTests.Count + bodyTests.Count > 0)
        {
            check.SetQuoted(
                "expect-status",
                string.Join(',', ConstantMatcher.FindMatchingRanges(100, 599, code => statusTests.All(test => test(code)))));
        }

        if (bodyTests is [var only] && only.Value.Split(' ', 2) is [not "!" and var match, var text])
            check.SetQuoted(match == "string" ? "expect-string" : "expect-regex", text, only.At);
        else if (bodyTests.Count > 0)
            check.SetList("expect-body", bodyTests);
    }

    private static bool ContainsStatus(string list, int status) => list.Split(',').Any(part => part.Split('-') is var ends
        && int.TryParse(ends[0], out var first) && int.TryParse(ends[^1], out var last) && status >= first && status <= last);
}
