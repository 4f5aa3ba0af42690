using System.Net.Sockets;
using System.Text;

namespace HaActors.Tests.Shared;

/// <summary>Serves the Docker Engine API's container list on a socket file in a temporary folder.</summary>
internal sealed class DockerStandIn : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ha-engine-");
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    public DockerStandIn(params string[] containers)
    {
        Containers = containers;
        _listener.Bind(new UnixDomainSocketEndPoint(SocketPath));
        _listener.Listen();
        _ = Task.Run(ServeAsync);
    }

    public string SocketPath => Path.Combine(_folder.FullName, "stand-in.sock");

    /// <summary>JSON objects. Null makes requests fail with status 500.</summary>
    public string[]? Containers { get; set; }

    /// <summary>If set, the engine identifies itself as Podman, and returns these containers for a health filter.</summary>
    public string[]? PodmanUnhealthy { get; init; }

    /// <summary>A container that publishes its port 80.</summary>
    public static string Container(
        string name, int port, string ip = "0.0.0.0", string backend = "app", string status = "Up 2 hours", string weight = "7") => $$"""
        {"Id":"8dfa","Names":["/{{name}}"],"State":"running","Status":"{{status}}",
         "Labels":{"haactors.backend":"{{backend}}","haactors.weight":"{{weight}}"},
         "Ports":[{"IP":"::","PrivatePort":80,"PublicPort":{{port}},"Type":"tcp"},{"PrivatePort":443,"Type":"tcp"},
                  {"IP":"{{ip}}","PrivatePort":80,"PublicPort":{{port}},"Type":"tcp"}]}
        """;

    public void Dispose()
    {
        _listener.Dispose();
        _folder.Delete(recursive: true);
    }

    // Ends with an exception when the listener is disposed.
    private async Task ServeAsync()
    {
        while (true)
            _ = RespondAsync(await _listener.AcceptAsync());
    }

    private async Task RespondAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream);
        var head = new List<string>();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
            head.Add(line);
        var containers = head[0].Contains("unhealthy", StringComparison.Ordinal) ? PodmanUnhealthy : Containers;
        var product = PodmanUnhealthy is null ? "" : "Libpod-Api-Version: 4.3.1\r\n";
        var response = head[0].StartsWith("GET /containers/json?", StringComparison.Ordinal) && containers is not null
            ? $"200 OK\r\n{product}Connection: close\r\n\r\n[{string.Join(',', containers)}]"
            : "500 Internal Server Error\r\nConnection: close\r\n\r\n";
        await stream.WriteAsync(Encoding.UTF8.GetBytes($"HTTP/1.1 {response}"));
    }
}
