using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Actors.Traffic.Backends;
using HaActors.Config;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Proxy;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Runs the proxy with sites. In their text, @A and @B are servers that respond with their letter and the target.</summary>
public abstract class SiteProxyTest(SessionLog? log = null) : IAsyncLifetime
{
    /// <summary>The login for the password file @USERS.</summary>
    private protected const string Alice = RandomSites.Login;

    private protected static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private protected DataPlane Plane { get; } = new(loops: 2, log);

    private protected TestServer A { get; } = CreateServer("A");

    private protected TestServer B { get; } = CreateServer("B");

    private protected TempFiles Files { get; } = new();

    private protected IPEndPoint Endpoint { get; } = TestPorts.NextEndpoint();

    private protected IPEndPoint TlsEndpoint { get; } = TestPorts.NextEndpoint();

    /// <summary>True to accept what a node keeps running after an upgrade, such as an empty guard that lifts nothing.</summary>
    private protected bool KeepsUndecided { get; set; }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        Plane.Dispose();
        Files.Dispose();
        await A.DisposeAsync();
        await B.DisposeAsync();
        CleanUp();
        Assert.Empty(Plane.Faults.Take());
    }

    /// <summary>Releases a subclass's resources. xunit does not call <c>Dispose</c> on a class that has <c>DisposeAsync</c>.</summary>
    protected virtual void CleanUp()
    {
    }

    private protected static ServerPool PoolOf(BackendSettings backend) => PoolBuilder.Build(
        backend,
        backend.Servers.Select(server => new ServerCandidate(
            server, HealthState.Up, IPAddress.Loopback, server.Disabled ? AdminState.Maint : AdminState.Ready, server.Weight)),
        IPAddress.Loopback);

    private protected NodeConfiguration Read(string sites, string more = "") => KeepsUndecided
        ? new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadText(TextOf(sites, more)).Settings!.Services
        : TestConfig.ReadValid(TextOf(sites, more)).Services;

    private protected string TextOf(string sites, string more = "")
    {
        var users = Files.Write("users", RandomSites.Users);
        return $"ha.site-defaults.https = off\nha.frontends.sites-http.bind = \"{Endpoint}\"\nha.sites {{\n{sites}\n}}\n{more}\n"
            .Replace("@A", $"\"{A.Endpoint}\"").Replace("@B", $"\"{B.Endpoint}\"").Replace("@USERS", users);
    }

    /// <summary>Starts the proxy, or reloads it.</summary>
    private protected void Configure(string sites, string more = "")
    {
        var services = Read(sites, more);
        Plane.Apply(new(services.Frontends, services.Backends.ToImmutableDictionary(backend => backend.Name, PoolOf), services.Clients));
    }

    /// <param name="url">The host and the target, which is sent exactly as it is.</param>
    private protected Task<Reply> GetAsync(string url, params string[] headers)
    {
        var slash = url.IndexOf('/');
        var lines = headers.Where(header => header.Length > 0).Select(header => $"{header}\r\n");
        return SendAsync($"GET {url[slash..]} HTTP/1.0\r\nHost: {url[..slash]}\r\n{string.Concat(lines)}\r\n");
    }

    /// <summary>Reads the response until the proxy closes the connection.</summary>
    private protected async Task<Reply> SendAsync(string request)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(request));
        var parts = (await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout)).Split("\r\n\r\n", 2);
        return new Reply(int.Parse(parts[0][9..12]), parts[0].Split("\r\n")[1..], parts[1]);
    }

    private protected async Task<int> StatusAsync(string url, params string[] headers) => (await GetAsync(url, headers)).Status;

    private static TestServer CreateServer(string name) => new(context =>
    {
        foreach (var header in context.Request.Query["h"].Select(line => line!.Split(':', 2)))
            context.Response.Headers.Append(header[0], header[1]);
        return context.Response.WriteAsync($"{name} {context.Features.Get<IHttpRequestFeature>()!.RawTarget}");
    });

    private protected sealed record Reply(int Status, string[] Headers, string Body)
    {
        /// <summary>The values of a header, separated by commas.</summary>
        public string this[string name] => string.Join(',', Headers.Select(line => line.Split(": ", 2))
            .Where(field => field[0].Equals(name, StringComparison.OrdinalIgnoreCase)).Select(field => field[1]));

        /// <summary>The server's body, or else the status and the location.</summary>
        public string Summary => Status == 200 ? Body : $"{Status} {this["Location"]}".TrimEnd();
    }
}
