using System.Reflection;
using System.Runtime.InteropServices;

namespace HaActors.Net.Sandbox;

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
    }

    private static void LoadReferences(Assembly assembly, HashSet<string> seen)
    {
        foreach (var reference in assembly.GetReferencedAssemblies())
        {
            if (seen.Add(reference.Name!))
                LoadReferences(Assembly.Load(reference), seen);
        }
    }

    private static void LoadLibrary(string name, string importer) => NativeLibrary.Load(name, Assembly.Load(importer), null);
}
