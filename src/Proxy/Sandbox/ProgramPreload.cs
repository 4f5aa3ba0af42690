using System.Reflection;
using System.Runtime.InteropServices;

namespace HaActors.Proxy.Sandbox;

/// <summary>
/// Loads the parts of the program that the proxy can need, because the worker's account may be unable to read them later, as in a
/// checkout in /root. The system's libraries stay readable, and load on first use.
/// </summary>
internal static class ProgramPreload
{
    // Only the node uses these. Each would cost the worker time and memory.
    private static readonly HashSet<string> Skipped =
    [
        "DnsClient", "SharpPcap", "System.Diagnostics.DiagnosticSource", "System.Net.NetworkInformation", "System.Net.Quic",
        "System.Net.Security",
    ];

    public static void Run()
    {
        LoadReferences(typeof(ProgramPreload).Assembly, [.. Skipped]);
        LoadLibrary("libSystem.IO.Compression.Native", "System.IO.Compression.Brotli");
        LoadLibrary("libSystem.Security.Cryptography.Native.OpenSsl", "System.Security.Cryptography");
        // Code in a composite image (src/Host/Precompiled.props) may refer to a type through any other assembly of the image.
        var program = Assembly.GetEntryAssembly()!;
        if (File.Exists(Path.ChangeExtension(program.Location, "r2r.dll")) && !IsReadableByAll(program.Location))
            LoadReferences(program, []);
    }

    private static void LoadReferences(Assembly assembly, HashSet<string> seen)
    {
        foreach (var reference in assembly.GetReferencedAssemblies())
        {
            var name = reference.Name!;
            if (seen.Add(name) && !name.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal) && TryLoad(reference) is { } loaded)
                LoadReferences(loaded, seen);
        }
    }

    private static Assembly? TryLoad(AssemblyName name)
    {
        try
        {
            return Assembly.Load(name);
        }
        catch (FileNotFoundException)
        {
            // Libraries also refer to assemblies that exist only on other platforms.
            return null;
        }
    }

    private static bool IsReadableByAll(string file)
    {
        for (var folder = Path.GetDirectoryName(file); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (!File.GetUnixFileMode(folder).HasFlag(UnixFileMode.OtherExecute))
                return false;
        }

        return File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead);
    }

    private static void LoadLibrary(string name, string importer) => NativeLibrary.Load(name, Assembly.Load(importer), null);
}
