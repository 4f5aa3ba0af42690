using System.Runtime.InteropServices;

namespace HaActors.Bench;

/// <summary>
/// Gives every program that starts meanwhile the same TLS parameters, and this process too if it has not used OpenSSL yet. A machine's
/// openssl.cnf may prefer P-384, whose handshake would hide all other differences, and whose keys take 4 kB more in each connection.
/// </summary>
internal sealed partial class TlsDefaults : IDisposable
{
    private const string Variable = "OPENSSL_CONF";

    private const string Config = """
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

    private readonly string? _previous = Environment.GetEnvironmentVariable(Variable);
    private readonly string _file = Path.GetTempFileName();

    public TlsDefaults()
    {
        File.WriteAllText(_file, Config);
        // A node's worker may run as another user.
        File.SetUnixFileMode(_file, File.GetUnixFileMode(_file) | UnixFileMode.OtherRead);
        SetVariable(_file);
    }

    public void Dispose()
    {
        SetVariable(_previous);
        File.Delete(_file);
    }

    // The runtime keeps a copy of the environment for child processes, which libraries do not see.
    private static void SetVariable(string? value)
    {
        Environment.SetEnvironmentVariable(Variable, value);
        _ = value is null ? unsetenv(Variable) : setenv(Variable, value, overwrite: 1);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int unsetenv(string name);
}
