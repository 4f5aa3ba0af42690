using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Net.Link;

/// <summary>
/// Manages two sysctls that stop an interface from announcing addresses of other links with its own MAC address: arp_ignore = 1 (reply only
/// for its own addresses) and arp_announce = 2 (send requests only from them). See networking/ip-sysctl in the kernel documentation. One
/// instance is shared by the process, and the last user to release the settings restores the original values. Thread-safe; uses the calling
/// thread's network namespace.
/// </summary>
public sealed class ArpSettings
{
    private static readonly (string Name, int Wanted)[] Settings = [("arp_ignore", 1), ("arp_announce", 2)];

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
    /// <exception cref="IOException">The interface does not exist, or the settings cannot be changed.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission was denied.</exception>
    internal Lease Acquire(string interfaceName)
    {
        lock (_gate)
        {
            var (key, current) = (KeyOf(interfaceName), Read(interfaceName));
            var shared = _known.TryGetValue(key, out var known) ? known : new SharedSettings { Original = current };
            ApplyRequiredValues(interfaceName, current);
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
                return !_known.ContainsKey(KeyOf(interfaceName)) || Read(interfaceName).All(one => one.Value >= RequiredValue(one.Name));
        },
        () =>
        {
            ApplyRequiredValues(interfaceName, Read(interfaceName));
            return null;
        });

    /// <summary>Takes the original values from the program before an upgrade, whose settings are still in effect.</summary>
    internal void Inherit(string interfaceName, IEnumerable<(string Name, int Value)> original)
    {
        lock (_gate)
        {
            _known.TryAdd(KeyOf(interfaceName), new SharedSettings());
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
            SystemSettings.Revert(PathOf(interfaceName, name), RequiredValue(name), value);
    }

    private static void ApplyRequiredValues(string interfaceName, IEnumerable<(string Name, int Value)> current)
    {
        foreach (var (name, _) in current.Where(one => one.Value < RequiredValue(one.Name)))
            SystemSettings.Write(PathOf(interfaceName, name), RequiredValue(name));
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
        public ImmutableArray<(string Name, int Value)> Original { get; set; }

        public int Users { get; set; }
    }
}
