using System.Diagnostics;
using System.Net;
using HaActors.Bench.Proxy;

namespace HaActors.Bench.Health;

/// <summary>A running program that checks all servers once a second, pinned to the first processor.</summary>
internal sealed class Checker : IDisposable
{
    private const int ServersPerBackend = 100;
    private const int MaxErrorLength = 2000;

    private readonly Process _process;
    private string _errors = "";

    private Checker(string name, string[] command)
    {
        Name = name;
        _process = Environment.ProcessorCount > 1 ? Tools.Start("taskset", ["-c", "0", .. command]) : Tools.Start(command[0], command[1..]);
        // Discard the output, because a full pipe would block the process.
        _process.OutputDataReceived += static (_, _) => { };
        // A checker may log thousands of down servers. Keep only the start of its error output, which is enough to explain an early exit.
        _process.ErrorDataReceived += (_, line) => _errors = _errors.Length < MaxErrorLength ? _errors + line.Data + "\n" : _errors;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Name { get; }

    /// <summary>Starts a complete HaActors node without VIPs or frontends.</summary>
    public static Checker StartHaActors(IPEndPoint[] servers, string programs, string folder)
    {
        var file = Path.Combine(folder, "node.conf");
        var backends = servers.Chunk(ServersPerBackend).Select((chunk, b) =>
            $"    b{b} {{ check {{ type = tcp, inter = 1s }}, "
            + $"servers {{ {string.Join(", ", chunk.Select((server, i) => $"s{i} {{ address = \"{server}\" }}"))} }} }}");
        File.WriteAllText(file, $$"""
            ha {
              node { name = bench, interface = lo, address = {{LoopbackNamespace.Address}} }
              cluster.port = {{Endpoints.FindFreeEndpoint().Port}}
              admin.pbm.port = {{Endpoints.FindFreeEndpoint().Port}}
              log.level = warning
              backends {
            {{string.Join('\n', backends)}}
              }
            }

            """);
        return new Checker("haactors", [Path.Combine(programs, "haactors"), "node", "--config", file]);
    }

    /// <summary>HAProxy with one thread.</summary>
    public static Checker StartHaProxy(IPEndPoint[] servers, string folder)
    {
        var file = Path.Combine(folder, "haproxy-checker.cfg");
        var backends = servers.Chunk(ServersPerBackend).Select((chunk, b) =>
            $"backend b{b}\n{string.Join('\n', chunk.Select((server, i) => $"    server s{i} {server} check inter 1s"))}");
        File.WriteAllText(file, $"""
            global
                nbthread 1
                maxconn 4000
            defaults
                mode tcp
                timeout connect 1s
                timeout client 30s
                timeout server 30s
            listen idle
                bind {Endpoints.FindFreeEndpoint()}
            {string.Join('\n', backends)}

            """);
        return new Checker("haproxy", ["haproxy", "-db", "-f", file]);
    }

    /// <summary>The CPU time used so far.</summary>
    public TimeSpan Cpu =>
        _process.HasExited ? throw new BenchException($"{Name} ended: {_errors.Trim()}") : new ProcessTree(_process.Id).ReadCpuTime();

    public void Dispose()
    {
        Tools.Stop(_process);
        _process.Dispose();
    }
}
