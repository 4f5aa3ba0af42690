using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>
/// A lab host booted as a minimal Debian system with systemd, for installing packages and starting services. It writes only to memory
/// and stops with the lab.
/// </summary>
internal sealed class DebianMachine : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    // A drain can wait for a client's timeout, and apt and upgrades are as slow as the machine.
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(3);

    private readonly string _name;
    private readonly string _init;

    private DebianMachine(string name, string init)
    {
        _name = name;
        _init = init;
    }

    /// <summary>The path of root's home folder on the machine, as seen from outside.</summary>
    public string Home => PathOf("/root");

    /// <summary>The process ID of its systemd, as seen from outside.</summary>
    public string Init => _init;

    /// <param name="tree">See tree.sh.</param>
    /// <param name="host">The name of the lab host.</param>
    public static DebianMachine Boot(string tree, string host)
    {
        var name = LabNetwork.NamespaceOf(host);
        var folder = Path.Combine(LabNetwork.StateFolder, host);
        var log = Path.Combine(LabNetwork.StateFolder, $"{host}.boot.log");
        Directory.CreateDirectory(folder);
        using var outside = Shell.Start(log, "sh", Script("machine.sh"), tree, folder, name);
        var init = "";
        Poll.Until(
            () => (init = Children(outside.Id)).Length > 0 && IsUp(new DebianMachine(name, init)),
            WaitTimeout,
            $"{host} has booted; see {log}");
        return new DebianMachine(name, init);

        static bool IsUp(DebianMachine machine) => machine.Try("systemctl is-system-running | grep -E 'running|degraded'").Status == 0;
    }

    /// <summary>Returns the path of a script that is deployed with the tests.</summary>
    public static string Script(string name) => Path.Combine(AppContext.BaseDirectory, "Install", name);

    /// <summary>Runs shell commands as root in root's home folder on the machine.</summary>
    /// <returns>Standard output and standard error.</returns>
    public string Run(string commands)
    {
        var (status, output) = Try(commands);
        Assert.True(status == 0, $"{commands}\nexit status {status}: {output}");
        return output;
    }

    public (int Status, string Output) Try(string commands)
    {
        var (status, output, error) = Shell.TryWithin(CommandTimeout, "nsenter", Enter(commands));
        return (status, output + error);
    }

    /// <summary>Starts a long-running command. Its output goes to a file named after the machine in the lab's folder.</summary>
    public Process Start(string command) =>
        Shell.Start(Path.Combine(LabNetwork.StateFolder, $"{_name}.log"), "nsenter", Enter($"exec {command}"));

    /// <summary>Returns a path of the machine as seen from outside.</summary>
    public string PathOf(string path) => $"/proc/{_init}/root{path}";

    public void Write(string path, string text) => File.WriteAllText(PathOf(path), text);

    /// <summary>Puts a file into a folder of the machine.</summary>
    public void Copy(string file, string folder) => File.Copy(file, Path.Combine(PathOf(folder), Path.GetFileName(file)));

    /// <summary>
    /// Installs a fake <c>scp</c> that copies from a snapshot of another machine's configuration. Neither machine runs an SSH server.
    /// </summary>
    public void FakeScpFrom(string address, DebianMachine other)
    {
        var copy = PathOf($"/srv/{address}/etc");
        Directory.CreateDirectory(copy);
        Shell.Run("cp", "-aT", other.PathOf("/etc/haactors"), $"{copy}/haactors");
        var scp = PathOf("/usr/local/bin/scp");
        File.WriteAllText(scp, "#!/bin/bash\ncp $1 /srv/${2/:/} $3\n");
        File.SetUnixFileMode(scp, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    /// <summary>Kills all processes on the machine and removes its control groups.</summary>
    public void Dispose()
    {
        Shell.Try("kill", "-KILL", _init);
        string[] delete = ["/sys/fs/cgroup", "-depth", "-type", "d", "-regex", $@".*/{_name}\(/.*\)?", "-delete"];
        Poll.Until(() => Shell.Try("find", delete).Status == 0, $"{_name} has ended");
    }

    private string[] Enter(string commands) =>
    [
        "--target", _init, "--mount", "--net", "--pid", "--ipc", "--uts", "--cgroup", "--root", "--wd",
        "env", "-i", "-C", "/root", "HOME=/root", "LANG=C.UTF-8",
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive", "bash", "-ec", commands,
    ];

    private static string Children(int process) =>
        File.Exists($"/proc/{process}/task/{process}/children") ? File.ReadAllText($"/proc/{process}/task/{process}/children").Trim() : "";
}
