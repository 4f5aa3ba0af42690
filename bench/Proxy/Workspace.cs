using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Proxy;

/// <summary>
/// The environment of a proxy benchmark: a temporary folder with the certificate and the compiled C programs, the same TLS parameters for
/// every program, and the hosts of a <see cref="BenchNetwork"/>.
/// </summary>
internal sealed class Workspace : IDisposable
{
    public static readonly (string File, string Package)[] Requirements =
    [
        ("haproxy", "haproxy"), ("nginx", "nginx-light"), ("wrk", "wrk"),
        ("h2load", "nghttp2-client"), ("openssl", "openssl"), ("taskset", "util-linux"), ("ip", "iproute2"), ("cc", "gcc"),
        ("/usr/include/stdio.h", "libc6-dev"), ("/usr/include/openssl/ssl.h", "libssl-dev"), ("perf", "linux-perf"),
    ];

    private readonly TlsDefaults _tls;

    private Workspace(string programs, string? earlierCommit)
    {
        foreach (var (file, package) in Requirements)
            Tools.EnsureInstalled(file, package);
        NginxStreamDirective = NginxModules.Prepare("stream");
        Cluster = LabCluster.Numbered(programs, 2);
        if (earlierCommit is not null)
        {
            var earlier = Path.Combine(programs, "..", "earlier", earlierCommit, "bin");
            var nodes = LabCluster.NodeNames(4).Skip(2).Select(name => new LabNode(name, LabCluster.AddressOf(name), earlier));
            EarlierCluster = new LabCluster(nodes) { Name = Contender.EarlierName };
        }

        // A node's worker may run as another user.
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherExecute);
        Files = Directory.CreateDirectory(Path.Combine(Folder, "files")).FullName;
        foreach (var (name, size) in new[] { ("1k", 1000), ("10k", 10_000), ("100k", 100_000), ("1m", 1_000_000) })
            File.WriteAllBytes(Path.Combine(Files, name), new byte[size]);
        BotList = WriteFile("bots", EverydayContent.List);
        Tokens = new BenchTokens(Folder);
        Node = Path.Combine(programs, "haactors");
        _tls = new TlsDefaults();
        using var authority = new TestCa();
        var issued = authority.Issue("bench.test");
        string[] parts = [issued.Certificate, authority.CaFile, issued.Key];
        Certificate = WriteFile("bench.pem", string.Join('\n', parts.Select(File.ReadAllText)));
        Relay = Tools.Compile(Folder, "relay");
        Client = Tools.Compile(Folder, "client", "-lssl", "-lcrypto", "-lm");
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("haactors-bench-").FullName;

    /// <summary>The folder with the response bodies.</summary>
    public string Files { get; }

    public string BotList { get; }

    public BenchTokens Tokens { get; }

    public string NginxStreamDirective { get; }

    public LabCluster Cluster { get; }

    /// <summary>Two more nodes, which run an earlier version; null if none takes part.</summary>
    public LabCluster? EarlierCluster { get; }

    /// <summary>One file with an ECDSA P-256 certificate, its issuer and its key.</summary>
    public string Certificate { get; }

    public string Node { get; }

    public string Relay { get; }

    public string Client { get; }

    /// <summary>The versions of the contenders and of their common TLS library.</summary>
    public string Versions => string.Join(
        ", ",
        ReadFirstOutputWords(2, Node, "--version"),
        ReadFirstOutputWords(3, "haproxy", "-v"),
        ReadFirstOutputWords(3, "sh", "-c", "nginx -v 2>&1"),
        ReadFirstOutputWords(2, "openssl", "version"));

    /// <summary>Starts the servers, and runs a benchmark on the clients' host. Programs that it starts run there too.</summary>
    /// <param name="programs">The folder of the built <c>haactors</c>.</param>
    public static void Run(string programs, Action<Workspace> measure, string? earlierCommit = null)
    {
        using var workspace = new Workspace(programs, earlierCommit);
        using var network = new BenchNetwork(workspace.Cluster, workspace.EarlierCluster);
        using var origin = new Origin(workspace);
        using var php = new PhpOrigin(workspace);
        NamespaceThread.Start(BenchNetwork.Client, () => measure(workspace)).Join();
    }

    /// <summary>Writes a file into the folder and returns its path.</summary>
    public string WriteFile(string name, string text)
    {
        var file = Path.Combine(Folder, name);
        File.WriteAllText(file, text);
        return file;
    }

    public void Dispose()
    {
        Cluster.Dispose();
        EarlierCluster?.Dispose();
        Tokens.Dispose();
        _tls.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static string ReadFirstOutputWords(int count, string program, params string[] arguments) =>
        string.Join(
            ' ', Tools.RunAndReadOutput(program, arguments).Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Take(count));
}
