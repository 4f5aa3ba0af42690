using System.Reflection;
using System.Runtime.InteropServices;

namespace HaActors.Host.Common;

/// <summary>The output of <c>haactors version</c>.</summary>
internal static class VersionLines
{
    /// <summary>
    /// The company name that identifies assemblies built from this repository, including our replacements for third-party packages.
    /// </summary>
    private static readonly string OwnCompany = typeof(VersionLines).Assembly.GetCustomAttribute<AssemblyCompanyAttribute>()!.Company;

    /// <summary>Version of the product.</summary>
    public static string Product { get; } = Version(typeof(VersionLines).Assembly);

    /// <summary>When this program was installed or built.</summary>
    public static DateTime Built => File.GetLastWriteTimeUtc(Environment.ProcessPath ?? "");

    public static IEnumerable<string> All()
    {
        yield return $"haactors {Product}";
        yield return $"runtime: {RuntimeInformation.FrameworkDescription} {RuntimeInformation.RuntimeIdentifier}";
        yield return Package("engine", "Akka.NET", "Akka");
        yield return Package("configuration", "Hocon", "Hocon.Configuration");
        yield return Package("capture", "SharpPcap", "SharpPcap");
        yield return Package("management", "Petabridge.Cmd", "Petabridge.Cmd.Host");
    }

    /// <summary>Whether an assembly is our stand-in for the package of that name.</summary>
    public static bool IsOwn(string assemblyName) =>
        Assembly.Load(new AssemblyName(assemblyName)).GetCustomAttribute<AssemblyCompanyAttribute>()?.Company == OwnCompany;

    private static string Package(string role, string name, string assemblyName)
    {
        var assembly = Assembly.Load(new AssemblyName(assemblyName));
        return IsOwn(assemblyName) ? $"{role}: embedded (own implementation of the API of {name})" : $"{role}: {name} {Version(assembly)}";
    }

    private static string Version(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0]
        ?? assembly.GetName().Version?.ToString() ?? "?";
}
