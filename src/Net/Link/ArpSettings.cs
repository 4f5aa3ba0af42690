using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Net.Link;

/// <summary>The local addresses for which an interface replies to ARP. The numbers are values of arp_ignore.</summary>
internal enum ArpReplies
{
    /// <summary>Only its own addresses. Those of other interfaces get no reply.</summary>
    OwnInterface = 1,

    /// <summary>The addresses of all interfaces, except those with host scope. A mere local route gets no reply.</summary>
    AllButHostScope = 3,
}

/// <summary>
/// Manages two sysctls that stop an interface from announcing a VIP that the node accepts without owning it: arp_ignore
/// (<see cref="ArpReplies"/>) and arp_announce = 2 (send requests only from its own addresses). See networking/ip-sysctl in the kernel
/// documentation. One instance is shared by the process, and the last user to release the settings restores the original values.
/// Thread-safe; uses the calling thread's network namespace.
/// </summary>
public sealed class ArpSettings
{
    private const string Ignore = "arp_ignore";

    // With the lowest values that suffice. A value that the operator has raised is left alone.
    private static readonly (string Name, int Wanted)[] Settings = [(Ignore, 1), ("arp_announce", 2)];

    private readonly Dictionary<(string Namespace, string Interface), SharedSettings> _known = [];
    private readonly Lock _gate = new();

    /// <summary>
    /// Returns the values from before this process changed them. Persist them before acquiring the settings, so that a later run can
    /// restore them.
    /// </summary>
    /// <exception cref="IOException">The interface does not exist, or the settings cannot be read.</exception>
    internal ImmutableArray<(string Name, int Value)> ReadOriginal(string interfaceName)
    {
        lock (_gate)
            return _known.TryGetValue(KeyOf(interfaceName), out var shared) ? shared.Original : Read(interfaceName);
    }

    /// <summary>Returns, as NAME=VALUE, the settings that an interface needs and that this process cannot write.</summary>
    public static IEnumerable<string> FindReadOnly(string interfaceName) =>
        from setting in Settings
        let path = PathOf(interfaceName, setting.Name)
        where SystemSettings.Exists(path) && SystemSettings.Read(path) < setting.Wanted && !SystemSettings.IsWritable(path)
        select $"{path}={setting.Wanted}";

    /// <summary>Applies the required values. Dispose the result to release them.</summary>
    /// <param name="replies">The narrowest choice of any user stays until the last user has released the settings.</param>
    /// <exception cref="IOException">The interface does not exist, or the settings cannot be changed.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission was denied.</exception>
    internal Lease Acquire(string interfaceName, ArpReplies replies = ArpReplies.OwnInterface)
    {
        lock (_gate)
        {
            var (key, current) = (KeyOf(interfaceName), Read(interfaceName));
            var shared = _known.TryGetValue(key, out var known) ? known : new SharedSettings { Original = current };
            shared.IsRestricted |= replies == ArpReplies.OwnInterface;
            ApplyChanges(interfaceName, shared);
            shared.Users++;
            _known[key] = shared;
            return new Lease(this, key, shared.Original);
        }
    }

    /// <summary>
    /// The state to monitor for drift. It is always reported as intact after the last lease on the settings has been released.
    /// </summary>
    internal KernelState StateOf(string interfaceName) => new(
        $"arp_ignore and arp_announce of {interfaceName}",
        () =>
        {
            lock (_gate)
                return !_known.TryGetValue(KeyOf(interfaceName), out var shared) || !FindChanges(interfaceName, shared).Any();
        },
        () =>
        {
            lock (_gate)
            {
                if (_known.TryGetValue(KeyOf(interfaceName), out var shared))
                    ApplyChanges(interfaceName, shared);
                return null;
            }
        });

    /// <summary>Takes the original values from the program before an upgrade, whose settings are still in effect.</summary>
    internal void Inherit(
        string interfaceName, IEnumerable<(string Name, int Value)> original, ArpReplies replies = ArpReplies.OwnInterface)
    {
        lock (_gate)
        {
            _known.TryAdd(KeyOf(interfaceName), new SharedSettings { IsRestricted = replies == ArpReplies.OwnInterface });
            RestoreLeftovers(interfaceName, original);
        }
    }

    /// <summary>Restores the values recorded by a previous run. If the settings are in use, they are restored on release.</summary>
    internal void RestoreLeftovers(string interfaceName, IEnumerable<(string Name, int Value)> original)
    {
        lock (_gate)
        {
            ImmutableArray<(string Name, int Value)> known = [.. original.Where(one => Settings.Any(setting => setting.Name == one.Name))];
            if (_known.TryGetValue(KeyOf(interfaceName), out var shared))
                shared.Original = known;
            else
                Restore(interfaceName, known);
        }
    }

    private void Release((string Namespace, string Interface) key)
    {
        lock (_gate)
        {
            var shared = _known[key];
            if (--shared.Users > 0)
                return;
            _known.Remove(key);
            Restore(key.Interface, shared.Original);
        }
    }

    private static void Restore(string interfaceName, IEnumerable<(string Name, int Value)> original)
    {
        foreach (var (name, value) in original.Where(one => one.Value < RequiredValue(one.Name)))
        {
            SystemSettings.Revert(PathOf(interfaceName, name), RequiredValue(name), value);
            if (name == Ignore)
                SystemSettings.Revert(PathOf(interfaceName, name), (int)ArpReplies.AllButHostScope, value);
        }
    }

    private static void ApplyChanges(string interfaceName, SharedSettings shared)
    {
        foreach (var (name, value) in FindChanges(interfaceName, shared))
            SystemSettings.Write(PathOf(interfaceName, name), value);
    }

    private static IEnumerable<(string Name, int Value)> FindChanges(string interfaceName, SharedSettings shared)
    {
        // The kernel uses the higher of the two values, so 3 would override the operator's stricter setting for all interfaces.
        var isRestricted = shared.IsRestricted || SystemSettings.Read(PathOf("all", Ignore)) != 0;
        foreach (var (name, value) in Read(interfaceName))
        {
            if (value < RequiredValue(name))
                yield return (name, name == Ignore && !isRestricted ? (int)ArpReplies.AllButHostScope : RequiredValue(name));
            else if (name == Ignore && isRestricted && value == (int)ArpReplies.AllButHostScope && shared.Original.Contains((Ignore, 0)))
                yield return (name, (int)ArpReplies.OwnInterface);
        }
    }

    private static ImmutableArray<(string Name, int Value)> Read(string interfaceName) =>
        [.. Settings.Select(setting => (setting.Name, SystemSettings.Read(PathOf(interfaceName, setting.Name))))];

    private static int RequiredValue(string name) => Settings.First(setting => setting.Name == name).Wanted;

    private static string PathOf(string interfaceName, string setting) => $"net/ipv4/conf/{interfaceName}/{setting}";

    private static (string Namespace, string Interface) KeyOf(string interfaceName) =>
        (new FileInfo("/proc/thread-self/ns/net").LinkTarget ?? "", interfaceName);

    /// <summary>A lease that keeps an interface's ARP settings in effect until it is disposed.</summary>
    internal sealed class Lease(
        ArpSettings owner, (string Namespace, string Interface) key, ImmutableArray<(string Name, int Value)> original) : IDisposable
    {
        private bool _isReleased;

        /// <summary>The settings for the crash guard to restore, as "sys:PATH=VALUE".</summary>
        public IEnumerable<string> GuardItems => [.. original.Where(one => one.Value < RequiredValue(one.Name))
            .Select(one => string.Create(CultureInfo.InvariantCulture, $"sys:{PathOf(key.Interface, one.Name)}={one.Value}"))];

        public void Dispose()
        {
            if (_isReleased)
                return;
            _isReleased = true;
            owner.Release(key);
        }
    }

    private sealed class SharedSettings
    {
        public ImmutableArray<(string Name, int Value)> Original { get; set; } = [];

        public int Users { get; set; }

        public bool IsRestricted { get; set; }
    }
}
