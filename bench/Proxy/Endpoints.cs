using System.Net;
using System.Net.Sockets;

namespace HaActors.Bench.Proxy;

/// <summary>The frontends of a contender. Each listens on the contender's first port plus its number.</summary>
internal enum Service
{
    /// <summary>Mode tcp, to the web servers.</summary>
    Tcp,

    /// <summary>Mode tcp, to the server that sends an endless stream.</summary>
    Bulk,

    Http,

    /// <summary>HTTP/2 without TLS.</summary>
    Http2,

    /// <summary>Closes the server connection after each response.</summary>
    HttpClose,

    Https,

    /// <summary>Has a per-client limit that no load reaches.</summary>
    Limited,

    /// <summary>TLS, HTTP/2, ten rules, a sticky cookie and an access log.</summary>
    Site,
}

/// <summary>The benchmark's servers. The ports are fixed, because the benchmark has its own network namespace.</summary>
internal static class Endpoints
{
    /// <summary>One web server on several addresses, because the port range limits the connections between two addresses.</summary>
    public static IPEndPoint[] Web { get; } = [.. Enumerable.Range(2, 8).Select(host => IPEndPoint.Parse($"127.0.0.{host}:8000"))];

    /// <summary>The server that sends an endless stream.</summary>
    public static IPEndPoint Bulk { get; } = new(IPAddress.Loopback, 8001);

    public static IPEndPoint FindFreeEndpoint()
    {
        using var probe = new TcpListener(IPAddress.Any, 0);
        probe.Start();
        return new IPEndPoint(IPAddress.Loopback, ((IPEndPoint)probe.LocalEndpoint).Port);
    }
}
