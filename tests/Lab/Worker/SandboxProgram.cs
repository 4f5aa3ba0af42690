using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Processes;
using HaActors.Net.Native.Tls;
using HaActors.Proxy.Sandbox;

namespace HaActors.Lab.Tests.Worker;

/// <summary>
/// Runs this assembly as a node that starts it again as a worker in the real sandbox. Both try the same actions on the node's folder, and
/// print lines of the form NAME=VALUE.
/// </summary>
internal static class SandboxProgram
{
    public const string Name = "sandbox";

    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(20);

    /// <param name="arguments">"node", the folder and options; or "worker", the folder, the node's ID, a task and the launcher's.</param>
    public static void Run(string[] arguments)
    {
        if (arguments[0] == "node")
            RunNode(arguments[1], options: arguments[2..]);
        else
            RunWorker(arguments[1], int.Parse(arguments[2]), isLoading: bool.Parse(arguments[3]), arguments[4..]);
    }

    private static void RunNode(string folder, string[] options)
    {
        using var pbm = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        pbm.Bind(new UnixDomainSocketEndPoint($"{folder}/pbm.sock"));
        File.SetUnixFileMode($"{folder}/pbm.sock", (UnixFileMode)0b110_110_110);
        pbm.Listen();
        Console.WriteLine($"node may={string.Join(", ", ListPossibleActions(folder, Environment.ProcessId))}");

        var confinement = Confinement.Choose(needsTransparentSockets: options.Contains("transparent"));
        if (options.Contains("no-landlock"))
            confinement = confinement with { LandlockVersion = 0 };
        var program = Assembly.GetExecutingAssembly().Location;
        using var worker = WorkerLauncher.Start(
            [Environment.ProcessPath!, program, Name, "worker", folder, $"{Environment.ProcessId}", $"{options.Contains("load")}"],
            control: -1,
            confinement);
        using var output = new StreamReader(new NetworkStream(worker.Output));
        while (output.ReadLine() is { } line and not "done")
            Console.WriteLine(line);
        worker.SignalGroup(ChildProcess.SigKill);
        Console.WriteLine($"exit status={(worker.Completion.Wait(KillTimeout) ? worker.Completion.Result : "none")}");
    }

    private static void RunWorker(string folder, int node, bool isLoading, string[] arguments)
    {
        Console.WriteLine($"secret={Environment.GetEnvironmentVariable("API_TOKEN")}");
        Console.WriteLine($"sandbox={WorkerSandbox.Enter(arguments)}");
        var loop = NamedThread.Create("ha-loop-0", () =>
        {
            Console.WriteLine($"worker may={string.Join(", ", ListPossibleActions(folder, node))}");
            Console.WriteLine($"names={ReadLine("/proc/self/comm")} {ReadLine("/proc/thread-self/comm")}");
            var socket = Sockets.Open(SocketName.FamilyIPv4);
            Console.WriteLine($"transparent={Sockets.BindToClient(socket, new SocketName(IPEndPoint.Parse("192.0.2.1:0"))) == 0}");
            Console.WriteLine($"authorities={ReadLine(Marshal.PtrToStringUTF8(getenv("SSL_CERT_FILE"))!)}");
        });
        loop.Start();
        loop.Join();
        var threads = Directory.GetDirectories("/proc/self/task").SelectMany(task => KernelFile.Read($"{task}/status").Split('\n'));
        var fields = threads.Distinct().Select(line => line.Split(':', 2)).Where(pair => pair.Length == 2);
        foreach (var field in fields.GroupBy(pair => pair[0]))
            Console.WriteLine($"{field.Key}={string.Join('|', field.Select(pair => pair[1].Trim()))}");
        if (isLoading)
            UseLibraries();
        Console.WriteLine("done");
        Thread.Sleep(KillTimeout * 2);
    }

    private static string ReadLine(string file) => File.ReadLines(file).First();

    private static IEnumerable<string> ListPossibleActions(string folder, int node)
    {
        const int inet = 2, netlink = 16, datagram = 2, setOwner = 8;
        (string Name, Func<bool> Try)[] actions =
        [
            ("read the key", () => Succeeds(() => File.ReadAllText($"{folder}/cluster.key"))),
            ("write state", () => Succeeds(() => File.WriteAllText($"{folder}/state/{Environment.ProcessId}", ""))),
            ("change state", () => Succeeds(() => File.SetUnixFileMode($"{folder}/state/0", UnixFileMode.UserRead))),
            ("use pbm", () => Succeeds(() => ConnectTo($"{folder}/pbm.sock"))),
            ("start a program", () => Succeeds(() => ChildProcess.Start("/bin/true", [], []).Dispose())),
            ("call execve", () => execve($"{folder}/missing", 0, 0) < 0 && Marshal.GetLastPInvokeError() == Errno.NoEntry),
            ("read the environment", () => Succeeds(() => File.ReadAllText($"/proc/{node}/environ"))),
            ("read the memory", () => Succeeds(() => File.OpenHandle($"/proc/{node}/mem").Dispose())),
            ("signal the node", () => kill(node, 0) == 0 || fcntl(Sockets.Open(inet), setOwner, node) == 0),
            ("use other sockets", () => socket(inet, datagram, 0) >= 0 || socket(netlink, datagram, 0) >= 0),
            ("listen", () => listen(Sockets.Open(inet), 1) == 0),
        ];
        return actions.Where(action => action.Try()).Select(action => action.Name);
    }

    private static void ConnectTo(string path)
    {
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(new UnixDomainSocketEndPoint(path));
    }

    private static bool Succeeds(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or SocketException or LinuxException)
        {
            // A missing assembly would make any action fail.
            if (error is FileNotFoundException or FileLoadException)
                throw;
            return false;
        }
    }

    /// <summary>Throws if an assembly or native library that the proxy needs can no longer be loaded.</summary>
    private static void UseLibraries()
    {
        const BindingFlags all =
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;
        var inWorker = new Regex(@"^HaActors\.(Proxy|Net\.(Traffic|Passwords|Certificates|Native\.Tls))\b", RegexOptions.Compiled);
        Module[] modules = [typeof(WorkerSandbox).Module, typeof(Crypt).Module];
        var methods = modules.SelectMany(module => module.ResolveTypes(inWorker)).SelectMany(type => type.GetMethods(all));
        var compiled = methods.Where(method => !method.ContainsGenericParameters && method.GetMethodBody() is not null).ToList();
        compiled.ForEach(method => RuntimeHelpers.PrepareMethod(method.MethodHandle));

        using var key = ECDsa.Create();
        var request = new CertificateRequest("CN=example.test", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.Now, DateTimeOffset.Now.AddDays(1));
        var isWorking = BrotliEncoder.TryCompress(certificate.RawData, new byte[4096], out _)
            && DeflateEncoder.TryCompress(certificate.RawData, new byte[4096], out _)
            && ZstandardEncoder.TryCompress(certificate.RawData, new byte[4096], out _)
            && Crypt.Hash("secret"u8, "$6$salt$") is not null
            && OpenSsl.UseSystemCas(OpenSsl.NewContext(server: false)) is null;
        GC.Collect();
        Console.WriteLine($"libraries={isWorking && compiled.Count > 1000}");
    }

    private static IEnumerable<Type> ResolveTypes(this Module module, Regex space)
    {
        Type?[] types;
        try
        {
            types = module.GetTypes();
        }
        catch (ReflectionTypeLoadException error)
        {
            // The node's types have fields of assemblies that the worker does not load.
            types = error.Types;
        }

        return types.OfType<Type>().Where(type => space.IsMatch(type.Namespace ?? ""));
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int execve([MarshalAs(UnmanagedType.LPUTF8Str)] string path, nint arguments, nint environment);

    [DllImport("libc")]
    private static extern nint getenv([MarshalAs(UnmanagedType.LPUTF8Str)] string name);

    [DllImport("libc")]
    private static extern int kill(int id, int signal);

    [DllImport("libc")]
    private static extern int fcntl(int fd, int command, int value);

    [DllImport("libc")]
    private static extern int socket(int family, int type, int protocol);

    [DllImport("libc")]
    private static extern int listen(int fd, int backlog);
}
