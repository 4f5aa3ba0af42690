using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Host.Cli.Setup;

/// <summary>Generates the VIP and the site or service of a configuration.</summary>
internal static class ServiceBlocks
{
    /// <summary>
    /// Adds one VIP block that contains all the addresses. It has no id: machines with the same switches derive the same one, and check
    /// that it is free.
    /// </summary>
    /// <param name="extraKeys">Other keys of the VIP, each followed by a comma.</param>
    public static void AddVip(ConfigWriter text, IReadOnlyList<string> addresses, string extraKeys)
    {
        if (addresses.Count == 0)
            return;
        var source = FormatSwitches("--vip", addresses);
        text.AddLine()
            .AddLine("  # The id is the last byte of the address. If another VRRP router uses it, add a free one: id = 1-255.")
            .AddLine("  vips {")
            .AddLine($"    main {{ {extraKeys}addresses = [{FormatList(addresses)}] }}", source)
            .AddLine("  }");
    }

    /// <summary>Adds a site or a service. Scripts rely on the names main, servers, s1 and redirect.</summary>
    public static void AddProxy(ConfigWriter text, ServiceSwitches switches)
    {
        if (switches.Site is { } site)
            text.AddLine().AddLine("  sites {").AddLine($"    {site.Format(switches)}", $"--site {site.Name}").AddLine("  }");
        else if (switches is { Mode: "http", From.Count: > 0, To.Count: > 0 })
            AddSite(text.AddLine(), switches);
        else if (switches.From.Count + switches.To.Count > 0)
            AddService(text.AddLine(), switches);
    }

    public static string FormatList(IEnumerable<string> values) => string.Join(", ", values.Select(HoconText.Quote));

    private static void AddService(ConfigWriter text, ServiceSwitches switches)
    {
        text.AddLine("  # For mail or a database, add its protocol, such as protocol = imap, to get the matching health check.")
            .AddLine("  services.main {", "--from and --to")
            .AddLine($"    listen = [{FormatList(ListAddresses(switches))}]", FormatSwitches("--from", switches.From));
        if (switches.Domain is { } domain)
            text.AddLine($"    acme.names = [{FormatList(domain.Domains)}]", FormatSwitches("--domain", domain.Domains));
        AddCommonKeys(text, switches);
        if (switches is { Mode: not "tcp", From.Count: > 0, To.Count: > 0 })
            text.AddLine($"  frontends.main.mode = {HoconText.Quote(switches.Mode)}", $"--mode {switches.Mode}");
    }

    private static void AddSite(ConfigWriter text, ServiceSwitches switches)
    {
        var from = ListAddresses(switches);
        var port = from is [[':', .. var digits] only] && Endpoints.TryParseNumber(digits, 1, ushort.MaxValue, out _) ? only : "";
        var names = switches.Domain?.Domains.Distinct(StringComparer.OrdinalIgnoreCase).ToList() ?? [];
        var source = names.Count > 0 ? FormatSwitches("--domain", names) : FormatSwitches("--from", switches.From);
        text.AddLine($"  sites.{HoconText.Quote(names.FirstOrDefault("*") + port)} {{", source).AddLine("    frontend-name = main");
        if (names.Count > 0)
            text.AddLine($"    https = on, aliases = [{FormatList(names.Skip(1))}]", source);
        AddCommonKeys(text, switches);
        if (port.Length == 0)
            text.AddLine($"  frontends.main.bind = [{FormatList(from)}]", FormatSwitches("--from", switches.From));
        if (names.Count > 0)
            DomainSwitches.AddRedirect(text.AddLine("  frontends.main.backend = servers    # for other host names"), from);
    }

    private static void AddCommonKeys(ConfigWriter text, ServiceSwitches switches)
    {
        text.AddLine("    backend-name = servers");
        foreach (var (index, server) in switches.To.Index())
            text.AddLine($"    to.s{index + 1}.address = {HoconText.Quote(server)}", $"--to {server}");
        if (switches.Health.Length > 0)
            text.AddLine($"    health = {HoconText.Quote(switches.Health)}", $"--health {switches.Health}");
        switches.Domain?.AddAcme(text);
        text.AddLine("  }");
    }

    /// <summary>A port stays on IPv4 if a server has the same one on IPv6, because that server may run on this machine.</summary>
    private static List<string> ListAddresses(ServiceSwitches switches) =>
    [
        .. from written in switches.From
           let address = written.All(char.IsAsciiDigit) ? $":{written}" : written
           select switches.To.Any(server => server.EndsWith($"]{address}", StringComparison.Ordinal)) ? $"*{address}" : address,
    ];

    private static string FormatSwitches(string name, IEnumerable<string> values) =>
        string.Join(' ', values.Select(value => $"{name} {value}"));
}
