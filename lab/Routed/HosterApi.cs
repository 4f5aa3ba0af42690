using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using HaActors.Lab.Network;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace HaActors.Lab.Routed;

/// <summary>The ways in which the mock provider API can refuse calls.</summary>
internal enum ApiFault
{
    None,
    Outage,
    RateLimit,
    Locked,
}

/// <summary>
/// A mock of the Hetzner Cloud API for floating IPs. A request to assign an address (a claim) starts an asynchronous action, which changes
/// a real route after a delay. Actions may overlap and finish out of order. Servers, addresses and actions are numbered from 1.
/// </summary>
internal sealed class HosterApi : IDisposable
{
    public const string Token = "lab-token-4f1c9b";

    private const int Port = 8090;

    private readonly ConcurrentDictionary<int, int> _serverByAddress = [];
    private readonly ConcurrentDictionary<int, Task> _actions = [];
    private readonly Lock _routing = new();
    private readonly IReadOnlyList<LabNode> _nodes;
    private readonly IReadOnlyList<string> _addresses;
    private readonly string _router;
    private readonly WebApplication _app;
    private int _claims;
    private bool _isOutagePending;

    /// <param name="host">The lab host on which it listens.</param>
    /// <param name="router">The lab host whose routes it changes.</param>
    public HosterApi(string host, string hostAddress, string router, IReadOnlyList<LabNode> nodes, IReadOnlyList<string> addresses)
    {
        (_router, _nodes, _addresses) = (LabNetwork.NamespaceOf(router), nodes, addresses);
        var tokenFile = Path.Combine(LabNetwork.StateFolder, "provider.token");
        File.WriteAllText(tokenFile, $"{Token}\n");
        Config = $$"""
            ha.vip-defaults.provider = hoster
            ha.providers.hoster {
              type = hetzner-cloud
              url = "http://{{hostAddress}}:{{Port}}"
              token-file = "{{tokenFile}}"
              servers { {{string.Join(", ", nodes.Select((node, index) => $"{node.Name} = {index + 1}"))}} }
              # Routine queries must not hide a missed conflict.
              interval = 1h
              retry-interval = 250ms
              calls-per-hour = 100000
            }

            """;

        Socket? socket = null;
        var endpoint = new IPEndPoint(IPAddress.Parse(hostAddress), Port);
        NamespaceThread.Start(host, () => socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint)).Join();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(endpoint))
            .UseSockets(sockets => sockets.CreateBoundListenSocket = _ => socket!);
        builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        _app = builder.Build();
        _app.Run(ServeAsync);
        Task.Run(() => _app.StartAsync()).Wait();
    }

    /// <summary>The settings that make all VIPs use this provider.</summary>
    public string Config { get; }

    public ApiFault Fault { get; set; }

    public bool IsBlocked { get; set; }

    /// <summary>Delays claims: a node's claim takes effect when the returned task completes.</summary>
    public Func<LabNode, Task> Delay { get; set; } = _ => Task.CompletedTask;

    /// <summary>The number of accepted claims.</summary>
    public int Claims => Volatile.Read(ref _claims);

    public bool IsIdle => _actions.Values.All(action => action.IsCompleted);

    /// <summary>Makes the next claim the first call of an <see cref="ApiFault.Outage"/>.</summary>
    public void StartOutageAtNextClaim() => Volatile.Write(ref _isOutagePending, true);

    public void Dispose() => ((IDisposable)_app).Dispose();

    private async Task ServeAsync(HttpContext context)
    {
        var request = context.Request;
        if (HttpMethods.IsPost(request.Method) && Interlocked.Exchange(ref _isOutagePending, false))
            Fault = ApiFault.Outage;

        (context.Response.StatusCode, var body) = (request.Method, request.Path.Value!.Split('/')[1..]) switch
        {
            _ when request.Headers.Authorization != $"Bearer {Token}" => Error(401, "unauthorized"),
            _ when Fault == ApiFault.Outage => Error(503, "unavailable"),
            _ when Fault == ApiFault.RateLimit => Error(429, "rate_limit_exceeded"),
            ("POST", _) when Fault == ApiFault.Locked => Error(423, "locked"),
            ("GET", ["floating_ips"]) => (200, new { floating_ips = Enumerable.Range(1, _addresses.Count).Select(BuildFloatingIpJson) }),
            ("GET", ["floating_ips", var id]) => (200, new { floating_ip = BuildFloatingIpJson(int.Parse(id)) }),
            ("GET", ["actions", var id]) => (200, BuildActionJson(int.Parse(id))),
            ("POST", ["floating_ips", var id, "actions", "assign"]) =>
                (201, AssignAddress(int.Parse(id), (int)(await JsonNode.ParseAsync(request.Body))!["server"]!)),
            _ => Error(404, "not_found"),
        };
        await context.Response.WriteAsJsonAsync(body);
    }

    private static (int, object) Error(int status, string code) =>
        (status, new { error = new { code, message = $"request with {Token}" } });

    private object BuildFloatingIpJson(int id) =>
        new { id, ip = _addresses[id - 1], server = _serverByAddress.TryGetValue(id, out var to) ? to : (int?)null, blocked = IsBlocked };

    private object BuildActionJson(int id) => new { action = new { id, status = _actions[id].IsCompleted ? "success" : "running" } };

    private object AssignAddress(int address, int server)
    {
        var action = RouteAsync(address, server);
        var id = Interlocked.Increment(ref _claims);
        _actions[id] = action;
        return BuildActionJson(id);
    }

    private async Task RouteAsync(int address, int server)
    {
        await Delay(_nodes[server - 1]);
        lock (_routing)
        {
            Shell.Run("ip", "-n", _router, "route", "replace", _addresses[address - 1], "via", _nodes[server - 1].Address);
            _serverByAddress[address] = server;
        }
    }

    /// <summary>Replaces the default host lifetime, which would intercept Ctrl-C and SIGTERM for the whole lab process.</summary>
    private sealed class EmbeddedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
