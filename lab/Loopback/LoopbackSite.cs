using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Loopback;

/// <summary>Three nodes and three web servers on free loopback ports. They need neither privileges nor namespaces.</summary>
internal sealed class LoopbackSite : IDisposable
{
    private const int Size = 3;

    /// <summary>Writes the configuration into an existing folder, and starts no node or server.</summary>
    /// <param name="programs">The folder that contains haactors and lab.</param>
    public LoopbackSite(string programs, string folder)
    {
        // Below the ephemeral range, so that no outgoing connection takes the port of a process that is down.
        var ports = new Queue<int>(Enumerable.Range(Random.Shared.Next(20_000, 30_000), 2000).Where(IsFree).Take(4 * Size));
        if (ports.Count < 4 * Size)
            throw new LabException("cannot listen on 127.0.0.1: is the interface lo up?");

        Nodes = [.. LabCluster.NodeNames(Size).Select(name => new LoopbackNode(name, programs, folder, ports))];
        Servers = [.. Enumerable.Range(1, Size).Select(number => CreateServer($"web{number}", ports.Dequeue()))];

        var shared = Path.Combine(folder, "cluster.conf");
        File.WriteAllText(shared, $$"""
            ha.node { interface = lo, local-keys = ["ha.frontends.www.bind"] }
            ha.cluster { name = lab, seeds = [{{string.Join(", ", Nodes.Select(node => $"\"127.0.0.1:{node.ClusterPort}\""))}}] }
            ha.frontends.www { mode = http, backend = app }
            ha.backends.app {
              balance = roundrobin
              server-failover = on
              check.type = tcp
              servers { {{string.Join(", ", Servers.Select(server => $"{server.Name}.address = \"{server.Address}\""))}} }
            }

            """);
        foreach (var node in Nodes)
            node.Configure(shared);
        // Other users of this machine can reach the cluster ports.
        Shell.Run(Path.Combine(programs, "haactors"), "cluster-key", Path.Combine(folder, "cluster.key"));

        LoopbackServer CreateServer(string name, int port) =>
            new(name, port, new LoopbackProcess(folder, name, Path.Combine(programs, "lab"), "serve", name, $"127.0.0.1:{port}"));
    }

    public LoopbackNode[] Nodes { get; }

    public LoopbackServer[] Servers { get; }

    /// <summary>True to leave the processes running after <see cref="Dispose"/>.</summary>
    public bool IsKept { get; init; }

    public void Dispose()
    {
        foreach (var process in Nodes.Select(node => node.Process).Concat(Servers.Select(server => server.Process)))
        {
            if (!IsKept)
                process.Kill();
            process.Dispose();
        }
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>A web server that responds with its name.</summary>
internal sealed record LoopbackServer(string Name, int Port, LoopbackProcess Process)
{
    public string Address => $"127.0.0.1:{Port}";
}
