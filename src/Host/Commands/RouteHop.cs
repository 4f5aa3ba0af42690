using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>A frontend of this node to which a frontend in mode tcp passes a traced connection, as in a TLS passthrough.</summary>
/// <param name="Fault">Why the frontend cannot read the connection, or null.</param>
internal sealed record RouteHop(RouteQuery Query, string? Fault)
{
    /// <summary>Returns null unless all servers of the selected backend are one frontend of this node.</summary>
    /// <param name="steps">The result of the query.</param>
    /// <param name="host">The server name for a connection that the backend encrypts.</param>
    public static RouteHop? FindNext(NodeConfiguration settings, RouteQuery query, IReadOnlyList<RouteStep> steps, string host)
    {
        var first = settings.Frontends.First(frontend => frontend.Name == query.Frontend);
        if (first.Http is not null || steps is not [.., ("backend", var name), ("result", var result)]
            || !result.StartsWith("The request goes to", StringComparison.Ordinal)
            || settings.Backends.FirstOrDefault(each => each.Name == name) is not { Servers: [var server, ..] } backend
            || FindFrontend(settings, server) is not { Kernel: null } next
            || backend.Servers.Any(other => FindFrontend(settings, other)?.Name != next.Name))
        {
            return null;
        }

        var serverName = first.Tls is null ? query.ServerName : "";
        if (backend.Tls is not null && !server.SkipsTls)
            serverName = host;
        var sendsHeader = server.SendProxy != ProxyHeader.None;
        var address = AddressOf(server)!;
        var passed = query with { Frontend = next.Name, ServerName = serverName };
        if (!sendsHeader)
            passed = passed with { Client = address, Destination = new IPEndPoint(address, server.Port) };
        return new RouteHop(passed, FindFault(next, sendsHeader, isTls: serverName.Length > 0));
    }

    private static IPAddress? AddressOf(ServerSettings server)
    {
        if (server.Host == "localhost")
            return IPAddress.Loopback;
        return IPAddress.TryParse(server.Host, out var address) ? address : null;
    }

    private static FrontendSettings? FindFrontend(NodeConfiguration settings, ServerSettings server)
    {
        if (AddressOf(server) is not { } address)
            return null;
        var endpoint = new IPEndPoint(address, server.Port);
        var exact = settings.Frontends.FirstOrDefault(frontend => frontend.Binds.Contains(endpoint));
        // A wildcard bind says nothing about the owner of any other address.
        if (exact is not null || !IPAddress.IsLoopback(address))
            return exact;
        return settings.Frontends.FirstOrDefault(frontend => frontend.Binds.Any(bind => bind.Overlaps(endpoint)));
    }

    private static string? FindFault(FrontendSettings next, bool sendsHeader, bool isTls)
    {
        if (next.AcceptProxy && !sendsHeader)
            return $"frontend {next.Name} has accept-proxy, but gets no PROXY header";
        if (!next.AcceptProxy && sendsHeader && (next.Http is not null || next.Tls is not null))
            return $"frontend {next.Name} gets a PROXY header, but lacks accept-proxy";
        if (next.Tls is not null && !isTls)
            return $"frontend {next.Name} expects TLS";
        return next is { Tls: null, Http: not null } && isTls ? $"frontend {next.Name} does not expect TLS" : null;
    }
}
