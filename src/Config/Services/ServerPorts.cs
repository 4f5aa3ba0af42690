using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Services;

/// <summary>Completes the servers of a service that are written without a port.</summary>
internal static class ServerPorts
{
    /// <summary>Returns the default port of the servers, or 0 if there is none.</summary>
    /// <param name="listened">The service's ports, in the written order.</param>
    public static int Choose(ServiceProtocol protocol, List<int> listened, bool keepsPort)
    {
        if (keepsPort)
            return listened.Contains(protocol.Port) ? protocol.Port : listened.FirstOrDefault();
        return protocol.Port == 0 && listened is [var only] ? only : protocol.Port;
    }

    public static bool LacksPort(ConfigValue item) => AddPort(item, 1) != item;

    public static ConfigValue AddPort(ConfigValue item, int port)
    {
        if (port == 0 || item is not ConfigScalar server)
            return item;
        var host = server.Text.Split(' ')[0];
        var options = server.Text[host.Length..];
        if (Endpoints.TryParseIPv6(host.Trim('[', ']'), out var address))
            return server with { Text = $"[{address}]:{port}{options}" };
        return host.Contains(':') ? server : server with { Text = $"{host}:{port}{options}" };
    }
}
