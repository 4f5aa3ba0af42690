using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Validation;

/// <summary>
/// Rejects settings that kernel forwarding cannot honor, on frontends in mode kernel and their backends. Keys that control which clients
/// are served and how they are served are rejected even if inherited from a block of defaults. Other unsupported keys are rejected only if
/// set directly on such a frontend or backend, because the defaults also apply to frontends and backends in other modes.
/// </summary>
internal sealed class KernelModeValidator(ConfigValidationContext context)
{
    private const string Reason = "connections are forwarded without inspection";

    private static readonly string[] FrontendKeys =
    [
        "tls", "maxconn", "timeout-connect", "timeout-client", "timeout-server", "timeout-tunnel", "accept-proxy", "server-names",
        "connection-rules", "limits",
        "inspect-timeout", "greeting-delay", "defer-accept", "tcpka", "tcpka-idle", "log", "log-format", "acls",
    ];

    private static readonly string[] BackendKeys =
    [
        "random-draws", "hash-balance-factor", "spill", "timeout-queue", "timeout-connect", "timeout-server", "timeout-tunnel", "retries",
        "redispatch", "tls", "abortonclose", "tcpka", "proto", "http-reuse", "http-server-close", "acls", "rules", "response-rules",
        "error-files", "compression", "forwarded-for", "forwarded-proto", "forwarded", "pool-purge-delay", "pool-max-conn", "cookie",
        "cache", "server-failover", "buffer-requests", "request-buffer-size", "buffer-responses", "x-accel-buffering",
        "server-error-pages", "server-error-pages-for", "abandoned-requests",
    ];

    private static readonly string[] ServerKeys = ["maxconn", "send-proxy", "cookie"];

    private ImmutableArray<FrontendSettings> All => context.Services.Frontends;

    public void Validate()
    {
        foreach (var frontend in All.Where(frontend => frontend.Kernel is not null))
        {
            ValidateFrontend(frontend, $"ha.frontends.{frontend.Name}");
            if (context.Services.Backends.FirstOrDefault(backend => backend.Name == frontend.Backend) is { } backend)
                ValidateBackend(frontend, backend, $"ha.backends.{backend.Name}");
        }

        new DirectRoutingValidator(context).Validate();
        new ReplicatedConnectionsValidator(context).Validate();
    }

    private void ValidateFrontend(FrontendSettings frontend, string path)
    {
        foreach (var key in FrontendKeys)
            context.RejectIfSet($"{path}.{key}", $"needs mode = tcp or http: in mode kernel {Reason}");
        (string Key, string Value, bool IsSet)[] trafficSettings =
        [
            ("tls.certificates", "…", frontend.Tls is not null),
            ("accept-proxy", "true", frontend.AcceptProxy),
            ("server-names", "…", !frontend.ServerNames.IsEmpty),
            ("connection-rules", "…", !frontend.ConnectionRules.IsEmpty),
            ("limits", "…", !frontend.Limits.IsEmpty),
        ];
        foreach (var (key, value, _) in trafficSettings.Where(each =>
            each.IsSet && !context.IsSetExplicitly($"{path}.{each.Key.Split('.')[0]}")))
        {
            context.Fail($"{path}.{key}", value, $"needs mode = tcp or http: in mode kernel {Reason}");
        }

        if (context.Services.Clients is not { Banned.IsEmpty: true, BannedDownloads.IsEmpty: true })
            context.Fail($"{path}.mode", "kernel", "cannot be combined with ha.clients.banned, which only modes tcp and http enforce");
    }

    private void ValidateBackend(FrontendSettings frontend, BackendSettings backend, string path)
    {
        var rule = $"is not supported: frontend {frontend.Name} has mode kernel";
        if (backend.Balance is not (BalanceAlgorithm.RoundRobin or BalanceAlgorithm.Random or BalanceAlgorithm.Source))
        {
            context.Fail(
                $"{path}.balance",
                context.TextOf($"{path}.balance"),
                $"must be roundrobin, random or source: frontend {frontend.Name} has mode kernel");
        }

        // Allow the proxy-only keys if a frontend in another mode uses the same backend.
        var isShared = All.Any(other => other.Kernel is null && other.Serves(backend.Name));
        foreach (var key in isShared ? [] : BackendKeys)
        {
            context.RejectIfSet($"{path}.{key}", rule);
            context.RejectIfSetInService(path, key, rule);
        }

        if (backend.Tls is not null && (isShared || !context.IsSetExplicitly($"{path}.tls")))
            context.Fail($"{path}.tls.enabled", "true", rule);
        ValidateStick(frontend, backend, path, isShared);
        foreach (var server in backend.Servers)
            ValidateServer(frontend, backend, server, $"{path}.servers.{server.Name}", isShared, rule);
    }

    private void ValidateStick(FrontendSettings frontend, BackendSettings backend, string path, bool isShared)
    {
        if (backend.Balancing.Stick is null && !isShared)
            context.RejectIfSet($"{path}.stick-table", "needs stick = \"on src\"");
        if (backend.Balancing.Stick is { On: not StickKey.Source } or { When: not null })
        {
            context.Fail($"{path}.stick", context.TextOf($"{path}.stick"), $"must be \"on src\": frontend {frontend.Name} has mode kernel");
        }
        else if (backend.Balancing.Stick is not null && isShared)
        {
            context.Fail($"{path}.stick", context.TextOf($"{path}.stick"),
                $"cannot be shared between the proxy and frontend {frontend.Name}, which has mode kernel; use two backends");
        }
    }

    private void ValidateServer(
        FrontendSettings frontend, BackendSettings backend, ServerSettings server, string path, bool isShared, string rule)
    {
        foreach (var key in isShared ? [] : ServerKeys)
            context.RejectIfSet($"{path}.{key}", rule);
        if (server.SendProxy != ProxyHeader.None && (isShared || !context.IsSetExplicitly($"{path}.send-proxy")))
            context.Fail($"{path}.send-proxy", context.TextOf($"{path}.send-proxy"), rule);
        if (server.MaxConnections > 0 && (isShared || !context.IsSetExplicitly($"{path}.maxconn")))
            context.Fail($"{path}.maxconn", $"{server.MaxConnections}", rule);
        if (!isShared && backend.CheckOf(server) is { Observe: not ObserveLayer.None })
        {
            context.Fail($"{(server.Health.Check is null ? $"ha.backends.{backend.Name}" : path)}.check.observe", "…",
                $"must be none: frontend {frontend.Name} has mode kernel, which cannot observe traffic errors");
        }

        if (server.IsUnixSocket)
            context.Fail($"{path}.address", server.Address, $"must not be a Unix socket: frontend {frontend.Name} has mode kernel");
        if (!IPAddress.TryParse(server.Host, out var address))
            return;
        if (IPAddress.IsLoopback(address))
        {
            context.Fail($"{path}.address", server.Address,
                $"must not be a loopback address: frontend {frontend.Name} has mode kernel, which cannot forward to loopback");
        }
        else if (frontend.Binds.Concat(frontend.Kernel!.UdpBinds).All(bind => bind.AddressFamily != address.AddressFamily))
        {
            context.Fail($"{path}.address", server.Address, "must be "
                + $"{(address.AddressFamily == AddressFamily.InterNetwork ? "IPv6" : "IPv4")}, like the binds of frontend {frontend.Name}: "
                + "mode kernel cannot translate between IPv4 and IPv6");
        }
    }
}
