using System.Diagnostics;

namespace HaActors.Lab.Tests.Platforms;

/// <summary>The scripts in this folder, and what tests/prepare.sh has downloaded for them.</summary>
internal static class Platform
{
    public static string Artifacts { get; } = Path.GetDirectoryName(Programs.Folder)!;

    public static string PathOf(string script) => Path.Combine(Path.GetDirectoryName(Artifacts)!, "tests", "Lab", "Platforms", script);

    /// <summary>Returns the folder of the oldest supported libnftables, or skips the calling test.</summary>
    public static string FindOldestNftables()
    {
        var folder = Path.Combine(Artifacts, "oldest-nftables");
        Assert.SkipUnless(Directory.Exists(folder), "needs libnftables 0.9.8: ./ha test full downloads it from a Debian mirror");
        return folder;
    }

    /// <summary>Runs a command that must succeed and that has its own time limits. Returns its output.</summary>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var output = string.Concat(await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()));
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program}: exit status {process.ExitCode}: {output}");
        return output;
    }
}
