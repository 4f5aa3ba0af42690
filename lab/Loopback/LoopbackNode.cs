using HaActors.Lab.Network;

namespace HaActors.Lab.Loopback;

/// <summary>A node that listens only on ports of 127.0.0.1 and keeps all its files in one folder.</summary>
internal sealed class LoopbackNode(string name, string programs, string folder, Queue<int> freePorts)
{
    public string Name => name;

    public int ServicePort { get; } = freePorts.Dequeue();

    public int ClusterPort { get; } = freePorts.Dequeue();

    public int PagesPort { get; } = freePorts.Dequeue();

    public string Socket => Path.Combine(folder, $"{name}.pbm");

    public LoopbackProcess Process { get; } = new(folder, name,
    [
        "env", .. LabNode.UnitEnvironment, $"STATE_DIRECTORY={Path.Combine(folder, $"{name}.state")}",
        Path.Combine(programs, "haactors"), "node", "--config", Path.Combine(folder, $"{name}.conf"),
    ]);

    public void Configure(string shared)
    {
        Directory.CreateDirectory(Path.Combine(folder, $"{name}.state"));
        File.WriteAllText(Path.Combine(folder, $"{name}.conf"), $$"""
            include "{{shared}}"
            ha.node.name = {{name}}
            ha.cluster.port = {{ClusterPort}}
            ha.frontends.www.bind = "127.0.0.1:{{ServicePort}}"
            ha.admin.http.bind = "127.0.0.1:{{PagesPort}}"
            ha.admin.pbm { socket = "{{Socket}}", host = "" }

            """);
    }

    /// <summary>Sends a request through this node. Returns the name of the server that has responded, or null after an error.</summary>
    public string? Fetch() => PageReader.ReadLocal(ServicePort, "/")?.Split(':')[0];

    /// <inheritdoc cref="LabNode.ShowTable"/>
    public IReadOnlyList<IReadOnlyDictionary<string, string>> ShowTable(string table) =>
        PageReader.ParseTable(PageReader.ReadLocal(PagesPort, $"/{table}.json"));

    /// <exception cref="LabException">The command failed.</exception>
    public void RunCommand(params string[] arguments) => Shell.Run(Path.Combine(programs, "haactors"), [Socket, .. arguments]);
}
