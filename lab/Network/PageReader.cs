using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;

namespace HaActors.Lab.Network;

/// <summary>Reads pages of a web server that listens on the loopback address of a machine of the lab.</summary>
internal static class PageReader
{
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the response body; null if there is no response within 10 s or its status is not 200.</summary>
    /// <param name="login">USER:PASSWORD; null if the pages need no authentication.</param>
    public static string? Read(string host, int port, string path, string? login = null)
    {
        string? page = null;
        NamespaceThread.Start(host, () => page = ReadLocal(port, path, login)).Join();
        return page;
    }

    /// <summary>Returns the rows of a status page in JSON; empty for null.</summary>
    public static IReadOnlyList<IReadOnlyDictionary<string, string>> ParseTable(string? page)
    {
        using var json = JsonDocument.Parse(page ?? "[]");
        return json.RootElement.EnumerateArray()
            .Select(row => (IReadOnlyDictionary<string, string>)row.EnumerateObject()
                .ToDictionary(field => field.Name, field => field.Value.ToString()))
            .ToList();
    }

    /// <summary>Like <see cref="Read"/>, in the calling thread's network namespace.</summary>
    public static string? ReadLocal(int port, string path, string? login = null)
    {
        try
        {
            using var client = new TcpClient { ReceiveTimeout = (int)ReceiveTimeout.TotalMilliseconds };
            client.Connect(IPAddress.Loopback, port);
            using var stream = client.GetStream();
            // With HTTP/1.0 the body is not chunked and ends when the connection closes.
            var authHeader = login is null ? "" : $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}\r\n";
            stream.Write(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.0\r\n{authHeader}\r\n"));
            using var reader = new StreamReader(stream, Encoding.UTF8);
            var response = reader.ReadToEnd();
            var end = response.IndexOf("\r\n\r\n", StringComparison.Ordinal);
            return response.StartsWith("HTTP/1.1 200 ", StringComparison.Ordinal) && end > 0 ? response[(end + 4)..] : null;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return null;
        }
    }
}
