using HaActors.Bench.Health;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Proxy;

/// <summary>
/// The environment of a proxy benchmark: a temporary folder with the certificate and the compiled C programs, the same TLS parameters for
/// every program, and a network namespace. The calling thread and the programs that it starts stay in that namespace.
/// </summary>
internal sealed class Workspace : IDisposable
{
    public const string NginxStreamModule = "/usr/lib/nginx/modules/ngx_stream_module.so";

    // A machine's openssl.cnf may prefer P-384, whose cost would hide all other differences between handshakes.
    private const string OpenSslConfig = """
        openssl_conf = init
        [init]
        ssl_conf = ssl
        [ssl]
        system_default = defaults
        [defaults]
        MinProtocol = TLSv1.3
        Groups = X25519
        Ciphersuites = TLS_AES_128_GCM_SHA256

        """;

    private static readonly (string File, string Package)[] Requirements =
    [
        ("haproxy", "haproxy"), ("nginx", "nginx-light"), (NginxStreamModule, "libnginx-mod-stream"), ("wrk", "wrk"),
        ("h2load", "nghttp2-client"), ("openssl", "openssl"), ("taskset", "util-linux"), ("ip", "iproute2"), ("cc", "gcc"),
        ("/usr/include/stdio.h", "libc6-dev"), ("/usr/include/openssl/ssl.h", "libssl-dev"),
    ];

    private readonly LoopbackNamespace _network;

    /// <param name="programs">The folder of the built <c>haactors</c>.</param>
    public Workspace(string programs)
    {
        foreach (var (file, package) in Requirements)
            Tools.EnsureInstalled(file, package);
        _network = new LoopbackNamespace($"habench-proxy-{Environment.ProcessId}");
        Node = Path.Combine(programs, "haactors");
        Environment.SetEnvironmentVariable("OPENSSL_CONF", WriteFile("openssl.cnf", OpenSslConfig));
        using var authority = new TestCa();
        var issued = authority.Issue("bench.test");
        string[] parts = [issued.Certificate, authority.CaFile, issued.Key];
        Certificate = WriteFile("bench.pem", string.Join('\n', parts.Select(File.ReadAllText)));
        Relay = Compile("relay");
        Client = Compile("client", "-lssl", "-lcrypto", "-lm");
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("haactors-bench-").FullName;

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

    /// <summary>Writes a file into the folder and returns its path.</summary>
    public string WriteFile(string name, string text)
    {
        var file = Path.Combine(Folder, name);
        File.WriteAllText(file, text);
        return file;
    }

    public void Dispose()
    {
        _network.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static string ReadFirstOutputWords(int count, string program, params string[] arguments) =>
        string.Join(
            ' ', Tools.RunAndReadOutput(program, arguments).Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Take(count));

    private string Compile(string name, params string[] libraries)
    {
        var program = Path.Combine(Folder, name);
        Tools.RunAndReadOutput(
            "cc", ["-O2", "-o", program, Path.Combine(AppContext.BaseDirectory, "Proxy", "Programs", $"{name}.c"), .. libraries]);
        return program;
    }
}
