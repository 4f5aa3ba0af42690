using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Converts strings in HAProxy's log format (HAProxy manual, section 8.2.6) to HaActors format strings.</summary>
internal sealed partial class FormatImport(HaproxySection section, FrontendFacts facts, string backend, bool isResponse)
{
    private const string PlaceholderPattern =
        @"%%|%(?:\{(?<flags>[^}]*)\})?(?:\[(?<sample>(?:[^\[\]""]|""[^""]*""|\[[^\]]*\])*)\]|(?<name>[A-Za-z]+))";

    // In a replacement string (HAProxy's exp_replace), \xNN is a byte, a backslash with a digit refers to a capture group, and a backslash
    // escapes any other character.
    private const string EscapePattern = @"\\(?:x(?<hex>[0-9A-Fa-f]{2})|[^0-9])";

    private static readonly Dictionary<string, string> Variables = new()
    {
        ["ci"] = "src",
        ["ID"] = "unique-id",
        ["cp"] = "src_port",
        ["HM"] = "method",
        ["HP"] = "path",
        ["HPO"] = "path",
        ["HU"] = "url",
        ["f"] = "fe_name",
        ["b"] = "be_name",
        ["s"] = "srv_name",
        ["sslv"] = "ssl_fc_protocol",
        ["sslc"] = "ssl_fc_cipher",
        ["fi"] = "dst",
        ["fp"] = "dst_port",
    };

    public string SectionName => backend.Length > 0 ? backend : facts.Name;

    /// <summary>The latest sample that had no equivalent. A caller resets it before a line.</summary>
    public Formula.Unknown? Fault { get; set; }

    public ImportedVariables ImportedVariables => facts.Variables;

    /// <summary>The value of <c>be_name</c> in HAProxy; empty if it has none or depends on the request.</summary>
    private string ConstantBackend =>
        backend.Length > 0 || (section.IsBackend && !(isResponse && SelectsBackends)) ? section.GeneratedFrom ?? section.Name : "";

    private bool SelectsBackends => section.Lines.Any(line => line.Keyword is "use_backend" or "default_backend");

    /// <summary>True in <c>set-query</c>, where a node's <c>%[query]</c> has no question mark, like HAProxy's.</summary>
    private bool IsQuery { get; init; }

    /// <summary>Like <see cref="TranslateFormat"/>, for <c>set-query</c>. The caller must parse the result.</summary>
    public string? TranslateQuery(string format) =>
        new FormatImport(section, facts, backend, isResponse) { IsQuery = true }.TranslateFormat(format);

    /// <summary>Returns null if any part cannot be expressed.</summary>
    /// <param name="isVariable">True for <c>set-var-fmt</c>. In a message, HAProxy ignores the flag Q of a sample.</param>
    public string? TranslateFormat(string format, bool isVariable = false) =>
        TranslateBody(format, isVariable) is { } text && !text.Any(code => code is < ' ' or '\x7f' or > '\xff') ? text : null;

    /// <summary>Like <see cref="TranslateFormat"/>, but also accepts the characters that a header cannot have.</summary>
    public string? TranslateBody(string format, bool isVariable = false)
    {
        // In HaActors, %[query] includes the question mark, so that no question mark appears when there is no query.
        var text = new StringBuilder();
        var rest = format.Replace("?%[query]", "%[query-with-mark]").Replace("?%[req.query]", "%[query-with-mark]");
        var at = 0;
        foreach (Match placeholder in PlaceholderRegex().Matches(rest))
        {
            text.Append(rest, at, placeholder.Index - at);
            at = placeholder.Index + placeholder.Length;
            if (placeholder.Value == "%%")
            {
                text.Append("%%");
                continue;
            }

            var value = placeholder.Groups["sample"] is { Success: true } sample
                ? TranslateSample(sample.Value)
                : TranslateVariable(placeholder.Groups["name"].Value);
            if (value is null || placeholder.Groups["flags"].Value.Contains("+X", StringComparison.Ordinal))
                return null;
            var isQuoted = placeholder.Groups["flags"].Value.Contains("+Q", StringComparison.Ordinal)
                && (isVariable || !placeholder.Groups["sample"].Success);
            text.Append(isQuoted ? $"\"{value}\"" : value);
        }

        text.Append(rest, at, rest.Length - at);
        var whole = text.ToString();
        return !IsQuery && LonePercentRegex().IsMatch(whole) ? null : whole;
    }

    /// <summary>
    /// Decodes <c>\xNN</c> in the text of a <c>replace-</c> action. The other escape sequences are left unchanged, because HaActors rules
    /// support them.
    /// </summary>
    public static string DecodeReplacement(string format) =>
        PlaceholderOrEscapeRegex().Replace(format, match => match.Value is ['\\', 'x', ..]
            ? Decode(match) switch { '\\' => @"\\", '%' => "%%", var character => $"{character}" }
            : match.Value);

    /// <summary>Converts a sample expression to a format string; null if there is no equivalent.</summary>
    public string? TranslateSample(string expression)
    {
        if (TryTranslateSample(expression) is { } text)
            return text;
        Fault = Explain(expression);
        return null;
    }

    /// <summary>True if a request may lack the value. HAProxy then skips the converters, and with them the default of a map.</summary>
    public static bool MayBeMissing(SampleCall fetch) =>
        fetch.Name is "hdr" or "fhdr" or "hdr_ip" or "cook" or "url_param" or "var" or "ssl_fc_sni";

    private Formula.Unknown Explain(string expression)
    {
        var fault = new Formula.Unknown(expression, IdentifiesClient: false) { Reason = $"{expression} has no equivalent" };
        var sample = Sample.Parse(expression);
        if (sample?.Converters.FirstOrDefault(each => ListImport.IsMap(each) && facts.Lists.TryRead(each[0]) is null) is { } map)
            return fault with { Reason = $"{map[0]} cannot be read on this machine", Cause = BlockerCause.UnreadableFile };
        if (sample?.Fetch is not { Name: "var" } variable)
            return fault;
        return facts.Variables.BlameScript(variable[0]) is { } script
            ? fault with { Reason = script, Cause = BlockerCause.VariableOfScript }
            : fault with { Reason = facts.Variables.ExplainUnset(variable[0]) ?? fault.Reason };
    }

    private static bool FillsEmptyValue(SampleCall converter) =>
        converter.Name is "iif" or "map_reg" || (ListImport.IsMap(converter) && converter[1].Length > 0);

    /// <summary>Like <see cref="TranslateSample"/>, but does not set <see cref="Fault"/>.</summary>
    public string? TryTranslateSample(string expression)
    {
        if (expression == "query-with-mark")
            return "%[query]";
        if (Sample.Parse(expression) is not { } sample)
            return null;
        var fetch = sample.Fetch;
        if (isResponse && expression.StartsWith("req.", StringComparison.Ordinal))
            return null;
        // HAProxy discards the variables of scope req before the response.
        if (isResponse && fetch.Name == "var" && fetch[0].StartsWith("req.", StringComparison.Ordinal))
            return fetch.Arguments.Length == 1 ? "" : null;
        // A map may change at run time, so its value for a known text must not be looked up now.
        if (sample.Converters.Any(ListImport.IsMap) && facts.ToFixedText(fetch, ConstantBackend) is { } key)
            fetch = key;
        else if (facts.GetConstant(fetch, ConstantBackend) is { } constant)
            return ApplyConverters(constant, sample.Converters)?.Replace("%", "%%");
        if (fetch is { Name: "base", Arguments: [] } && sample.Converters.IsEmpty && !isResponse)
            return "%[host]%[path]";
        var placeholder = (fetch.Name, fetch.Arguments.Length) switch
        {
            ("src" or "src_port" or "dst" or "dst_port" or "ssl_fc" or "ssl_fc_sni", _) => fetch.Name,
            ("ssl_c_s_dn", _) or ("str", 1) => $"{fetch}",
            ("unique-id", 0) => "unique_id",
            ("uuid", <= 1) when fetch[0] is "" or "4" => "uuid",
            ("ssl_fc_protocol" or "ssl_fc_cipher" or "fe_name", 0) => fetch.Name,
            ("be_name" or "srv_name", 0) when isResponse => fetch.Name,
            ("var", 1) when facts.Variables.IsAvailable(fetch[0]) => $"var({fetch[0]})",
            _ when isResponse && facts.CaptureVariableOf(fetch) is { } variable => $"var({variable})",
            ("fhdr", >= 1) => $"fhdr({fetch[0]})",
            // If a header has several values, HaActors format strings can read only the last one.
            ("hdr", >= 1) when fetch[1] is "" or "-1" || !SampleLocation.IsListHeader(fetch[0]) =>
                fetch[0].Equals("host", StringComparison.OrdinalIgnoreCase) && !isResponse ? "host" : $"hdr({fetch[0]})",
            _ when isResponse => null,
            ("method" or "path", 0) => fetch.Name,
            ("query", 0) when IsQuery => fetch.Name,
            ("url_param", 1) => $"{fetch}",
            ("cook", 1) => $"cookie({fetch[0]})",
            ("url" or "pathq", 0) => "uri",
            _ => null,
        };
        var calls = ConverterImport.ListFor(sample, facts.HaproxyVersion).ToList();
        var converters = calls.Select(each => each.Name == "regsub" ? TranslateSubstitution(each) : $"{each}").ToList();
        if (calls.SkipWhile(converter => !MayBeMissing(fetch) && !ConverterImport.MayFindNothing(converter)).Any(FillsEmptyValue))
            converters.Insert(0, "if_found");
        var text = $"%[{string.Join(',', [placeholder, .. converters])}]";
        try
        {
            return placeholder is null || converters.Contains(null) || TextFormat.TryParse(text) is null ? null : text;
        }
        catch (Exception error) when (error is FormatException or ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>Converts a log variable such as <c>%b</c>; null if there is no equivalent.</summary>
    private string? TranslateVariable(string name) => name switch
    {
        // Unlike be_name and srv_name, these variables have a value before HAProxy has selected a backend or server.
        "b" when !isResponse && backend.Length == 0 => TranslateSample("fe_name"),
        "s" when !isResponse => "<NOSRV>",
        "ft" => TranslateSample("fe_name") + TranslateSample("ssl_fc,iif(~,)"),
        _ => TranslateSample(Variables.GetValueOrDefault(name, "")),
    };

    /// <summary>
    /// Translates a <c>regsub</c> converter. Returns null if the replacement needs an escape sequence, which the <c>regsub</c> of HaActors
    /// does not support.
    /// </summary>
    private static string? TranslateSubstitution(SampleCall call)
    {
        if (call.Arguments is not [var regex, var with, .. var flags]
            || with.Contains(',')
            || EscapeRegex().Matches(with).Select(Decode).Any(character => character is < ' ' or > '~' || @"\,()[]".Contains(character)))
        {
            return null;
        }

        var decodedReplacement = EscapeRegex().Replace(with, match => $"{Decode(match)}");
        return $"{call with { Arguments = [PosixClasses.Expand(regex), decodedReplacement, .. flags] }}";
    }

    /// <summary>
    /// Decodes one escape sequence. An incomplete <c>\x</c> becomes a null character, which HaActors does not allow in any text.
    /// </summary>
    private static char Decode(Match escape) => escape.Groups["hex"] is { Success: true } hex
        ? (char)Convert.ToByte(hex.Value, 16)
        : escape.Value[1] == 'x' ? '\0' : escape.Value[1];

    private static string? ApplyConverters(string value, ImmutableArray<SampleCall> converters)
    {
        foreach (var converter in converters)
        {
            switch (converter.Name)
            {
                case "iif":
                    value = value is not ("" or "0") ? converter[0] : converter[1];
                    break;
                case "not":
                    value = value is "" or "0" ? "1" : "0";
                    break;
                case "lower":
                    value = value.ToLowerInvariant();
                    break;
                case "upper":
                    value = value.ToUpperInvariant();
                    break;
                default:
                    return null;
            }
        }

        return value;
    }

    [GeneratedRegex(PlaceholderPattern)]
    private static partial Regex PlaceholderRegex();

    [GeneratedRegex(EscapePattern)]
    private static partial Regex EscapeRegex();

    [GeneratedRegex($"{PlaceholderPattern}|{EscapePattern}")]
    private static partial Regex PlaceholderOrEscapeRegex();

    [GeneratedRegex(@"(?<!%)(?:%%)*%(?![%\[])")]
    private static partial Regex LonePercentRegex();
}
