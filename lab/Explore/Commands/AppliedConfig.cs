using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Commands;

/// <summary>
/// The configuration set by <c>config apply</c>, as a setting that the explorer can change and read. Each applied file adds a server, whose
/// name serves as the setting's value.
/// </summary>
internal sealed record AppliedConfig() : Setting("applied configuration", "none")
{
    private const string Prefix = "applied";

    public override IReadOnlyList<string> PossibleValues(IReadOnlyList<string> nodes) => [$"{Prefix}1", $"{Prefix}2", $"{Prefix}3"];

    public override string FormatCommand(string value) => $"config apply {value}.conf";

    public override (int Status, string Output, string Error) Execute(ExplorerSite site, LabNode node, string value)
    {
        var file = Path.Combine(LabNetwork.StateFolder, $"{value}.conf");
        File.WriteAllText(file, $$"""
            {{site.BuildConfig(revision: 0)}}
            ha.frontends.r0 = null
            ha.backends.app.servers { r0 = null, {{value}}.address = "{{SiteLayout.ServerAddress}}:{{SiteLayout.ServerPort}}" }
            """);
        return Shell.Try("ip", node.BuildPbmArguments("config", "apply", "-file", file));
    }

    public override string? Read(LabNode node) => node.ShowTable("lb") is { Count: > 0 } servers
        ? servers.Select(row => row["server"]).FirstOrDefault(name => name.StartsWith(Prefix, StringComparison.Ordinal), Default)
        : null;

    /// <summary>
    /// Returns the lines for each node's own configuration file. They mark the keys that a reload changes as node-local, so that reloads of
    /// the shared file still take effect after <c>config apply</c>.
    /// </summary>
    public static string BuildNodeLocalConfig(int revision) => $$"""
        ha.admin.apply { enabled = on, watch = 1s }
        ha.node.local-keys = [ha.frontends.r{{revision}}, ha.backends.app.servers.r{{revision}}]

        """;
}
