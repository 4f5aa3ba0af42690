using HaActors.Net.Upgrade;

namespace HaActors.Host.Cli;

/// <summary>
/// <c>haactors node</c> without arguments. Units and scripts start a node with it, but an operator who types it expects the table of nodes.
/// </summary>
internal static class BareNodeCommand
{
    public static bool StartsNode()
    {
        if (Console.IsInputRedirected || Console.IsOutputRedirected)
            return true;
        if (Environment.GetEnvironmentVariable(ProgramSwitch.Variable) is not null)
            return true;
        return File.Exists(CommonOptions.DefaultConfig) && !(IsNamedByShell() && IsForegroundJob(File.ReadAllText("/proc/self/stat")));
    }

    /// <summary>
    /// An interactive shell makes each command the leader of the terminal's foreground group. A script's command leads no group, and that
    /// of a container or of tmux leads the whole session.
    /// </summary>
    /// <param name="stat">proc_pid_stat(5): pid (comm) state ppid pgrp session tty_nr tpgid …</param>
    public static bool IsForegroundJob(string stat)
    {
        var process = stat[..stat.IndexOf(' ')];
        return stat[(stat.LastIndexOf(')') + 2)..].Split(' ') is [_, var parent, _, var session, _, var foreground, ..]
            && foreground == process
            && session != process
            // A container's init process also puts its command in the foreground.
            && parent != "1";
    }

    // A wrapper script that ends with exec is a foreground job too. Bash, zsh and sudo pass on which program the operator has named.
    private static bool IsNamedByShell() =>
        Path.GetFileName(Environment.GetEnvironmentVariable("_")) == "haactors"
        || Path.GetFileName(Environment.GetEnvironmentVariable("SUDO_COMMAND")) == "haactors node";
}
