using System.Reflection;
using System.Runtime.InteropServices;
using HaActors.Net.Common;

namespace HaActors.Host.Common;

/// <summary>The output of <c>haactors version</c>.</summary>
internal static class VersionInfo
{
    private const int CommitLength = 12;

    /// <summary>Version of the product.</summary>
    public static string Product { get; } = VersionOf(typeof(VersionInfo).Assembly);

    /// <summary>The abbreviated commit, or "unknown" for a build outside a Git checkout.</summary>
    public static string Commit { get; } = VersionParts(typeof(VersionInfo).Assembly) is [_, var commit]
        ? commit[..Math.Min(commit.Length, CommitLength)]
        : "unknown";

    /// <summary>When this program was installed or built.</summary>
    public static DateTime Built => File.GetLastWriteTimeUtc(Environment.ProcessPath ?? "");

    public static IEnumerable<string> GetLines()
    {
        yield return $"haactors {Product}";
        yield return $"commit: {Commit}";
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

    private static string VersionOf(Assembly assembly) => VersionParts(assembly)[0];

    private static string[] VersionParts(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')
        ?? [assembly.GetName().Version?.ToString() ?? "?"];
}
