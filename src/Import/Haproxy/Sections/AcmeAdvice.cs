using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <param name="Section">The name of its <c>acme</c> section.</param>
/// <param name="Domains">Separated by commas.</param>
internal sealed record RenewedCertificate(Statement Line, string File, string Section, string? Domains);

/// <summary>Shows the keys that replace an <c>acme</c> section. They are not written, because a node would order at once.</summary>
internal static class AcmeAdvice
{
    /// <summary>Removes the rules that respond to challenges from a map that only HAProxy's ACME client fills.</summary>
    public static ImmutableArray<HaproxySection> RemoveChallengeRules(ImmutableArray<HaproxySection> sections, ImportWarnings warnings)
    {
        string[] maps = [.. sections.Where(IsAcme).SelectMany(section => section.LinesOf("map"), (_, line) => $"map({line[1]})")];
        if (maps.Length == 0)
            return sections;
        foreach (var line in sections.SelectMany(section => section.Lines).Where(IsChallengeRule))
            warnings.AddNeedsAction(line, "not imported: with tls.acme, a node responds to its challenges before all rules.");
        return [.. sections.Select(section => section with { Lines = section.Lines.RemoveAll(IsChallengeRule) })];

        bool IsChallengeRule(Statement line) => line.Words is ["http-request", "return", ..]
            && line.Words.Any(word => maps.Any(map => word.Contains(map, StringComparison.Ordinal)));
    }

    /// <summary>Reports each certificate that HAProxy renews.</summary>
    public static void Report(ImmutableArray<HaproxySection> sections, HoconBlock ha, CertificateStores stores, ImportWarnings warnings)
    {
        foreach (var (line, file, name, list) in stores.Renewed.Distinct())
        {
            var domains = list?.Split(',') ?? ["NAME"];
            var settings = string.Join(", ", ListSettings(domains, sections.FirstOrDefault(each => IsAcme(each) && each.Name == name)));
            var entry = ImportNames.Sanitize(domains[0].TrimStart('*', '.'));
            string[] lines =
            [
                .. from frontend in ha.EntriesOf("frontends")
                   let certificates = frontend.Block!.Find("tls")?.Block?.GetItems("certificates") ?? []
                   where certificates.Any(each => each.Value == file)
                   let key = certificates.Count == 1 ? "acme" : $"acme-certificates.{entry}"
                   select $"ha.frontends.{frontend.Key}.tls.{key} {{ {settings} }}",
            ];
            warnings.AddLoss(line, $"{line.Keyword} crt {file} acme {name}", "the certificate is not renewed until you set tls.acme.",
                isHarmless: lines.Length == 0);
            warnings.AddCorrection(line, "Add this to the node's file (docs/web/automatic-https.md). Once the node has its own "
                + $"certificate, remove {file} from tls.certificates:", lines);
        }
    }

    private static bool IsAcme(HaproxySection section) => section.Head.Keyword == "acme";

    private static IEnumerable<string> ListSettings(string[] domains, HaproxySection? acme)
    {
        yield return $"names = [{string.Join(", ", domains.Select(domain => new HoconItem(domain, null)))}]";
        if (acme?.FindLast("directory") is { } directory)
            yield return $"directory = {new HoconItem(directory[1], null)}";
        if (acme?.FindLast("contact") is { } contact)
            yield return $"email = {new HoconItem(contact[1].Replace("mailto:", ""), null)}";
        if (acme?.FindLast("keytype")?[1].ToUpperInvariant() == "RSA")
            yield return int.TryParse(acme.FindLast("bits")?[1], out var bits) && bits >= 3072 ? "key-type = rsa-3072" : "key-type = rsa";
        else if (acme?.FindLast("curves")?[1] is "P-384" or "secp384r1")
            yield return "key-type = ecdsa-384";
        if (acme?.FindLast("profile") is { } profile)
            yield return $"profile = {new HoconItem(profile[1], null)}";
        if (acme?.FindLast("challenge")?[1].StartsWith("dns", StringComparison.OrdinalIgnoreCase) == true)
            yield return "dns-program = [\"/PATH/OF/A/PROGRAM\"]";
    }
}
