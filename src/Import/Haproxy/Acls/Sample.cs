using System.Collections.Immutable;
using System.Text;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>A part of a sample expression: <c>hdr(host)</c>, <c>field(1,:)</c>.</summary>
internal sealed record SampleCall(string Name, ImmutableArray<string> Arguments)
{
    /// <summary>The argument at an index; empty if there is none.</summary>
    public string this[int index] => index < Arguments.Length ? Arguments[index] : "";

    public override string ToString() => Arguments.IsEmpty ? Name : $"{Name}({string.Join(',', Arguments)})";
}

/// <summary>An HAProxy sample expression: a fetch from a message or connection, and its converters (HAProxy manual, section 7.3).</summary>
/// <param name="Fetch">The fetch, with its name normalized.</param>
internal sealed record Sample(SampleCall Fetch, ImmutableArray<SampleCall> Converters)
{
    // Maps synonyms to one name: the current "req." form for some fetches, the short form for others.
    private static readonly Dictionary<string, string> Aliases = new()
    {
        ["req.hdr"] = "hdr",
        ["req.fhdr"] = "fhdr",
        ["req.hdr_cnt"] = "hdr_cnt",
        ["req.fhdr_cnt"] = "fhdr_cnt",
        ["req.hdr_val"] = "hdr_val",
        ["req.hdr_ip"] = "hdr_ip",
        ["req.cook"] = "cook",
        ["req.cook_cnt"] = "cook_cnt",
        ["req_cook"] = "cook",
        ["urlp"] = "url_param",
        ["req_ssl_sni"] = "req.ssl_sni",
        ["req_ssl_hello_type"] = "req.ssl_hello_type",
        ["req_ssl_ver"] = "req.ssl_ver",
        ["req_ver"] = "req.ver",
        ["req_len"] = "req.len",
        ["req_proto_http"] = "req.proto_http",
        ["res.hdr"] = "hdr",
        ["res.fhdr"] = "fhdr",
        ["res.hdr_cnt"] = "hdr_cnt",
        ["res.hdr_val"] = "hdr_val",
        ["shdr"] = "hdr",
        ["capture.req.uri"] = "url",
        ["capture.req.method"] = "method",
    };

    /// <summary>True if the result has HAProxy's type for addresses.</summary>
    public bool IsAddress => Converters.IsEmpty ? Fetch.Name is "src" or "dst" or "hdr_ip" : Converters[^1].Name == "ipmask";

    /// <summary>True if the fetch selects another value of a header than the last. A request has only one Host.</summary>
    public bool ReadsPosition =>
        Fetch.Name is "hdr" or "fhdr" && Fetch[1] is not ("" or "-1") && !Fetch[0].Equals("host", StringComparison.OrdinalIgnoreCase);

    /// <summary>Parses <c>FETCH(ARGUMENTS),CONVERTER(ARGUMENTS)…</c>; null if the text is invalid.</summary>
    public static Sample? Parse(string text)
    {
        var calls = new List<SampleCall>();
        for (var at = 0; at < text.Length;)
        {
            var end = text.AsSpan(at).IndexOfAny('(', ',') is >= 0 and var cut ? at + cut : text.Length;
            var name = text[at..end].Trim();
            ImmutableArray<string> arguments = [];
            if (end < text.Length && text[end] == '(')
            {
                if (ParseArguments(text, ref end) is not { } read)
                    return null;
                arguments = read;
            }

            if (name.Length == 0 || (end < text.Length && text[end] != ','))
                return null;
            calls.Add(new SampleCall(name, arguments));
            at = end + 1;
        }

        return calls is [var fetch, .. var converters]
            ? new Sample(fetch with { Name = Aliases.GetValueOrDefault(fetch.Name, fetch.Name) }, [.. converters])
            : null;
    }

    public override string ToString() => string.Join(',', [Fetch, .. Converters]);

    /// <summary>Parses an argument list, which has its own quoting and escaping (section 2.2).</summary>
    /// <param name="at">On entry, the index of the opening parenthesis; on return, the index after the closing one.</param>
    private static ImmutableArray<string>? ParseArguments(string text, ref int at)
    {
        var arguments = ImmutableArray.CreateBuilder<string>();
        var argument = new StringBuilder();
        var quote = '\0';
        for (at++; at < text.Length; at++)
        {
            var c = text[at];
            if (c == '\\' && quote != '\'' && at + 1 < text.Length && text[at + 1] is ' ' or '\\' or '"' or '\'' or ',' or ')')
            {
                argument.Append(text[++at]);
            }
            else if (quote != '\0' ? c == quote : c is '"' or '\'')
            {
                quote = quote == '\0' ? c : '\0';
            }
            else if (quote == '\0' && c is ',' or ')')
            {
                arguments.Add(argument.ToString().Trim());
                argument.Clear();
                if (c == ',')
                    continue;
                at++;
                return arguments is [""] ? [] : arguments.ToImmutable();
            }
            else
            {
                argument.Append(c);
            }
        }

        return null;
    }
}
