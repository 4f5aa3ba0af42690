using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.GeoIp;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Validation;

/// <summary>Validates the uses of countries and systems. It reads the text, because any condition or template can have one.</summary>
internal static partial class GeoIpValidator
{
    /// <param name="root">The configuration as it was written.</param>
    public static void Validate(ConfigObject root, NodeConfiguration settings, ConfigReadContext reading)
    {
        foreach (var value in root.Find("ha") is ConfigObject ha ? WrittenValue.FromTree(ha) : [])
        {
            if (FindFault(value, settings.Clients.GeoIp) is { } fault)
                reading.Fail(value.Path, value.Value, fault, value.Source);
        }

        foreach (var frontend in settings.Frontends.Where(each => BlocksValidation(each, settings)))
        {
            var rule = "rejects connections by country or autonomous system, but a CA validates on this port from several countries. "
                + "Use allow, deny or rules of a site instead, or another challenge for ACME";
            var entry = root.Find(["ha", "services", frontend.Name]) ?? root.Find(["ha", "frontends", frontend.Name]) ?? root;
            reading.Fail(entry == root ? $"ha.frontends.{frontend.Name}" : entry.Path, null, rule, entry.Source);
        }
    }

    private static string? FindFault(WrittenValue value, GeoIpSettings files)
    {
        var path = value.Path.AsSpan();
        var key = (path.EndsWith(']') ? path[..path.LastIndexOf('[')] : path).ToString();
        if (key.EndsWith(".allow", StringComparison.Ordinal) || key.EndsWith(".deny", StringComparison.Ordinal))
        {
            if (FindMissingFile(GeoIpReader.KindOf(value.Value), files) is { } fault && IsValidItem(value.Value))
                return fault;
        }

        var isCondition = key.Contains(".acls.", StringComparison.Ordinal) || key.EndsWith("-admit", StringComparison.Ordinal);
        var uses = Use().Matches(isCondition ? $"{{ {value.Value} }}" : value.Value);
        return uses.Select(use => FindFault(use, files)).FirstOrDefault(fault => fault is not null);
    }

    // The reader has reported the others.
    private static bool IsValidItem(string item) => GeoIpReader.KindOf(item) == GeoIpKinds.Asn || CountryCodes.FindFault(item) is null;

    private static string? FindFault(Match use, GeoIpSettings files)
    {
        var kind = use.Groups["name"].Value == "asn" ? GeoIpKinds.Asn : GeoIpKinds.Country;
        var unknown = use.Groups["code"].Captures.FirstOrDefault(code => CountryCodes.FindFault(code.Value) is not null);
        return kind == GeoIpKinds.Country && unknown is not null
            ? $"{unknown.Value}: {CountryCodes.FindFault(unknown.Value)}"
            : FindMissingFile(kind, files);
    }

    private static string? FindMissingFile(GeoIpKinds kind, GeoIpSettings files) => kind != GeoIpKinds.None && files.FileOf(kind) is ""
        ? $"needs {GeoIpSettings.KeyOf(kind)}, the path of an MMDB file; see docs/web/countries.md"
        : null;

    private static bool BlocksValidation(FrontendSettings frontend, NodeConfiguration settings)
    {
        if (frontend.Disabled || frontend.ConnectionRules.All(rule => GeoIpNeeds.Of(rule) == GeoIpKinds.None))
            return false;
        var (port, type) = frontend.Tls is null ? (80, AcmeSettings.Http01) : (443, AcmeSettings.TlsAlpn01);
        return frontend.Binds.Any(bind => bind.Port == port)
            && AcmeSettings.ListAll(settings).Any(acme => acme.ChallengeTypes(settings.Frontends).FirstOrDefault() == type);
    }

    [GeneratedRegex(@"(?:%\[|\bpercent\()(?<name>country|asn)[\],)]|\{ +(?<name>country|asn)(?:(?: +(?<code>[A-Za-z,]+))+ +\}|[ ,-])")]
    private static partial Regex Use();
}
