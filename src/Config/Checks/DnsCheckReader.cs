using System.Net;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads the DNS query and the expected response from a <c>check</c> block.</summary>
internal static partial class DnsCheckReader
{
    // The 255 octets of RFC 1035 section 2.3.4, minus the first length byte and the terminating root label.
    private const int MaxNameLength = 253;

    private static readonly Dictionary<string, DnsType> Types = Enum.GetValues<DnsType>().ToDictionary(type => type.ToString());

    private static readonly Dictionary<string, DnsRcode> Rcodes =
        Enum.GetValues<DnsRcode>().ToDictionary(rcode => rcode.ToString().ToUpperInvariant());

    private static readonly Dictionary<string, bool> Transports = new() { ["udp"] = false, ["tcp"] = true };

    // Without any of these, the check asks for localhost, which a resolver answers without the Internet (RFC 6761 section 6.3).
    private static readonly string[] QuestionKeys = ["query", "query-type", "expect-rcode", "expect-answer"];

    public static DnsProbeSettings Read(Section section)
    {
        var query = section.GetMatchingText("query", DnsNamePattern(),
            "must be a domain name: labels of 1-63 characters, 253 in total; \".\" is the root").TrimEnd('.');
        if (query.Length > MaxNameLength && section.GetScalar("query") is { } scalar)
            section.Reading.Fail(scalar, "must have at most 253 characters");
        var type = section.GetChoice("query-type", Types);
        var rcodes = section.GetList("expect-rcode");
        if (rcodes.IsEmpty && section.Find("expect-rcode") is ConfigList empty)
            section.Reading.Fail(empty, "must name at least one response code");
        var answer = ReadExpectedAnswer(section, type);
        var isOverTcp = section.GetChoice("transport", Transports);
        if (QuestionKeys.All(key => ReferenceConf.IsDefault(section.Find(key))))
            return new DnsProbeSettings("localhost", DnsType.A, [DnsRcode.NoError, DnsRcode.NxDomain], "", isOverTcp) { IsGeneric = true };
        return new DnsProbeSettings(query, type, [.. rcodes.Select(text => ParseRcode(section, text))], answer, isOverTcp);
    }

    private static DnsRcode ParseRcode(Section section, ConfigScalar text)
    {
        if (Rcodes.TryGetValue(text.Text, out var rcode))
            return rcode;
        section.Reading.Fail(text, $"must be one of: {string.Join(", ", Rcodes.Keys)}");
        return default;
    }

    private static string ReadExpectedAnswer(Section section, DnsType type)
    {
        if (section.GetScalar("expect-answer") is not { Text.Length: > 0 } text)
            return "";
        if (type is not (DnsType.A or DnsType.AAAA))
            return type == DnsType.TXT ? text.Text : text.Text.TrimEnd('.');
        if (IPAddress.TryParse(text.Text, out var address) && address.GetAddressBytes().Length == (type == DnsType.A ? 4 : 16))
            return address.ToString();
        section.Reading.Fail(text, $"must be an IPv{(type == DnsType.A ? 4 : 6)} address for query-type {type}");
        return "";
    }

    [GeneratedRegex(@"^(\.|([A-Za-z0-9_-]{1,63}\.)*[A-Za-z0-9_-]{1,63}\.?)\z")]
    private static partial Regex DnsNamePattern();
}
