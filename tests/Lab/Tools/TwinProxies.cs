using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Tools;

/// <summary>HAProxy or a node, on the host of <see cref="TwinProxies"/>.</summary>
internal sealed record Twin(string Name, int Port)
{
    public string SocketPath => TwinProxies.PathOf($"{Name}.sock");

    public string StatsUrl => $"http://127.0.0.1:{Port + 100}/stats";

    /// <summary>Sends lines to the admin socket, and returns all replies.</summary>
    public string Send(string lines)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(SocketPath));
        return Exchange(socket, $"{lines}\n");
    }

    /// <summary>Returns the status and the body of a response.</summary>
    /// <param name="client">The last number of the client's address in 127.0.0.0/24.</param>
    public string Get(int client, string host = "a.test", string path = "/")
    {
        var response = "";
        NamespaceThread.Start(TwinProxies.Host, () =>
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse($"127.0.0.{client}"), 0));
            socket.Connect(IPAddress.Loopback, Port);
            response = Exchange(socket, $"GET {path} HTTP/1.0\r\nHost: {host}\r\nX-Real-IP: 10.0.0.{client}\r\n\r\n");
        }).Join();
        return response.Split(' ')[1] is var status && status == "200" ? $"200 {response.Split("\r\n\r\n")[1]}" : status;
    }

    private static string Exchange(Socket socket, string request)
    {
        socket.Send(Encoding.UTF8.GetBytes(request));
        using var reader = new StreamReader(new NetworkStream(socket) { ReadTimeout = (int)Poll.DefaultTimeout.TotalMilliseconds });
        return reader.ReadToEnd();
    }
}

/// <summary>Runs one haproxy.cfg in Debian's HAProxy and, imported, in a node. Both end with the lab.</summary>
internal sealed class TwinProxies : IDisposable
{
    public const string Host = "a";

    private readonly IDisposable _hosts;
    private readonly LabNode _node = new(Host, "10.77.0.11", Programs.Folder);

    public TwinProxies()
    {
        Needs.Program("haproxy", "haproxy");
        _hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
    }

    public Twin Haproxy { get; } = new("haproxy", 8001);

    public Twin Node { get; } = new("node", 8002);

    public static string PathOf(string name) => Path.Combine(LabNetwork.StateFolder, name);

    public static string Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    /// <param name="sections">The lines of the frontend www, and further sections.</param>
    /// <param name="own">Further settings of the node.</param>
    public void Start(string sections, string own = "")
    {
        var (status, settings, warnings) = Programs.RunIn(Host, Programs.Find("haactors"), "import", "--haproxy", WriteConfig(Node));
        Assert.True(status == 0, warnings);
        string[] command = ["netns", "exec", LabNetwork.NamespaceOf(Host), "haproxy", "-f", WriteConfig(Haproxy)];
        using var haproxy = Shell.Start(PathOf("haproxy.log"), "ip", command);
        // The imported frontend of the statistics forwards to this address, which replaces the lab's own.
        new LabCluster(_node).Start(settings, _ => $"ha.admin.http.bind = \"127.0.0.1:27099\"\n{own}");
        Poll.Until(() => File.Exists(Haproxy.SocketPath), Poll.DefaultTimeout, () => File.ReadAllText(PathOf("haproxy.log")));

        string WriteConfig(Twin twin) => Write($"{twin.Name}.cfg", $"""
            global
                stats socket {twin.SocketPath} level admin
                # HAProxy 2.6 may keep the cached result of a regular expression after a commit.
                tune.pattern.cache-size 0
            defaults
                mode http
                timeout connect 20s
                timeout client 1m
                timeout server 1m
            frontend stats
                bind 127.0.0.1:{twin.Port + 100}
                stats uri /stats
            frontend www
                bind 127.0.0.1:{twin.Port}
            {sections}

            """);
    }

    /// <summary>Asserts that both programs give the same result, and returns it.</summary>
    public string Compare(string subject, Func<Twin, string> observe)
    {
        var (expected, actual) = (observe(Haproxy), observe(Node));
        Assert.True(expected == actual, $"{subject}\nHAProxy:\n{expected}\nThe node:\n{actual}");
        return actual;
    }

    public void Dispose()
    {
        _hosts.Dispose();
        _node.Dispose();
    }
}
