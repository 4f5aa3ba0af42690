using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Host.Cli.Setup;

/// <summary>The configuration that <c>haactors proxy</c> runs.</summary>
internal static class ProxyConfigTemplate
{
    /// <param name="page">The endpoint of the status pages, or <c>none</c>.</param>
    /// <param name="clusterPort">A free TCP port. The node runs alone, and its cluster port listens only on the loopback interface.</param>
    /// <param name="socket">The socket file for commands; null for the default.</param>
    public static ConfigText Render(ServiceSwitches switches, string page, Interfaces interfaces, int clusterPort, string? socket = null)
    {
        var text = new ConfigWriter()
            .AddLine("ha {")
            .AddLine("  node { interface = lo }")
            .AddLine($"  cluster {{ port = {clusterPort} }}")
            .AddLine("  admin {")
            .AddLine("    pbm { host = \"\" }");
        if (socket is not null)
            text.AddLine($"    pbm.socket = {HoconText.Quote(socket)}");
        if (page != "none")
            text.AddLine($"    http {{ bind = {HoconText.Quote(page)} }}", $"--page {page}");
        text.AddLine("  }");
        ServiceBlocks.AddVip(
            text, switches.Vips, $"interface = {HoconText.Quote(interfaces.FindBySubnet(switches.Vips.FirstOrDefault() ?? ""))}, ");
        ServiceBlocks.AddProxy(text, switches);
        return text.AddLine("}").ToText();
    }
}
