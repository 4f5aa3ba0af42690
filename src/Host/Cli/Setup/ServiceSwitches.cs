using System.CommandLine;

namespace HaActors.Host.Cli.Setup;

/// <summary>The service switches of <c>haactors proxy</c> and <c>haactors init</c>, as typed.</summary>
internal sealed record ServiceSwitches
{
    /// <summary><c>:PORT</c>, <c>*:PORT</c> or <c>ADDRESS:PORT</c>.</summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary><c>HOST:PORT</c> of servers.</summary>
    public IReadOnlyList<string> To { get; init; } = [];

    /// <summary><c>ADDRESS/LENGTH</c> of virtual addresses.</summary>
    public IReadOnlyList<string> Vips { get; init; } = [];

    public string Mode { get; init; } = "tcp";

    /// <summary>The path for an HTTP health check. Empty selects a TCP check.</summary>
    public string Health { get; init; } = "";

    /// <summary>Null without --domain.</summary>
    public DomainSwitches? Domain { get; init; }

    /// <summary>Null without --site.</summary>
    public SiteSwitches? Site { get; init; }

    /// <summary>Adds the switches to a command.</summary>
    /// <param name="needsServers">Whether --to is required.</param>
    /// <returns>A function that reads the parsed values.</returns>
    public static Func<ParseResult, ServiceSwitches> AddTo(Command command, bool needsServers)
    {
        var from = CreateListOption("--from", "PORT", "Listen address, such as :80 or 10.0.0.5:80. Can be repeated.", isRequired: false);
        var to = CreateListOption("--to", "HOST:PORT", "Address of a backend server. Can be repeated.", needsServers);
        var vip = CreateListOption("--vip", "ADDRESS/LENGTH", "A virtual address. Can be repeated.", isRequired: false);
        var mode = CreateOption("--mode", "tcp|http",
            "http balances each request separately and sends the client's address in X-Forwarded-For.", "tcp");
        var health = CreateOption("--health", "URL-PATH",
            "Path for HTTP health checks, which expect status 200-399. Default: a TCP connect check.", "");
        Option[] all = [from, to, vip, mode, health];
        foreach (var option in all)
            command.Add(option);
        return parsed => new ServiceSwitches
        {
            From = parsed.GetValue(from) ?? [],
            To = parsed.GetValue(to) ?? [],
            Vips = parsed.GetValue(vip) ?? [],
            Mode = parsed.GetValue(mode)!,
            Health = parsed.GetValue(health)!,
        };
    }

    /// <summary>Creates a switch that takes one value. An empty default value means that the switch has no default.</summary>
    public static Option<string> CreateOption(string name, string value, string description, string defaultValue) =>
        new(name) { Description = description, HelpName = value, DefaultValueFactory = _ => defaultValue };

    /// <summary>A switch that can be given several times.</summary>
    public static Option<string[]> CreateListOption(string name, string value, string description, bool isRequired) =>
        new(name) { Description = description, HelpName = value, Required = isRequired };
}
