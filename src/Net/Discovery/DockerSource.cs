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
        var containers = await ListReadyAsync(cancel).ConfigureAwait(false);
        var (servers, error) = (new List<ServerEntry>(), "");
        foreach (var container in containers.Where(each => GetLabel(each, "backend") == backend))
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

    private async Task<IEnumerable<DockerContainer>> ListReadyAsync(CancellationToken cancel)
    {
        var (containers, isPodman) = await ListAsync("", cancel).ConfigureAwait(false);
        var ready = containers.Where(container => container.IsReady);
        if (!isPodman || Array.TrueForAll(containers, container => container.Health is not null))
            return ready;

        // Older versions of Podman reveal a container's health only through a filter.
        var (unready, _) = await ListAsync(""","health":["starting","unhealthy"]""", cancel).ConfigureAwait(false);
        return ready.ExceptBy(unready.Select(container => container.Name), container => container.Name);
    }

    private async Task<(DockerContainer[] Containers, bool IsPodman)> ListAsync(string moreFilters, CancellationToken cancel)
    {
        var filters = Uri.EscapeDataString($$"""{"label":["{{LabelPrefix}}backend={{backend}}"]{{moreFilters}}}""");
        using var response = await _http.GetAsync($"http://localhost/containers/json?filters={filters}", cancel).ConfigureAwait(false);
        var json = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancel).ConfigureAwait(false);
        var containers = JsonSerializer.Deserialize(json, DockerJson.Default.DockerContainerArray);
        return (containers ?? throw new IOException("empty response"), response.Headers.Contains("Libpod-Api-Version"));
    }

    private ServerEntry ToServerEntry(DockerContainer container)
    {
        var endpoint = container.UsesHostNetwork ? FindHostPort(container) : FindPublishedPort(container);
        return ServerEntry.Create(ServerEntry.ToName($"{node.Name}_{container.Name}"), endpoint.ToString())
            .WithOptions(from option in Options let value = GetLabel(container, option) where value is not null select $"{option}={value}");
    }

    private IPEndPoint FindHostPort(DockerContainer container) => ushort.TryParse(GetLabel(container, "port"), out var port)
        ? new IPEndPoint(node.Address, port)
        : throw new FormatException($"the container uses the host's network, so the label {LabelPrefix}port must give its port");

    private IPEndPoint FindPublishedPort(DockerContainer container)
    {
        var wanted = GetLabel(container, "port");
        var published = (from port in container.Ports ?? []
                         where port is { Type: "tcp", PublicPort: > 0 } && (wanted is null || wanted == $"{port.PrivatePort}")
                         let bound = IPAddress.Parse(port.IP is null or "" ? "0.0.0.0" : port.IP)
                         let isOwnFamily = bound.AddressFamily == node.Address.AddressFamily
                         // Podman reports 0.0.0.0 also for a port that it publishes on both families.
                         let isOnAll = bound.Equals(IPAddress.Any) || (bound.Equals(IPAddress.IPv6Any) && isOwnFamily)
                         let address = isOnAll ? node.Address : bound
                         where address.Equals(node.Address) || !(IPAddress.IsLoopback(address) || address.Equals(IPAddress.IPv6Any))
                         orderby isOwnFamily descending, port.PublicPort, port.IP
                         select (port.PrivatePort, Endpoint: new IPEndPoint(address, port.PublicPort))).ToList();
        if (published.Count == 0)
            throw new FormatException("the container's TCP port is not published on an address that other nodes can reach");
        if (published.Exists(port => port.PrivatePort != published[0].PrivatePort))
            throw new FormatException($"the container publishes several ports; select one with the label {LabelPrefix}port");
        return published[0].Endpoint;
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

    /// <summary>Since API version 1.52.</summary>
    public DockerHealth? Health { get; init; }

    public DockerHostConfig? HostConfig { get; init; }

    public DockerNetworkSettings? NetworkSettings { get; init; }

    /// <summary>Podman may report the mode "host" for any container, so published ports and attached networks take precedence.</summary>
    public bool UsesHostNetwork => Ports?.Any(port => port.PublicPort > 0) != true
        && (NetworkSettings?.Networks is { Count: > 0 } networks ? networks.ContainsKey("host") : HostConfig?.NetworkMode == "host");

    /// <summary>
    /// True if the container is running and is neither unhealthy nor starting. Docker also appends the health to the status text; Podman
    /// does not.
    /// </summary>
    public bool IsReady => State == "running"
        && Health?.Status is not ("unhealthy" or "starting")
        && Status?.Split('(') is not [.., "unhealthy)" or "health: starting)" or "starting)"];
}

internal sealed record DockerHealth(string? Status);

internal sealed record DockerHostConfig(string? NetworkMode);

internal sealed record DockerNetworkSettings(Dictionary<string, JsonElement>? Networks);

internal sealed record DockerPort(string? IP, ushort PrivatePort, ushort PublicPort, string Type);

[JsonSerializable(typeof(DockerContainer[]))]
internal sealed partial class DockerJson : JsonSerializerContext;
