using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Sites;

/// <summary>Reads the <c>listed-names</c> and <c>listed-addresses</c> of a site.</summary>
internal static class NameListReader
{
    public const string Key = "listed-names";

    private const string AddressKey = "listed-addresses";

    /// <summary>Returns null if the site takes no listed names.</summary>
    public static NameListSettings? Read(Section section, Site site)
    {
        var addresses = NetworkListReader.ReadList(section, AddressKey);
        var value = section.Find(Key);
        if (section.FindOwn(AddressKey) is { } unused && (value is null || !site.UsesTls))
            section.Reading.Fail(unused, $"needs {Key} and https = on");
        if (value is null)
            return null;
        if (site is { UsesTls: true, Acme: null })
            section.Reading.Fail(value, "needs certificates from a CA, so remove the key certificate; or write https = off");

        var files = ImmutableArray.CreateBuilder<string>();
        var downloads = ImmutableArray.CreateBuilder<ListUse>();
        foreach (var item in section.GetList(Key))
        {
            if (item.Text.StartsWith('/'))
                files.Add(CheckFile(item, section.Reading));
            else if (ListSource.IsDownload(item.Text))
                downloads.Add(ReadDownload(item, section.Reading));
            else
                section.Reading.Fail(item, "must be the absolute path of a file, or an https URL; write a single name in aliases");
        }

        return new NameListSettings(site.Settings, files.DrainToImmutable(), downloads.DrainToImmutable()) { Addresses = addresses };
    }

    /// <summary>Completes the lists with the settings of their sites and frontends.</summary>
    public static ImmutableArray<NameListSettings> Bind(List<Site> sites, NodeConfiguration services, ConfigReadContext reading)
    {
        var lists = ImmutableArray.CreateBuilder<NameListSettings>();
        foreach (var (site, settings) in sites.Zip(services.Sites).Where(each => each.First.NameList is not null))
        {
            var tls = services.Frontends.FirstOrDefault(frontend => frontend.Name == settings.Frontend)?.Tls;
            var own = tls?.Acme.FirstOrDefault(each => each.ConfigKey == $"acme-certificates.{site.Id}");
            var list = site.NameList! with { Site = settings, Acme = own is null ? null : ForListedNames(own) };
            if (FindFault(list, tls, services) is { } rule)
                reading.Fail($"ha.sites.{settings.Name}.{Key}", null, rule, site.Hosts[0].Source);
            lists.Add(list);
        }

        return lists.DrainToImmutable();
    }

    // The site's dns-program cannot change a customer's zone, and its export folder has room for one certificate.
    private static AcmeSettings ForListedNames(AcmeSettings own) => own with
    {
        Names = [],
        IsListed = true,
        Challenge = own.Challenge == AcmeSettings.Dns01 ? "" : own.Challenge,
        DnsProgram = [],
        ExportFolder = "",
        Notify = [],
    };

    private static string? FindFault(NameListSettings list, TlsBindSettings? tls, NodeConfiguration services)
    {
        if (list.Acme?.ChallengeTypes(services.Frontends) is [])
            return "needs a frontend in mode http on port 80, or one with TLS on port 443, because dns-program does not apply to them";
        if (tls is null)
            return null;
        var byName = UnguardedNames.IndexByName(tls.ClientAuthByName);
        var guarded = list.Site.HostNames
            .FirstOrDefault(name => UnguardedNames.Find(byName, name) is { CaFile: not null, IsRequired: true });
        return guarded is null
            ? null
            : $"would bypass the client certificate that client-auth requires for {guarded}; give the site a frontend-name, "
                + "and set tls.client-ca for that whole frontend";
    }

    // One node with the file is enough, so a missing file is not an error.
    private static string CheckFile(ConfigScalar file, ConfigReadContext reading)
    {
        if (!reading.IsOffline && !File.Exists(file.Text))
            reading.Warnings.Add($"{file.Text} does not exist on this machine, so only other nodes can list its names ({file.Source})");
        return file.Text;
    }

    private static ListUse ReadDownload(ConfigScalar item, ConfigReadContext reading)
    {
        reading.RecordFile(item.Path, item.Text);
        return DownloadedConditions.Register(new ListUse(item.Text, ListForm.Names));
    }
}
