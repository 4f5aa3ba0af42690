using System.Globalization;
using HaActors.Import.Haproxy.Acls;
using HaActors.Proxy.Rules;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports the key of <c>track-sc</c> or <c>stick</c>. HAProxy converts a sample to the type of its table (<c>smp_to_stkey</c>), and a
/// request has no key if that fails. A node's tables have no type, so the key gets a converter instead.
/// </summary>
/// <param name="table">The <c>stick-table</c> line; null if there is none.</param>
internal sealed class TableKeyImport(Statement? table)
{
    private const int DefaultLength = 32;

    // The longest value of each fetch that has a bound, in bytes.
    private static readonly Dictionary<string, int> MaxLengths = new()
    {
        ["base32"] = 4,
        ["url32"] = 4,
        ["base32+src"] = 20,
        ["url32+src"] = 20,
        ["src_port"] = 5,
        ["dst_port"] = 5,
    };

    /// <summary>True if the table takes a text as it is.</summary>
    public bool HoldsTexts => Type is not ("ip" or "ipv6" or "integer");

    private string Type => FindOption("type") ?? "string";

    /// <summary>Returns a raw text with variables; null if there is no equivalent.</summary>
    public string? Translate(string expression, FormatImport format)
    {
        if (Sample.Parse(expression) is not { } sample || TranslateSample(sample, expression, format) is not { } text)
            return null;
        var converted = Convert(sample, text);
        return converted?.Contains("%[", StringComparison.Ordinal) == true ? TextKey.RawPrefix + RuleText.Quote(converted) : null;
    }

    /// <summary>True if some requests have no key. The client's own address always counts.</summary>
    public bool MayBeMissing(Sample sample)
    {
        if (sample is { Fetch.Name: "src", IsAddress: true } || IsNumber(sample))
            return false;
        return !HoldsTexts || FormatImport.MayBeMissing(sample.Fetch)
            || ConverterImport.ListFor(sample).Any(ConverterImport.MayFindNothing);
    }

    /// <summary>Reports that HAProxy truncates a key of which a node uses all.</summary>
    public void ReportLength(string expression, ImportWarnings warnings)
    {
        var written = table?.ConsumeOption("len");
        if (table is null || !HoldsTexts || Sample.Parse(expression) is not { } sample)
            return;
        var length = int.TryParse(written, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : DefaultLength;
        if (length < MaxLengthOf(sample))
        {
            warnings.AddNeedsAction(table, $"stick-table … len {length}", $"HAProxy truncates the key {expression} to len, and a node "
                + "uses the whole value. Values that differ only after len are now different keys. If they must be one, shorten the key "
                + "with field or regsub.");
        }
    }

    private static string? TranslateSample(Sample sample, string expression, FormatImport format) => sample switch
    {
        // HAProxy stores a hash of the host and the target.
        { Fetch.Name: "base32", Converters: [] } => "%[host]%[path]",
        { Fetch.Name: "base32+src", Converters: [] } => "%[src]|%[host]%[path]",
        { Fetch.Name: "url32", Converters: [] } => "%[host]%[uri]",
        { Fetch.Name: "url32+src", Converters: [] } => "%[src]|%[host]%[uri]",
        { Fetch: { Name: "hdr_ip", Arguments: [_] or [_, "-1"] } fetch } => format.TryTranslateSample(
            $"{new Sample(new SampleCall("hdr", [fetch[0]]), [new SampleCall("ip", []), .. sample.Converters])}"),
        { ReadsPosition: true } => null,
        _ => format.TryTranslateSample(expression),
    };

    private static bool IsNumber(Sample sample) =>
        sample is { Fetch.Name: "base32" or "url32" or "src_port" or "dst_port", Converters: [] };

    private static int MaxLengthOf(Sample sample)
    {
        const int AddressLength = 39;
        if (sample.IsAddress)
            return AddressLength;
        return sample.Converters.IsEmpty ? MaxLengths.GetValueOrDefault(sample.Fetch.Name, int.MaxValue) : int.MaxValue;
    }

    private string? Convert(Sample sample, string text)
    {
        if (HoldsTexts || IsNumber(sample))
            return text;
        // An integer table reads each text that is not a number as 0. The others need a single variable to convert.
        if (Type == "integer" || sample.Fetch.Name.Split('+')[0] is "base" or "base32" or "url32" || !text.EndsWith(']'))
            return null;
        if (!sample.IsAddress)
            return $"{text[..^1]},{(Type == "ip" ? "ipv4" : "ipv6")}]";

        // The client's own address counts in both families, as it does without a converter.
        var keepsIPv6 = Type == "ipv6" || sample.Fetch.Name == "src";
        return keepsIPv6 ? text : $"{text[..^1]},ipv4]";
    }

    private string? FindOption(string name)
    {
        var at = table?.Words.IndexOf(name) ?? -1;
        return at > 0 ? table![at + 1] : null;
    }
}
