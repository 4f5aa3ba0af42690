using System.Reflection;
using System.Runtime.InteropServices;
using HaActors.Net.Common;

namespace HaActors.Host.Common;

/// <summary>The output of <c>haactors version</c>.</summary>
internal static class VersionInfo
{
    /// <summary>Version of the product.</summary>
    public static string Product { get; } = VersionOf(typeof(VersionInfo).Assembly);

    /// <summary>When this program was installed or built.</summary>
    public static DateTime Built => File.GetLastWriteTimeUtc(Environment.ProcessPath ?? "");

    public static IEnumerable<string> GetLines()
    {
        yield return $"haactors {Product}";
        yield return $"runtime: {RuntimeInformation.FrameworkDescription} {RuntimeInformation.RuntimeIdentifier}";
        yield return DescribePackage("engine", "Akka.NET", "Akka");
        yield return DescribePackage("configuration", "Hocon", "Hocon.Configuration");
        yield return DescribePackage("capture", "SharpPcap", "SharpPcap");
        yield return DescribePackage("management", "Petabridge.Cmd", "Petabridge.Cmd.Host");
    }

    private static string DescribePackage(string role, string name, string assemblyName)
    {
        var assembly = Assembly.Load(new AssemblyName(assemblyName));
        return StandIns.IsEmbedded(assemblyName)
            ? $"{role}: embedded (own implementation of the API of {name})"
            : $"{role}: {name} {VersionOf(assembly)}";
    }

    private static string VersionOf(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0]
        ?? assembly.GetName().Version?.ToString() ?? "?";
}
