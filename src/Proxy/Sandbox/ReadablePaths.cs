using System.Runtime.InteropServices;

namespace HaActors.Proxy.Sandbox;

/// <summary>
/// The files and folders that Landlock lets the worker read. It lists no folder that may also hold an operator's secrets, such as
/// /etc/ssl, /usr/local or the program's own.
/// </summary>
internal static class ReadablePaths
{
    private static readonly string[] OfSystem =
    [
        "/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/usr/local/lib64", "/etc/ld.so.cache", "/etc/ld.so.preload",
        "/etc/dotnet", "/etc/localtime", "/usr/share/zoneinfo", "/dev/urandom",
        "/proc", "/sys/fs/cgroup", "/sys/devices/system/cpu", "/sys/devices/system/node", "/sys/kernel/mm",
        // OpenSSL's settings and the system's CAs, as the common distributions arrange them.
        "/etc/ssl/cert.pem", "/etc/ssl/openssl.cnf.d", "/etc/pki/tls/openssl.d", "/etc/crypto-policies", "/usr/share/crypto-policies",
        "/etc/ca-certificates", "/etc/pki/ca-trust", "/usr/share/ca-certificates", "/usr/local/share/ca-certificates",
        "/var/lib/ca-certificates",
    ];

    private static readonly string[] OpenSslFolders = ["/etc/ssl", "/etc/pki/tls"];

    private static readonly string[] PathVariables =
        ["SSL_CERT_FILE", "OPENSSL_CONF", "OPENSSL_CONF_INCLUDE", "OPENSSL_MODULES", "OPENSSL_ENGINES", "LD_LIBRARY_PATH", "TZDIR", "TZ"];

    private static readonly string[] ProgramSuffixes = [".dll", ".so", ".pdb", ".deps.json", ".runtimeconfig.json"];

    /// <param name="command">The program and its arguments.</param>
    public static IEnumerable<string> List(IEnumerable<string> command) =>
        [.. OfSystem, .. PathVariables.SelectMany(ReadVariable), .. ListOpenSslFiles(), .. ListRuntime(), .. ListProgram(command)];

    private static IEnumerable<string> ListOpenSslFiles()
    {
        var settings = OpenSslFolders.SelectMany(ListFiles).Where(file => file.EndsWith(".cnf", StringComparison.Ordinal));
        string[] folders = [.. OpenSslFolders.Select(folder => $"{folder}/certs"), .. ReadVariable("SSL_CERT_DIR")];
        // OpenSSL finds a CA by a link named HASH.0, which may lead out of the folder.
        var links = folders.SelectMany(ListFiles).Where(file => char.IsAsciiDigit(file[^1]));
        return [.. settings, .. folders, .. links];
    }

    /// <summary>Unless it is part of the program, the runtime is in ROOT/shared/Microsoft.NETCore.App/VERSION.</summary>
    private static string[] ListRuntime()
    {
        var shared = new DirectoryInfo(RuntimeEnvironment.GetRuntimeDirectory()).Parent?.Parent;
        return shared is { Name: "shared", Parent: { } root } ? [shared.FullName, Path.Join(root.FullName, "host")] : [];
    }

    private static IEnumerable<string> ListProgram(IEnumerable<string> command)
    {
        var programs = command.Where(File.Exists).Select(file => File.ResolveLinkTarget(file, true)?.FullName ?? file).ToList();
        // The executable of a .NET tool is not in the folder of its assemblies.
        var folders = programs.Append(AppContext.BaseDirectory).Select(Path.GetDirectoryName).OfType<string>().Distinct().ToList();
        var files = folders.SelectMany(ListFiles).Where(file => ProgramSuffixes.Any(end => file.EndsWith(end, StringComparison.Ordinal)));
        return [.. programs, .. files, .. folders.Select(folder => Path.Join(folder, "runtimes"))];
    }

    private static IEnumerable<string> ReadVariable(string name) =>
        (Environment.GetEnvironmentVariable(name) ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);

    private static string[] ListFiles(string folder)
    {
        try
        {
            return Directory.Exists(folder) ? Directory.GetFiles(folder) : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
