using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using HaActors.Lab.Network;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Health;

/// <summary>
/// A server from a Debian package, running on loopback with its own folder and ports. It is removed when the test ends.
/// </summary>
internal sealed class RealService : IDisposable
{
    private const int SigStop = 19;     // asm-generic/signal.h
    private const int SigContinue = 18;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>All services share one certificate, because generating an RSA key takes longer than most of them need to start.</summary>
    private static readonly Lazy<(string Certificate, string Key)> Pem = new(CreateCertificate);

    private Process? _process;
    private Action _start = () => throw new InvalidOperationException("never started");

    private RealService(string name)
    {
        Folder = Directory.CreateTempSubdirectory($"ha-{name}-").FullName;
        // The server's unprivileged users need access.
        Shell.Run("chmod", "755", Folder);
        File.WriteAllText(CertificateFile, Pem.Value.Certificate);
        File.WriteAllText(KeyFile, Pem.Value.Key);
    }

    public string Folder { get; }

    public string CertificateFile => Path.Combine(Folder, "cert.pem");

    public string KeyFile => Path.Combine(Folder, "key.pem");

    /// <summary>TLS settings that trust only the server's certificate.</summary>
    public TlsSettings Tls => new(null, true, CertificateFile, TimeSpan.Zero);

    private string Log => Path.Combine(Folder, "log");

    /// <summary>Creates the service, or skips the test with a reason if the program is missing or the user is not root.</summary>
    public static RealService Prepare(string program, string package)
    {
        Assert.SkipUnless(File.Exists(program), $"needs {program}: Debian package {package}");
        Assert.SkipUnless(Environment.UserName == "root", "needs root: the server changes its user");
        return new RealService(package);
    }

    /// <summary>Returns a free loopback port for a program that has not started yet.</summary>
    public static int FreePort() => TestPorts.Next();

    public string Write(string file, string text)
    {
        var path = Path.Combine(Folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Starts the program, which stays in the foreground, and waits for its ports.</summary>
    public void Start(int[] ports, string program, params string[] arguments)
    {
        _start = () => Run(ports, program, arguments);
        _start();
    }

    private void Run(int[] ports, string program, string[] arguments)
    {
        _process?.Dispose();
        _process = Shell.Start(Log, program, arguments);
        Poll.TryUntil(() => _process.HasExited || ports.All(IsListening), WaitTimeout);
        if (!ports.All(IsListening))
            throw new InvalidOperationException($"{program} does not listen: {(File.Exists(Log) ? File.ReadAllText(Log) : "")}");
    }

    /// <summary>Sends SIGSTOP to all processes of the server. The kernel continues to accept connections for it.</summary>
    public void Hang() => SignalAll(SigStop);

    public void Continue() => SignalAll(SigContinue);

    public void Kill()
    {
        var all = SignalAll(LabNative.SigKill);
        Assert.True(_process!.WaitForExit(WaitTimeout));
        // A child that is still dying keeps the port open.
        Poll.Until(() => !all.Any(IsRunning), WaitTimeout);
    }

    public static Task<ProbeResult> ProbeAsync(
        int port, ProbeSettings settings, int timeoutMilliseconds = 20_000, ProxyHeader header = ProxyHeader.None)
    {
        var timeout = TimeSpan.FromMilliseconds(timeoutMilliseconds);
        var check = new CheckSettings(settings, timeout, timeout, timeout, timeout, 2, 3) { SendProxy = header };
        return new ProbeFactory().Create("app", check, new ServerSettings("s1", "127.0.0.1", port, 100, false)).RunAsync(default);
    }

    /// <summary>Asserts the code of one probe.</summary>
    public static async Task ExpectAsync(
        ProbeCode code, int port, ProbeSettings settings, int timeoutMilliseconds = 20_000, ProxyHeader header = ProxyHeader.None)
    {
        var result = await ProbeAsync(port, settings, timeoutMilliseconds, header);
        Assert.True(code == result.Code, $"{settings}: {result.Code} instead of {code}: {result.Detail}");
    }

    /// <summary>Waits until a probe succeeds. The port may be open before the service is ready.</summary>
    public static Task WaitUntilUpAsync(int port, ProbeSettings settings) =>
        Poll.UntilAsync(async () => (await ProbeAsync(port, settings)).Code == ProbeCode.L7OK);

    /// <inheritdoc cref="ServiceFaultScenario.Run"/>
    public Task AssertStateTransitionsAsync(int port, ProbeSettings settings, ProbeCode up, ProbeCode hung) =>
        AssertStateTransitionsAsync((port, settings, up, hung));

    /// <inheritdoc cref="ServiceFaultScenario.Run"/>
    public Task AssertStateTransitionsAsync(params (int Port, ProbeSettings Settings, ProbeCode Up, ProbeCode Hung)[] checks)
    {
        new ServiceFaultScenario(this, checks).Run();
        return Task.CompletedTask;
    }

    /// <summary>Starts the server again after <see cref="Kill"/>.</summary>
    public void Restart() => _start();

    public void Dispose()
    {
        if (_process is { HasExited: false })
            Kill();
        _process?.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static bool IsListening(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Connect(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Signals the server and its descendants. Stops them first, because one may fork while the processes are listed.</summary>
    private HashSet<int> SignalAll(int signal)
    {
        HashSet<int> all = [];
        while (ListProcesses().Where(all.Add).ToList() is { Count: > 0 } found)
            found.ForEach(id => LabNative.Signal(id, SigStop));
        foreach (var id in all)
            LabNative.Signal(id, signal);
        return all;
    }

    private List<int> ListProcesses()
    {
        var parents = Directory.EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id) ? id : 0)
            .Where(id => id > 0)
            .ToLookup(ParentOf);
        var all = new List<int>();
        var waiting = new Queue<int>([_process!.Id]);
        while (waiting.TryDequeue(out var id))
        {
            all.Add(id);
            foreach (var child in parents[id])
                waiting.Enqueue(child);
        }

        return all;
    }

    private static int ParentOf(int id) => int.Parse(Stat(id)[1], CultureInfo.InvariantCulture);

    private static bool IsRunning(int id) => Stat(id)[0] is not ("Z" or "X");

    /// <summary>Returns the fields of /proc/PID/stat after the name in parentheses, starting with state and parent. See proc(5).</summary>
    private static string[] Stat(int id)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{id}/stat");
            return stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (IOException)
        {
            return ["X", "0"];
        }
    }

    private static (string Certificate, string Key) CreateCertificate()
    {
        using var key = RSA.Create(2048);
        using var certificate = TestCa.SelfSigned("lab.test", TimeSpan.FromDays(30), key);
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }
}
