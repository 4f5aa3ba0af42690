using System.Diagnostics;
using System.Runtime.InteropServices;

namespace HaActors.Lab.Tests.Install;

/// <summary>Makes the packages of this checkout, as <c>./ha package</c> does, and a Debian tree to install them in.</summary>
internal static class PackageBuild
{
    /// <summary>
    /// Only ends a command that hangs. At the lowest priority, a build gets almost no CPU time until the tests beside it have ended, so the
    /// timeout must cover a whole phase of <see cref="LabSchedule"/> on a slow machine.
    /// </summary>
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(30);

    /// <summary>The exit status of tree.sh if no Debian mirror is reachable.</summary>
    private const int NoMirror = 75;

    private static string DebianArchitecture { get; } = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";

    private static string Artifacts { get; } = Path.GetDirectoryName(Programs.Folder)!;

    private static string Root { get; } = Path.GetDirectoryName(Artifacts)!;

    public static string Page { get; } = Path.Combine(Root, "docs", "install.md");

    /// <summary>
    /// A minimal Debian 12 tree in which the package's dependencies are available but not installed. It is cached for later runs.
    /// </summary>
    public static string Tree { get; } = Path.Combine(Artifacts, "debian-12");

    /// <returns>The files that were made: the Debian package and the tar.gz.</returns>
    public static (string Deb, string Tarball) Make()
    {
        Run(Path.Combine(Root, "ha"), "package");
        return (Only("deb"), Only("tar.gz"));

        // The folder may also contain packages for another architecture.
        static string Only(string ending) =>
            Assert.Single(Directory.GetFiles(Path.Combine(Artifacts, "package"), $"*{DebianArchitecture}.{ending}"));
    }

    /// <returns>The packages for <c>dotnet tool install</c>.</returns>
    public static string[] MakeTools()
    {
        Run(Path.Combine(Root, "ha"), "package", "tool");
        return Directory.GetFiles(Path.Combine(Artifacts, "package"), "*.nupkg");
    }

    /// <summary>Builds the Debian tree, or skips the calling test if no mirror is reachable.</summary>
    public static void MakeTree(string package)
    {
        var (status, output) = Try("sh", DebianMachine.Script("tree.sh"), Tree, package);
        Skip.If(status == NoMirror, output.Trim());
        Assert.True(status == 0, output);
    }

    /// <summary>Runs a command that may take minutes, at the lowest CPU priority.</summary>
    public static void Run(params string[] command)
    {
        var (status, output) = Try(command);
        Assert.True(status == 0, $"{string.Join(' ', command)}: exit status {status}: {output}");
    }

    private static (int Status, string Output) Try(params string[] command)
    {
        var start = new ProcessStartInfo("nice", ["-n", "19", .. command])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Remove the variables inherited from the build that runs the tests.
        foreach (var name in start.Environment.Keys.Where(IsBuildVariable).ToList())
            start.Environment.Remove(name);
        // Use fast compression; the contents are the same.
        start.Environment["DPKG_DEB_COMPRESSOR_TYPE"] = "gzip";
        start.Environment["DPKG_DEB_COMPRESSOR_LEVEL"] = "1";
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        if (!process.WaitForExit(BuildTimeout))
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"{string.Join(' ', command)}: did not end within {BuildTimeout.TotalMinutes} min: {output.Result}{error.Result}");
        }

        return (process.ExitCode, output.Result + error.Result);
    }

    private static bool IsBuildVariable(string name) =>
        name.StartsWith("MSBuild", StringComparison.OrdinalIgnoreCase) || name.StartsWith("VSTEST", StringComparison.Ordinal);
}
