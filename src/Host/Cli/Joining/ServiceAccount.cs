using System.Diagnostics;
using HaActors.Host.Revisions;
using HaActors.Net.Native;

namespace HaActors.Host.Cli.Joining;

/// <summary>The unprivileged account of a node that root sets up. It must own the private files that root writes for it.</summary>
/// <param name="Name">A user name or ID.</param>
internal sealed record ServiceAccount(string Name)
{
    /// <summary>Returns the unit's <c>User=</c>, or else the owner of the state folder. Null for root, and unless root calls.</summary>
    public static ServiceAccount? Find(string stateFolder)
    {
        if (!Environment.IsPrivilegedProcess)
            return null;
        // systemd creates the state folder only at the first start.
        if (Directory.Exists("/run/systemd/system") && Run("systemctl", "show", "--value", "--property=User", "haactors") is [_, ..] user)
            return user is "root" or "0" ? null : new(user);
        return FileOwner.Of(stateFolder) is { User: > 0 and var owner } ? new($"{owner}") : null;
    }

    /// <summary>Makes it the owner of files, and of folders with their content. Follows no link.</summary>
    public void Give(params string[] paths)
    {
        if (Run("chown", ["-R", "-h", "--", Name, .. paths]) is null)
            throw new RevisionException($"cannot give {paths[0]} to the node's account {Name}; check that this account exists");
    }

    /// <returns>The output; null if the program is missing or has failed.</returns>
    private static string? Run(string name, params string[] arguments)
    {
        if (InstalledPrograms.Find(name) is not { } program)
            return null;
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output.Trim() : null;
    }
}
