using System.Diagnostics;
using System.Runtime.InteropServices;

namespace HaActors.Lab.Tests.Install;

/// <summary>The packages of this checkout and a Debian tree to install them in. <c>./ha test release</c> makes them.</summary>
internal static class PackageBuild
{
    /// <summary>Only ends a command that hangs.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(10);

    private static string DebianArchitecture { get; } = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";

    private static string Artifacts { get; } = Path.GetDirectoryName(Programs.Folder)!;

    public static string Root { get; } = Path.GetDirectoryName(Artifacts)!;

    public static string Docs { get; } = Path.Combine(Root, "docs");

    /// <summary>
    /// A minimal Debian 12 tree in which the package's dependencies are available but not installed. It is cached for later runs.
    /// </summary>
    public static string Tree { get; } = Path.Combine(Artifacts, "debian-12");

    /// <summary>Returns such a tree of Debian 12 or 13, or skips the calling test.</summary>
    public static string FindTree(int version)
    {
        var tree = Path.Combine(Artifacts, $"debian-{version}");
        Assert.SkipUnless(Directory.Exists(tree), "needs a Debian tree: ./ha test release makes it if a mirror is reachable");
        return tree;
    }

    /// <summary>Returns the Debian package and the tar.gz, or skips the calling test.</summary>
    public static (string Deb, string Tarball) FindPackages() =>
        (Assert.Single(Find($"*{DebianArchitecture}.deb")), Assert.Single(Find($"*{DebianArchitecture}.tar.gz")));

    /// <summary>Returns the RPM, or skips the calling test.</summary>
    public static string FindRpm() => Assert.Single(Find(DebianArchitecture == "arm64" ? "*.aarch64.rpm" : "*.x86_64.rpm"));

    /// <summary>Returns the packages for <c>dotnet tool install</c>, or skips the calling test.</summary>
    public static string[] FindTools() => Find("*.nupkg");

    /// <summary>Runs a command that may take minutes.</summary>
    public static void Run(params string[] command)
    {
        var (status, output) = Try(command);
        Assert.True(status == 0, $"{string.Join(' ', command)}: exit status {status}: {output}");
    }

    private static string[] Find(string pattern)
    {
        var folder = Path.Combine(Artifacts, "package");
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, pattern) : [];
        Assert.SkipWhen(files.Length == 0, $"needs {folder}/{pattern}: ./ha test release builds it");
        return files;
    }

    private static (int Status, string Output) Try(params string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Remove the variables inherited from the build that runs the tests.
        foreach (var name in start.Environment.Keys.Where(IsBuildVariable).ToList())
            start.Environment.Remove(name);
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        if (!process.WaitForExit(CommandTimeout))
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"{string.Join(' ', command)}: did not end in {CommandTimeout.TotalMinutes} min: {output.Result}{error.Result}");
        }

        return (process.ExitCode, output.Result + error.Result);
    }

    private static bool IsBuildVariable(string name) =>
        name.StartsWith("MSBuild", StringComparison.OrdinalIgnoreCase) || name.StartsWith("VSTEST", StringComparison.Ordinal);
}
