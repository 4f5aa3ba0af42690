using HaActors.Net.Model;
using HaActors.Net.Native.Quic;
using HaActors.Proxy.Listening;

namespace HaActors.Host.Preflight;

/// <summary>Checks the libraries and ports for HTTP/3. A node starts without them, because its clients can use TCP.</summary>
internal static class Http3Check
{
    /// <summary>Returns null if all is well. Loads nothing unless a frontend has HTTP/3.</summary>
    public static string? FindError(NodeConfiguration settings) =>
        settings.Frontends.FirstOrDefault(each => !each.QuicBinds.IsEmpty) is { } frontend && QuicLibraries.FindProblem() is { } problem
            ? $"ha.frontends.{frontend.Name}.http3 = on: {problem}"
            : null;

    /// <summary>Returns one message for each bind that a reload would add on a UDP port that is not available.</summary>
    /// <param name="ownPorts">The ports that this node holds, possibly only for connections that are finishing.</param>
    public static IEnumerable<string> FindBindErrors(NodeConfiguration before, NodeConfiguration after, IEnumerable<int> ownPorts)
    {
        var known = before.Frontends.SelectMany(frontend => frontend.QuicBinds, (_, bind) => bind.Port).Concat(ownPorts).ToHashSet();
        foreach (var frontend in after.Frontends)
        {
            foreach (var bind in frontend.QuicBinds.Except(frontend.OptionalBinds).Where(bind => !known.Contains(bind.Port)))
            {
                if (QuicSocketGroup.FindBindError(bind) is { } reason)
                    yield return $"ha.frontends.{frontend.Name}.http3 = on: UDP {ListenSockets.FormatEndpoint(bind)}: {reason}";
            }
        }
    }
}
