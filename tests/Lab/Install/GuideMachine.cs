using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>A lab host on which the commands of the guides run as written, without a package or systemd. It ends with the lab.</summary>
internal sealed class GuideMachine
{
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(4);

    private readonly string _name;
    private readonly int _holder;

    public GuideMachine(string name)
    {
        _name = name;
        using var holder = Shell.Start(
            Transcript, "ip", "netns", "exec", LabNetwork.NamespaceOf(name), "unshare", "--mount", "--uts",
            "sh", DebianMachine.Script("guide-machine.sh"), name);
        _holder = holder.Id;
        Poll.Until(() => File.Exists(PathOf("/run/guide-ready")), WaitTimeout, $"{name} is ready");
    }

    public string Log => File.Exists(PathOf("/run/node.log")) ? Read("/run/node.log") : "";

    private string Transcript => Path.Combine(LabNetwork.StateFolder, $"{_name}.out");

    public string Read(string file) => File.ReadAllText(PathOf(file));

    public void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        File.WriteAllText(PathOf(file), text);
    }

    /// <summary>Sets the text that the editor appends to its file.</summary>
    public void Type(string text) => Write("/run/typed", $"{text}\n");

    /// <returns>Standard output and standard error.</returns>
    public string Run(string commands)
    {
        var (status, output) = Try(commands);
        Assert.True(status == 0, $"{_name}: {commands}\nexit status {status}: {output}\n{Log}");
        return output;
    }

    public (int Status, string Output) Try(string commands)
    {
        File.Delete(Transcript);
        using var shell = Shell.Start(
            Transcript, "nsenter", "--target", $"{_holder}", "--mount", "--net", "--uts", "--wd", "env", "--unset=VISUAL", "--unset=EDITOR",
            "no_proxy=10.0.0.50", $"PATH=/run/bin:{Programs.Folder}:{Environment.GetEnvironmentVariable("PATH")}", "bash", "-ec", commands);
        Assert.True(shell.WaitForExit(WaitTimeout), $"{_name}: {commands}\n{File.ReadAllText(Transcript)}\n{Log}");
        return (shell.ExitCode, File.ReadAllText(Transcript));
    }

    /// <summary>Repeats a command until its output has the text.</summary>
    public void WaitFor(string command, string text)
    {
        var output = "";
        Poll.Until(HasText, WaitTimeout / 2, () => $"{_name}: {command} prints {text}:\n{output}\n{Log}");

        bool HasText()
        {
            output = Try(command).Output;
            return output.Contains(text, StringComparison.Ordinal);
        }
    }

    /// <summary>Kills all processes on the machine. Its files stay.</summary>
    public void Crash() => Shell.Try("kill", ["-KILL", .. LabNetwork.ListProcesses(_name).Except([_holder]).Select(id => $"{id}")]);

    private string PathOf(string path) => $"/proc/{_holder}/root{path}";
}
