using System.Globalization;
using HaActors.Net.Native.Processes;
using HaActors.Net.Native.Sandbox;

namespace HaActors.Proxy.Sandbox;

/// <summary>The restrictions that a node chooses for its worker. The worker receives them as arguments.</summary>
/// <param name="UserName">For the log.</param>
/// <param name="Account">The account that the worker changes to; null if it keeps the node's.</param>
/// <param name="KeptCapabilities">The mask of the capabilities that the event loops keep.</param>
/// <param name="LandlockVersion">0 without Landlock.</param>
internal sealed record Confinement(string UserName, (uint User, uint Group)? Account, ulong KeptCapabilities, int LandlockVersion)
{
    public const string OwnAccount = "haactors_worker";

    // Masks of linux/capability.h.
    public const ulong ReadAnyFile = (1 << 1) | (1 << 2);           // CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH
    public const ulong ChangeUser = (1 << 6) | (1 << 7);            // CAP_SETGID, CAP_SETUID
    public const ulong NetRaw = 1 << 13;                            // CAP_NET_RAW
    private const ulong Kill = 1 << 5;                              // CAP_KILL

    // The IDs of nobody, for a system without that account.
    private const uint OverflowId = 65534;

    /// <summary>Chooses the strictest confinement that this process can apply.</summary>
    public static Confinement Choose(bool needsTransparentSockets)
    {
        var available = Capabilities.Effective;
        var kept = needsTransparentSockets ? ChooseTransparentCapability(available) : 0;
        // Without CAP_KILL, the node could not end a hung worker of another account.
        if (Credentials.IsRoot && (available & (ChangeUser | Kill)) == (ChangeUser | Kill))
        {
            var (name, account) = FindAccount();
            if (IsUsableInNamespace(account))
                return new Confinement(name, account, kept, Landlock.Version);
        }

        return new Confinement(Environment.UserName is "" ? "without a name" : Environment.UserName, null, kept, Landlock.Version);
    }

    /// <exception cref="InvalidDataException">The arguments are not those of <see cref="ToArguments"/>.</exception>
    public static Confinement Parse(ReadOnlySpan<string> arguments)
    {
        if (arguments is not ["--user", var user, "--capabilities", var kept, "--landlock", var landlock])
            throw new InvalidDataException("the worker has no node; only haactors node can start it");
        var parts = user.Split(':');
        return new Confinement(
            parts[0],
            parts.Length == 3 ? (ParseNumber(parts[1]), ParseNumber(parts[2])) : null,
            ParseNumber(kept),
            (int)ParseNumber(landlock));
    }

    public string[] ToArguments() =>
    [
        "--user", Account is var (user, group) ? $"{UserName}:{user}:{group}" : UserName,
        "--capabilities", $"{KeptCapabilities}",
        "--landlock", $"{LandlockVersion}",
    ];

    /// <summary>IP_TRANSPARENT needs CAP_NET_RAW or the more powerful CAP_NET_ADMIN.</summary>
    private static ulong ChooseTransparentCapability(ulong available) =>
        (available & NetRaw) != 0 ? NetRaw : available & Capabilities.NetAdmin;

    public static (string Name, (uint User, uint Group) Account) FindAccount()
    {
        const string shared = "nobody";
        if (Accounts.Find(OwnAccount) is { User: not 0 } account)
            return (OwnAccount, account);
        return (shared, Accounts.Find(shared) ?? (OverflowId, OverflowId));
    }

    /// <summary>A user namespace may lack the IDs or forbid setgroups(2); see user_namespaces(7).</summary>
    private static bool IsUsableInNamespace((uint User, uint Group) account) =>
        IsMapped("/proc/self/uid_map", account.User)
        && IsMapped("/proc/self/gid_map", account.Group)
        && KernelFile.Read("/proc/self/setgroups").Trim() != "deny";

    private static bool IsMapped(string file, uint id)
    {
        // A kernel without user namespaces has no such file.
        if (!File.Exists(file))
            return true;
        return File.ReadLines(file).Any(line =>
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var first, _, var count]
            && id >= ParseNumber(first)
            && id - ParseNumber(first) < ParseNumber(count));
    }

    private static uint ParseNumber(string text) => uint.Parse(text, CultureInfo.InvariantCulture);
}
