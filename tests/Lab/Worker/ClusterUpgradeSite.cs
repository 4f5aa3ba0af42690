using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Site;

namespace HaActors.Lab.Tests.Worker;

/// <summary>
/// Three nodes that run a copy of the program. Each was started through its own symbolic link, which now leads to the original, as after
/// the installation of a package.
/// </summary>
internal sealed class ClusterUpgradeSite(ITestOutputHelper log) : IDisposable
{
    private readonly SiteUnderTest _site = new(nodes: 3, addresses: 3);
    private readonly string _folder = Path.GetFullPath(Path.Combine(Programs.Folder, "..", $"installed-{LabNetwork.Name}"));
    private string _program = Shell.Run("realpath", Programs.Find("haactors")).Trim();

    public LabSite Lab => _site.Lab;

    /// <summary>The names of the nodes that run the new program.</summary>
    public string Upgraded => string.Join(
        ' ', Lab.Nodes.Where(node => new FileInfo($"/proc/{node.ProcessId}/exe").LinkTarget == _program).Select(node => node.Name));

    /// <param name="earlier">The folder with the programs of a release that the nodes start with, instead of the copy.</param>
    public void Start(string settings = "", string? earlier = null)
    {
        Directory.CreateDirectory(_folder);
        Shell.Run("cp", "--archive", "--link", Path.GetDirectoryName(_program)!, $"{_folder}/old");
        foreach (var node in Lab.Nodes)
        {
            node.Programs = Directory.CreateDirectory($"{_folder}/{node.Name}").FullName;
            Link(node.Name, Path.Combine(earlier ?? $"{_folder}/old", "haactors"));
            File.CreateSymbolicLink($"{node.Programs}/pbm", Programs.Find("pbm"));
        }

        LabSite.AppendSharedConfig($"{ClusterUpgradeTraffic.Settings}\n{settings}");
        _site.StartAndPickPair();
        foreach (var node in Lab.Nodes)
            Install(node.Name);
    }

    public void Install(string node) => Link(node, _program);

    /// <summary>Installs the release in this folder on all nodes. It is the new program from then on.</summary>
    public void InstallRelease(string programs)
    {
        _program = Shell.Run("realpath", Path.Combine(programs, "haactors")).Trim();
        foreach (var node in Lab.Nodes)
            Install(node.Name);
    }

    /// <summary>Installs a shell script, in which <c>$real</c> is haactors.</summary>
    public void InstallScript(string node, string script)
    {
        var path = $"{_folder}/{node}/script";
        File.WriteAllText($"{path}.txt", $"#!/bin/bash\nreal={_program}\n{script}\n");
        Shell.Run("install", $"{path}.txt", path);
        Link(node, path);
    }

    /// <summary>Runs <c>haactors upgrade --all</c> on h1.</summary>
    /// <param name="interruptAt">The line after which the command is killed.</param>
    public async Task<(int Status, string Output)> UpgradeAllAsync(string? interruptAt = null)
    {
        string[] arguments =
            ["netns", "exec", LabNetwork.NamespaceOf("h1"), _program, "upgrade", "--all", "--socket", UpgradeSite.PathOf("h1.pbm")];
        using var command =
            Process.Start(new ProcessStartInfo("ip", arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var output = "";
        while (await command.StandardOutput.ReadLineAsync() is { } line)
        {
            output += $"{line}\n";
            if (line == interruptAt)
                command.Kill();
        }

        await command.WaitForExitAsync();
        return (command.ExitCode, output + await command.StandardError.ReadToEndAsync());
    }

    public void Await(string description, Func<bool> condition) => _site.Await(description, condition);

    public void AssertStopLeavesNothing()
    {
        Parallel.ForEach(Lab.Nodes, node => Assert.Equal(0, node.Stop()));
        _site.AwaitKernelStateRestored();
    }

    public void Dispose()
    {
        var lines = Lab.Nodes.Where(node => File.Exists(node.Log))
            .SelectMany(node => File.ReadLines(node.Log), (node, line) => $"{line} ({node.Name})");
        log.WriteLine(string.Join('\n', lines.Where(line => !line.Contains("ha/traffic")).Order(StringComparer.Ordinal)));
        _site.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private void Link(string node, string target) => Shell.Run("ln", "-sfn", target, $"{_folder}/{node}/haactors");
}
