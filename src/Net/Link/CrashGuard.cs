using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Link.Routing;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Link;

/// <summary>
/// A small child process (a shell, about 1 MB) that removes the virtual addresses within milliseconds if this process crashes. Address
/// expiry alone would leave two owners for up to 1.25 s. The child detects the crash by end of input, so if this process is only stopped
/// (SIGSTOP), the addresses are removed by expiry. Not thread-safe.
/// </summary>
public sealed class CrashGuard : IDisposable
{
    // Each input line is a number and the item to undo, or only a number to clear that item. Items are ADDRESS/LENGTH@INTERFACE,
    // link:NUMBER, nft:TABLE (netdev family), inet:TABLE, arp:TABLE, or sys:PATH=VALUE below /proc/sys. Links are deleted after addresses,
    // because deleting a link is slow. "done" is a normal exit; end of input is a crash. A shell reads byte by byte, so only changes are
    // sent. If permitted, the child has real-time priority until the addresses are removed, because the new Master may already be
    // announcing them. The child then drops that priority, because the new Master also needs the CPU if both nodes are guests on one host.
    private const string Script = """
        exec >/dev/null 2>&1
        trap '' HUP INT QUIT TERM
        chrt --fifo --pid 50 $$
        most=0
        end='
        '
        while read -r number item; do
            [ "$number" = done ] && exit 0
            [ "$number" -gt "$most" ] && most=$number
            eval "item$number=\$item"
        done
        list=
        while [ "$most" -gt 0 ]; do
            eval "list=\"\$list \$item$most\""
            most=$((most - 1))
        done
        commands=
        for item in $list; do
            case $item in *@*) commands="${commands}address delete ${item%@*} dev ${item#*@}$end" ;; esac
            case $item in route:*) commands="${commands}route delete local ${item#route:} proto 112$end" ;; esac
            case $item in route:*.*) commands="${commands}route delete ${item#route:} tos 0x1c table local proto 112$end" ;; esac
        done
        for item in $list; do
            case $item in link:*) commands="${commands}link delete dev if${item#link:}$end" ;; esac
        done
        ip -force -batch - <<COMMANDS
        ${commands}
        COMMANDS
        rest=
        for item in $list; do
            case $item in *@* | route:* | link:*) ;; *) rest="$rest $item" ;; esac
        done
        [ "$rest" ] || exit 0
        chrt --other --pid 0 $$
        for item in $rest; do
            case $item in
                routing:*) (IFS=,; while ip ${item#routing:}; do :; done) ;;
                nft:*) nft delete table netdev "${item#nft:}" ;;
                inet:* | arp:* | ip:* | ip6:*) nft delete table "${item%%:*}" "${item#*:}" ;;
                sys:*) item=${item#sys:}; echo "${item#*=}" >"/proc/sys/${item%%=*}" ;;
                forwarding:*)
                    [ "$(cat /proc/sys/net/ipv4/ip_forward)" = 0 ] && echo 0 >"/proc/sys/net/ipv4/conf/${item#*:}/forwarding" ;;
            esac
        done
        """;

    private static readonly string[] Folders = ["/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/local/bin"];

    private static readonly ConcurrentDictionary<CrashGuard, GuardProcess> Running = [];

    private readonly ChildProcess _child;
    private readonly Dictionary<string, int> _numbers = [];     // item numbers, starting at 1
    private readonly Stack<int> _free = [];

    private CrashGuard(ChildProcess child)
    {
        _child = child;
        Running[this] = new GuardProcess(child.Id, (int)child.Output.Handle);
    }

    /// <summary>The guards of this process. They go on guarding across execve(2) if their descriptors stay open.</summary>
    public static IEnumerable<GuardProcess> All => Running.Values;

    /// <summary>Process id of the child.</summary>
    public int ChildId => _child.Id;

    /// <summary>Starts the child in the network namespace of the calling thread.</summary>
    /// <param name="missing">A message for the operator if the guard cannot start.</param>
    /// <param name="inherited">A descriptor to keep open until cleanup is complete; negative for none.</param>
    /// <returns>Null if iproute2 or a shell is missing.</returns>
    public static CrashGuard? TryStart(out string? missing, int inherited = -1)
    {
        missing = null;
        if (FindProgram("ip") is null)
        {
            missing = "No crash guard (the process that removes VIPs after a crash): the command ip (iproute2) is not installed. After a "
                + "crash of this process the kernel drops its virtual addresses only after 1-1.25 s.";
            return null;
        }

        try
        {
            // The child has its own session, so signals to our process group do not reach it.
            return new CrashGuard(
                ChildProcess.Start("/bin/sh", ["-c", Script], [$"PATH={string.Join(':', Folders)}"], connectInput: true, inherited));
        }
        catch (LinuxException e)
        {
            missing = $"No crash guard (the process that removes VIPs after a crash): /bin/sh did not start: {e.Message}.";
            return null;
        }
    }

    /// <summary>Makes a guard of the program before an upgrade exit without cleanup.</summary>
    public static void Dismiss(GuardProcess guard) => new CrashGuard(ChildProcess.Adopt(guard.Id, guard.Descriptor)).Dispose();

    /// <summary>The cleanup items that remove a VIP's addresses from its interface.</summary>
    public static IEnumerable<string> AddressItems(VipSettings vip) =>
        vip.IsAddressOwner ? [] : vip.Addresses.Select(address => AddressItem(address, vip.LinkOf(address.Address)));

    /// <summary>
    /// The cleanup item for an address in the form in which it was added: /32 for IPv4 (<see cref="NetlinkAddressTable"/>).
    /// </summary>
    public static string AddressItem(IpPrefix address, string interfaceName) =>
        $"{(address.Address.AddressFamily == AddressFamily.InterNetwork ? address with { Length = 32 } : address)}@{interfaceName}";

    /// <summary>The cleanup item for a route or rule. The guard repeats the command, which may first match a similar entry.</summary>
    public static string RoutingItem(RoutingEntry entry) =>
        $"routing:{(entry.IsV6 ? "-6" : "-4")} {entry.Kind} delete {entry.Text} protocol {RoutingMessage.Origin}".Replace(' ', ',');

    /// <summary>
    /// Replaces the cleanup list. Each item has no spaces and is "ADDRESS/LENGTH@INTERFACE", "link:NUMBER", "nft:TABLE", "inet:TABLE",
    /// "arp:TABLE", "ip:TABLE", "ip6:TABLE", "route:ADDRESS", "routing:ARGUMENTS", "sys:PATH=VALUE" or "forwarding:INTERFACE". A
    /// "forwarding" item is skipped if another program has turned ip_forward on.
    /// </summary>
    public void SetCleanupItems(IEnumerable<string> items)
    {
        var wanted = items.ToHashSet();
        var lines = new StringBuilder();
        foreach (var (item, number) in _numbers.Where(known => !wanted.Contains(known.Key)))
        {
            _numbers.Remove(item);
            _free.Push(number);
            lines.Append(CultureInfo.InvariantCulture, $"{number}\n");
        }

        foreach (var item in wanted.Where(item => !_numbers.ContainsKey(item)))
        {
            var number = _numbers[item] = _free.TryPop(out var free) ? free : _numbers.Count + 1;
            lines.Append(CultureInfo.InvariantCulture, $"{number} {item}\n");
        }

        if (lines.Length > 0)
            Write(lines.ToString());
    }

    /// <summary>Makes the child exit without cleanup, and waits briefly for it.</summary>
    public void Dispose()
    {
        Running.TryRemove(this, out _);
        Write("done\n");
        if (!_child.Completion.Wait(TimeSpan.FromSeconds(2)))
            _child.SignalGroup(ChildProcess.SigKill);
        _child.Dispose();
    }

    /// <summary>Simulates a crash by closing the child's input, and waits for the cleanup to finish.</summary>
    internal void SimulateCrash()
    {
        Running.TryRemove(this, out _);
        _child.Output.Dispose();
        _child.Completion.Wait();
        _child.Dispose();
    }

    private void Write(string lines)
    {
        try
        {
            _child.Output.Send(Encoding.UTF8.GetBytes(lines));
        }
        catch (SocketException)
        {
            // Another process killed the child. After a crash, the addresses would still be removed when their lifetime expires.
        }
    }

    private static string? FindProgram(string command) =>
        Folders.Select(folder => Path.Combine(folder, command)).FirstOrDefault(File.Exists);
}

/// <summary>The process of a <see cref="CrashGuard"/>, and the descriptor whose closing triggers its cleanup.</summary>
public sealed record GuardProcess(int Id, int Descriptor);
