using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Bench.Health;

namespace HaActors.Bench.Crowds;

/// <summary>A running contender. Start it on a thread in a <see cref="LoopbackNamespace"/>.</summary>
internal sealed class CrowdProxy : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("haactors-bench-");
    private readonly ConcurrentQueue<string?> _output = new();
    private readonly Process _process;

    /// <param name="describe">Returns the configuration and the command, from a folder and the configuration's path in it.</param>
    private CrowdProxy(string processors, int port, Func<string, string, (string Config, string[] Command)> describe)
    {
        Endpoint = new IPEndPoint(IPAddress.Parse(LoopbackNamespace.Address), port);
        var file = Path.Combine(_folder.FullName, "proxy.conf");
        var (config, command) = describe(_folder.FullName, file);
        File.WriteAllText(file, $"{config}\n");
        _process = Tools.StartOnCpus(processors, command);
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        AwaitPort();
    }

    /// <summary>The CPU list with the last processor alone.</summary>
    public static string LastProcessor => $"{Environment.ProcessorCount - 1}";

    public IPEndPoint Endpoint { get; }

    public ProcessTree Processes => new(_process.Id);

    public static CrowdProxy StartNode(string programs, int port, string config) => new(LastProcessor, port, (folder, file) => (
        $"ha.node {{ name = bench, interface = lo, address = {LoopbackNamespace.Address} }}\n"
            + $"ha.admin.pbm.socket = \"{folder}/pbm\"\n{config}",
        ["env", $"STATE_DIRECTORY={folder}", Path.Combine(programs, "haactors"), "node", "--config", file]));

    public static CrowdProxy StartHaproxy(int port, string proxies) => new(LastProcessor, port, (_, file) => (
        "global\nmaxconn 8000\ndefaults\nmode http\ntimeout connect 5s\ntimeout client 60s\ntimeout server 60s\n" + proxies,
        ["haproxy", "-db", "-f", file]));

    /// <param name="processors">Null for the <see cref="LastProcessor"/>.</param>
    public static CrowdProxy StartNginx(int port, string http, string? processors = null) =>
        StartNginxWith(port, "", $"http {{ access_log off; keepalive_requests 100000; {http} }}", processors);

    public static CrowdProxy StartNginxWith(int port, string modules, string blocks, string? processors = null) =>
        new(processors ?? LastProcessor, port, (folder, file) => (
            modules + "daemon off; master_process off; pid nginx.pid; error_log /dev/null; events { worker_connections 16000; }\n" + blocks,
            ["nginx", "-p", folder, "-e", "stderr", "-c", file]));

    public static CrowdProxy StartDovecot(int port, string config) => new(LastProcessor, port, (folder, file) => (
        $"base_dir = {folder}/run\nstate_dir = {folder}/state\nlog_path = /dev/null\nlisten = *\nssl = no\n{config}",
        ["dovecot", "-F", "-c", file]));

    /// <summary>Starts a server with a shell script, in an empty folder.</summary>
    public static CrowdProxy StartScript(string processors, int port, string script) =>
        new(processors, port, (folder, file) => ($"cd {folder}\n{script}", ["sh", file]));

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }

    private void AwaitPort()
    {
        for (var watch = Stopwatch.StartNew(); !_process.HasExited && watch.Elapsed < StartTimeout; Thread.Sleep(200))
        {
            using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                client.Connect(Endpoint);
                return;
            }
            catch (SocketException)
            {
                // It does not listen yet.
            }
        }

        Dispose();
        throw new BenchException($"the proxy does not listen on {Endpoint}: {string.Join('\n', _output.TakeLast(10))}");
    }
}
