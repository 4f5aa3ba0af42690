using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Proxy.Rules;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Finds the part of a request that a sample is taken from.</summary>
internal static class TextSample
{
    // Clients append the port to the host name if it is not the default.
    private static readonly SampleLocation HostWithoutPort = new("hdr(host)", "^", "[^:]", "(?::[0-9]*)?$");

    /// <param name="patterns">
    /// The patterns to match. If the sample is converted to lower or upper case, the patterns that can no longer match are removed.
    /// </param>
    /// <returns>Null if ACLs cannot test the sample.</returns>
    public static SampleLocation? TryLocate(Sample sample, bool isHttp, ref ImmutableArray<AclPattern> patterns)
    {
        var fetch = sample.Fetch;
        var shape = (fetch.Name, fetch.Arguments.Length) switch
        {
            ("req.ssl_sni", 0) when !isHttp => new SampleLocation("sni"),
            ("req.ssl_alpn", 0) when !isHttp => new SampleLocation("alpn"),
            _ when !isHttp => null,
            ("path" or "url" or "method", 0) => new SampleLocation(fetch.Name),
            ("ssl_fc_sni", 0) => new SampleLocation("ssl-fc-sni"),
            ("ssl_c_s_dn", _) when ClientSubject.IsValid(string.Join(',', fetch.Arguments)) =>
                new SampleLocation($"{fetch with { Name = "ssl-c-s-dn" }}"),
            ("pathq", 0) => new SampleLocation("url"),
            ("query", 0) => new SampleLocation("url", @"^[^?]*\?"),
            ("hdr" or "hdr_ip", 1 or 2) when fetch[1] is "" or "1" or "-1" => SampleLocation.ForHeader(fetch[0], fetch[1]),
            ("var", 1) => new SampleLocation($"var({fetch[0]})"),
            ("fhdr", 1) => new SampleLocation($"fhdr({fetch[0].ToLowerInvariant()})"),
            ("cook", 1) when ConditionSyntax.IsRawName(fetch[0]) => new SampleLocation($"cookie-raw({fetch[0]})"),
            ("url_param", 1) when ConditionSyntax.IsRawName(fetch[0]) => new SampleLocation($"query-raw({fetch[0]})"),
            _ => null,
        };
        foreach (var converter in sample.Converters)
        {
            switch (converter.Name)
            {
                case "host_only" when shape?.Subject == "hdr(host)":
                    shape = HostWithoutPort;
                    goto case "lower";
                case "lower":
                case "upper":
                    var (count, hasEscapes) = (patterns.Length, patterns.Any(pattern => pattern.Text.AsSpan().ContainsAny(@"\[|")));
                    var isLower = converter.Name != "upper";
                    patterns =
                    [
                        .. from pattern in patterns
                           where pattern.IgnoresCase || !pattern.Text.Any(isLower ? char.IsAsciiLetterUpper : char.IsAsciiLetterLower)
                           select pattern with { IgnoresCase = true },
                    ];
                    if (patterns.Length < count && (patterns.IsEmpty || hasEscapes))
                        return null;
                    break;
                case "url_dec" when shape is not null && fetch.Name is "cook" or "url_param":
                    shape = shape with { Subject = $"{shape.Subject},url_dec{(converter[0] is "" or "0" ? "" : "(1)")}" };
                    break;
                case "url_dec" when shape is not null:
                    shape = shape with { IsEncoded = true };
                    break;
                case "field" or "word" when shape?.Subject == "hdr(host)" && converter.Arguments is ["1", ":"]:
                    shape = HostWithoutPort;
                    break;
                default:
                    return null;
            }
        }

        return shape;
    }
}
