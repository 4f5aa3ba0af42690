using System.Net;
using System.Net.Sockets;
using HaActors.Config;
using HaActors.Config.Values;

namespace HaActors.Host.Preflight;

/// <summary>
/// Detects the reasons why a node cannot start. Runs before the node changes anything on the machine, so that the reasons can be reported
/// clearly.
/// </summary>
internal static class StartCheck
{
    /// <summary>Returns one message per reason.</summary>
    public static IEnumerable<string> FindErrors(HostSettings settings, Interfaces interfaces, Privileges privileges)
    {
        var node = settings.Services.Node;
        // Only the node's own interface is required. A VIP waits for its interface to appear.
        if (!interfaces.Has(node.Interface))
            yield return $"there is no interface {node.Interface} on this machine; it has {interfaces.NameList}";
        foreach (var message in privileges.FindMissing(settings))
            yield return message;
        if (interfaces.Has(node.Interface)
            && !settings.Cluster.IsStandalone
            && FindBindError(new IPEndPoint(node.Address, settings.Cluster.Port), "ha.cluster.port") is { } cluster)
        {
            yield return cluster;
        }

        if (settings.Admin.Pbm.Endpoint is { } port && FindBindError(port, "ha.admin.pbm") is { } pbm)
            yield return $"{pbm}. To run beside another node, set ha.admin.pbm.port to a free port, such as 9111";
        if (settings.Admin.Http?.Endpoint is { } pages && FindBindError(pages, "ha.admin.http.bind") is { } http)
            yield return http;
    }

    /// <summary>
    /// Tries to listen on an endpoint and returns the error, or null on success. Not used for the startup of frontends, which share ports
    /// and report their own bind errors.
    /// </summary>
    /// <param name="ignoreNonLocal">Accept an address that is not on this machine now, because it may be a VIP.</param>
    public static string? FindBindError(IPEndPoint endpoint, string key, bool ignoreNonLocal = false)
    {
        try
        {
            using var listener = new TcpListener(endpoint);
            listener.Start();
            return null;
        }
        catch (SocketException e) when (ignoreNonLocal && e.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            return null;
        }
        catch (SocketException e)
        {
            var reason = e.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => "another process listens there",
                SocketError.AddressNotAvailable => "the address is not assigned to a local interface",
                SocketError.AccessDenied => "missing capability CAP_NET_BIND_SERVICE",
                _ => e.Message,
            };
            return $"cannot listen on {endpoint} ({key}): {reason}";
        }
    }
}
