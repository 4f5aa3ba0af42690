using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Model;

namespace HaActors.Net.Discovery;

/// <summary>
/// Lists the running containers of this node's Docker engine whose label <c>haactors.backend</c> names the backend. A server's address is
/// the container's published port, because other nodes cannot reach container addresses.
/// </summary>
internal sealed class DockerSource(string socketPath, string backend, NodeSettings node) : ServerSource
{
    private const string LabelPrefix = "haactors.";

    // A node's list must fit in one replicated entry of 60,000 bytes.
    private const int MaxContainers = 350;

    private static readonly string[] Options = ["weight", "maxconn", "backup"];

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectCallback = (_, cancel) => ConnectAsync(socketPath, cancel),
    })
    {
        MaxResponseContentBufferSize = 16 << 20,
    };

    public override void Dispose()
    {
        _http.Dispose();
        base.Dispose();
    }

    protected override async Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        var filters = Uri.EscapeDataString($$"""{"label":["{{LabelPrefix}}backend={{backend}}"]}""");
        var json = await _http.GetByteArrayAsync($"http://localhost/containers/json?filters={filters}", cancel).ConfigureAwait(false);
        var containers = JsonSerializer.Deserialize(json, DockerJson.Default.DockerContainerArray)
            ?? throw new IOException("empty response");
        var (servers, error) = (new List<ServerEntry>(), "");
        foreach (var container in containers.Where(each => each.IsReady && GetLabel(each, "backend") == backend))
        {
            try
            {
                servers.Add(ToServerEntry(container));
            }
            catch (FormatException e)
            {
                error = $"skipped container {container.Name}: {e.Message}";
            }
        }

        return servers.Count > MaxContainers
            ? LookupResult.Failed($"more than {MaxContainers} containers")
            : new LookupResult([.. servers.OrderBy(server => server.Name, StringComparer.Ordinal)], error);
    }

    private ServerEntry ToServerEntry(DockerContainer container)
    {
        var wanted = GetLabel(container, "port");
        var published = (from port in container.Ports ?? []
                         where port is { Type: "tcp", PublicPort: > 0 } && (wanted is null || wanted == $"{port.PrivatePort}")
                         let address = port.IP is null or "" or "0.0.0.0" ? node.Address : IPAddress.Parse(port.IP)
                         where address.Equals(node.Address) || !(IPAddress.IsLoopback(address) || address.Equals(IPAddress.IPv6Any))
                         orderby address.AddressFamily, port.PublicPort, port.IP
                         select (port.PrivatePort, Endpoint: new IPEndPoint(address, port.PublicPort))).ToList();
        if (published.Count == 0)
            throw new FormatException("the container's TCP port is not published on an address that other nodes can reach");
        if (published.Exists(port => port.PrivatePort != published[0].PrivatePort))
            throw new FormatException($"the container publishes several ports; select one with the label {LabelPrefix}port");

        return ServerEntry.Create(ServerEntry.ToName($"{node.Name}_{container.Name}"), published[0].Endpoint.ToString())
            .WithOptions(from option in Options let value = GetLabel(container, option) where value is not null select $"{option}={value}");
    }

    private static string? GetLabel(DockerContainer container, string name) => container.Labels?.GetValueOrDefault(LabelPrefix + name);

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancel)
    {
        if (!File.Exists(path))
            throw new IOException("the socket does not exist");
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancel).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

/// <summary>An item of the Docker Engine API's ContainerList response.</summary>
internal sealed record DockerContainer(
    string[] Names, string State, string? Status, Dictionary<string, string>? Labels, DockerPort[]? Ports)
{
    public string Name => Names[0].TrimStart('/');

    /// <summary>
    /// True if the container is running and is neither unhealthy nor starting. Docker lists the result of a container's health check only
    /// as a suffix of the status text.
    /// </summary>
    public bool IsReady => State == "running" && Status?.Split('(') is not [.., "unhealthy)" or "health: starting)" or "starting)"];
}

internal sealed record DockerPort(string? IP, ushort PrivatePort, ushort PublicPort, string Type);

[JsonSerializable(typeof(DockerContainer[]))]
internal sealed partial class DockerJson : JsonSerializerContext;
