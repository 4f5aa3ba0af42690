using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Gives the backend of a site the defaults of web servers, where hand-written backends have those of HAProxy.</summary>
internal static class WebDefaults
{
    // The default of nginx's proxy_read_timeout, below which applications keep their long polls.
    private static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(60);

    // What nginx's recipes for WebSockets commonly set. Caddy has no limit.
    private static readonly TimeSpan TunnelTimeout = TimeSpan.FromHours(1);

    // Prefixes of the media types that are not compressed already.
    private static readonly ImmutableArray<string> TextTypes =
    [
        "text/", "application/json", "application/javascript", "application/x-javascript", "application/xml", "application/xhtml+xml",
        "application/atom+xml", "application/rss+xml", "application/ld+json", "application/manifest+json", "application/activity+json",
        "application/problem+json", "application/vnd.api+json", "application/geo+json", "application/graphql-response+json",
        "application/hal+json", "application/x-ndjson", "application/yaml", "application/wasm", "image/svg+xml", "image/x-icon",
        "image/vnd.microsoft.icon", "font/ttf", "font/otf",
    ];

    /// <param name="hasServerTimeout">True if the operator has written the frontend's <c>timeout-server</c>.</param>
    /// <param name="hasBalance">True if the operator has written the backend's <c>balance</c>.</param>
    public static BackendSettings Apply(BackendSettings backend, FrontendSettings? frontend, bool hasServerTimeout, bool hasBalance)
    {
        // Only server-failover notices a server that is idle because it fails quickly.
        if (!hasBalance && backend.Balancing.Failover is not null)
            backend = backend with { Balance = BalanceAlgorithm.LeastBusy };
        if (backend.Timeouts.Server == TimeSpan.Zero && !hasServerTimeout)
            backend = backend with { Timeouts = backend.Timeouts with { Server = ServerTimeout } };
        if (backend.Timeouts.Tunnel == TimeSpan.Zero && frontend is { Timeouts: var general } && general.Tunnel == TimeSpan.Zero)
        {
            TimeSpan[] limits = [TunnelTimeout, backend.Timeouts.Server, general.Server, general.Client];
            backend = backend with { Timeouts = backend.Timeouts with { Tunnel = limits.Max() } };
        }

        var compression = backend.Http.Compression.Codings.IsEmpty ? frontend?.Http?.Compression : backend.Http.Compression;
        if (compression is { Codings.IsEmpty: false, Types.IsEmpty: true })
            backend = backend with { Http = backend.Http with { Compression = compression with { Types = TextTypes } } };
        return TryAllAddresses(backend);
    }

    /// <summary>Prefers the cheapest coding for a response that passes, and the smallest for a stored copy.</summary>
    public static BackendSettings ChooseCodings(BackendSettings backend)
    {
        var compression = backend.Http.Compression with
        {
            Codings = [ContentCoding.Zstandard, .. backend.Http.Compression.Codings],
            PreferredForCopies = ContentCoding.Brotli,
        };
        return backend with { Http = backend.Http with { Compression = compression } };
    }

    /// <summary>Makes the checks find the address of a host name at which the server listens.</summary>
    public static BackendSettings TryAllAddresses(BackendSettings backend) =>
        backend with { Servers = [.. backend.Servers.Select(TryAllAddresses)] };

    private static ServerSettings TryAllAddresses(ServerSettings server) =>
        server is { IsUnixSocket: false, AddressPosition: 0 } && !IPAddress.TryParse(server.Host, out _)
            ? server with { ChoosesAddressForPort = server.Port }
            : server;
}
