using HaActors.Net.Native.Processes;

namespace HaActors.Net.Health.Programs;

/// <summary>Selects the user for check, track and notify programs, following keepalived's rules for script_user.</summary>
public static class ScriptUser
{
    /// <summary>The account used if none is configured, provided that it exists and this process may switch to it.</summary>
    public const string Default = "haactors_script";

    private const ulong SetUserAndGroup = (1 << 7) | (1 << 6);      // CAP_SETUID, CAP_SETGID, linux/capability.h

    // The path of setpriv. It is part of util-linux, which every distribution includes.
    private static readonly string? SetprivPath = new[] { "/usr/bin/setpriv", "/bin/setpriv" }.FirstOrDefault(File.Exists);

    // A node without root has its capabilities as ambient ones. The kernel also removes those when the inheritable set is cleared. This
    // is done per program, because the node's own helpers, such as the crash guard, need them.
    private static readonly string[] DropCapabilities = Capabilities.Ambient == 0 ? [] : ["--inh-caps=-all"];

    // Looked up once, because with a directory service each lookup of a missing account goes over the network.
    private static readonly Lazy<string> DefaultAccount = new(() =>
        SetprivPath is not null && CanSwitchUser && Accounts.Find(Default) is not null ? Default : "");

    /// <summary>Whether this process may start programs as another user.</summary>
    public static bool CanSwitchUser { get; } = (Capabilities.Effective & SetUserAndGroup) == SetUserAndGroup;

    /// <summary>Whether programs without a configured user run as root on this host.</summary>
    public static bool IsRootByDefault => Environment.IsPrivilegedProcess && DefaultAccount.Value.Length == 0;

    /// <summary>Whether a program with this user setting runs as root.</summary>
    /// <param name="user">See <see cref="BuildArguments"/>.</param>
    public static bool IsRoot(string user) =>
        user.Length == 0 ? IsRootByDefault : user.Split(':')[0] == "root" && Environment.IsPrivilegedProcess;

    /// <summary>The command prefix that runs a program as its user and without ambient capabilities; empty if none is needed.</summary>
    /// <param name="user">ACCOUNT or ACCOUNT:GROUP; empty if not configured.</param>
    /// <param name="fault">Why the program cannot be started that way; null on success.</param>
    internal static string[] BuildArguments(string user, out string? fault)
    {
        fault = null;
        var (name, group) = (user.Length == 0 ? DefaultAccount.Value : user).Split(':') switch
        {
            [var one] => (one, ""),
            var both => (both[0], both[1]),
        };
        var isOwnUser = name.Length == 0 || (group.Length == 0 && name == Environment.UserName);
        if (isOwnUser && DropCapabilities.Length == 0)
            return [];

        if (SetprivPath is null)
        {
            fault = "setpriv (util-linux) is not installed";
            return [];
        }

        string[] setpriv = [SetprivPath, .. DropCapabilities];
        if (isOwnUser)
            return [.. setpriv, "--"];

        if (Accounts.Find(name) is not { } account)
            fault = $"there is no account {name}";
        else if (!CanSwitchUser)
            fault = $"this process cannot switch to user {name} (needs CAP_SETUID, CAP_SETGID)";
        else
            return [.. setpriv, $"--reuid={name}", $"--regid={(group.Length > 0 ? group : account.Group)}", "--init-groups", "--"];
        return [];
    }
}
