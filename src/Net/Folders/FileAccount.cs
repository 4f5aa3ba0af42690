using System.Collections.Concurrent;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Native.Sandbox;

namespace HaActors.Net.Folders;

/// <summary>An account that must be able to read a static file. Finding one may block on a directory service.</summary>
/// <param name="Name">For messages.</param>
internal sealed record FileAccount(string Name, FileIdentity Identity)
{
    // The IDs of nobody, for a system without that account.
    private const uint OverflowId = 65534;

    // A new member of a group gets its rights after this time.
    private const long LifetimeMilliseconds = 10_000;

    private static readonly ConcurrentDictionary<object, FileAccount?> Known = [];
    private static long _clearedAt;

    /// <param name="setting">See <see cref="Model.StaticFolder.User"/>.</param>
    /// <returns>Null if the account or the group does not exist.</returns>
    public static FileAccount? Find(string setting) => Remember(setting, () => setting.Length == 0 ? FindDefault() : Read(setting));

    /// <summary>An owner without an account is a member of no group.</summary>
    public static FileAccount OfOwner(uint user) => Remember(user, () =>
        Accounts.FindName(user) is { } name && Read(name) is { } account && account.Identity.User == user
            ? account
            : new FileAccount($"user {user}", new FileIdentity(user, OverflowId, [])))!;

    /// <summary>Decides by a file's mode, for a process that cannot ask the kernel. Access control lists do not count.</summary>
    /// <param name="right">The bit for others: 4 to read, or 1 to search a folder.</param>
    public bool IsAllowedByMode(in FileStatus file, int right)
    {
        if (Identity.User == 0)
            return true;
        if (file.User == Identity.User)
            return (file.Mode & (right << 6)) != 0;
        var isMember = file.Group == Identity.Group || Identity.Groups.Contains(file.Group);
        return (file.Mode & (isMember ? right << 3 : right)) != 0;
    }

    private static FileAccount? Remember(object key, Func<FileAccount?> find)
    {
        var now = Environment.TickCount64;
        if (now - Volatile.Read(ref _clearedAt) > LifetimeMilliseconds)
        {
            Volatile.Write(ref _clearedAt, now);
            Known.Clear();
        }

        return Known.GetOrAdd(key, _ => find());
    }

    private static FileAccount FindDefault() => FileIdentity.Own.User == 0
        ? Read("www-data") ?? Read("nobody") ?? new FileAccount("nobody", new FileIdentity(OverflowId, OverflowId, []))
        : OfOwner(FileIdentity.Own.User) with { Identity = FileIdentity.Own };

    private static FileAccount? Read(string setting)
    {
        var parts = setting.Split(':');
        if (Accounts.Find(parts[0]) is not var (user, primary))
            return null;
        if ((parts.Length > 1 ? Accounts.FindGroup(parts[1]) : primary) is not { } group)
            return null;
        return new FileAccount(parts[0], new FileIdentity(user, group, Accounts.ListGroups(parts[0], group)));
    }
}
