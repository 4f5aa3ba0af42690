using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Link;

/// <summary>
/// A tiny child process (a shell, about 1 MB) that takes the virtual addresses off when this process dies without a word, within
/// milliseconds; the lifetime of the addresses alone would leave two owners for up to a second and a quarter. It notices by the
/// end of a stream, so a stopped (SIGSTOP) process is left to the lifetime. Any one thread at a time.
/// </summary>
public sealed class CrashGuard : IDisposable
{
    // Each line is a number and what is to be undone under it, or nothing any more: ADDRESS/LENGTH@INTERFACE, link:NUMBER, nft:TABLE of the netdev family,
    // inet:TABLE, arp:TABLE, or sys:PATH=VALUE below /proc/sys. Links go behind the addresses, as the kernel takes its time for them. "done" ends in peace;
    // the end of its input is a crash. A shell reads byte by byte, so it is told of changes only. Where it is permitted the child runs before ordinary
    // processes until the addresses are off: the successor may be announcing them already. It also needs the processor, where both are guests of one machine.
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
        done
        for item in $list; do
            case $item in link:*) commands="${commands}link delete dev if${item#link:}$end" ;; esac
        done
        ip -force -batch - <<COMMANDS
        ${commands}
        COMMANDS
        rest=
        for item in $list; do
            case $item in *@* | link:*) ;; *) rest="$rest $item" ;; esac
        done
        [ "$rest" ] || exit 0
        chrt --other --pid 0 $$
        for item in $rest; do
            case $item in
                nft:*) nft delete table netdev "${item#nft:}" ;;
                inet:* | arp:*) nft delete table "${item%%:*}" "${item#*:}" ;;
                sys:*) item=${item#sys:}; echo "${item#*=}" >"/proc/sys/${item%%=*}" ;;
                forwarding:*)
                    [ "$(cat /proc/sys/net/ipv4/ip_forward)" = 0 ] && echo 0 >"/proc/sys/net/ipv4/conf/${item#*:}/forwarding" ;;
            esac
        done
        """;

    private static readonly string[] Folders = ["/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/local/bin"];

    private readonly ChildProcess _child;
    private readonly Dictionary<string, int> _numbers = [];     // of what the child is to undo, from 1
    private readonly Stack<int> _free = [];

    private CrashGuard(ChildProcess child) => _child = child;

    /// <summary>Process id of the child.</summary>
    public int ChildId => _child.Id;

    /// <summary>Starts the child in the network namespace of the calling thread.</summary>
    /// <param name="missing">Why there is none, for the operator.</param>
    /// <param name="inherited">A descriptor that is to stay open until all is undone; negative: none.</param>
    /// <returns>Null when the machine lacks iproute2 or a shell.</returns>
    public static CrashGuard? TryStart(out string? missing, int inherited = -1)
    {
        missing = null;
        if (Find("ip") is null)
        {
            missing = "No crash guard: the command ip (iproute2) is not installed. After a crash of this process the kernel"
                + " drops its virtual addresses only after 1-1.25 s.";
            return null;
        }

        try
        {
            // In a session of its own, so that no signal to our process group reaches it.
            return new CrashGuard(ChildProcess.Start("/bin/sh", ["-c", Script], [$"PATH={string.Join(':', Folders)}"], listens: true, inherited));
        }
        catch (LinuxException e)
        {
            missing = $"No crash guard: /bin/sh did not start: {e.Message}.";
            return null;
        }
    }

    /// <summary>What takes the addresses of a VIP off its interface.</summary>
    public static IEnumerable<string> AddressItems(VipSettings vip) =>
        vip.IsAddressOwner ? [] : vip.Addresses.Select(address => AddressItem(address, vip.VirtualMac?.Link ?? vip.Interface));

    /// <summary>What takes an address off, as this process has put it on: of IPv4 with the length of a host's (<see cref="NetlinkAddressTable"/>).</summary>
    public static string AddressItem(IpPrefix address, string interfaceName) =>
        $"{(address.Address.AddressFamily == AddressFamily.InterNetwork ? address with { Length = 32 } : address)}@{interfaceName}";

    /// <summary>
    /// Replaces what is to be undone. Each item has no spaces and is "ADDRESS/LENGTH@INTERFACE", "link:NUMBER", "nft:TABLE", "inet:TABLE",
    /// "arp:TABLE", "sys:PATH=VALUE" or "forwarding:INTERFACE". The last is skipped if another program has turned ip_forward on.
    /// </summary>
    public void Watch(IEnumerable<string> items)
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

    /// <summary>Sends the child home and waits for it briefly.</summary>
    public void Dispose()
    {
        Write("done\n");
        if (!_child.Ended.Wait(TimeSpan.FromSeconds(2)))
            _child.SignalGroup(ChildProcess.SigKill);
        _child.Dispose();
    }

    /// <summary>Leaves the child without a word, as a crash of this process would, and waits until it has undone everything.</summary>
    internal void Abandon()
    {
        _child.Output.Dispose();
        _child.Ended.Wait();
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
            // The child was killed by somebody else; the lifetime of the addresses remains.
        }
    }

    private static string? Find(string command) => Folders.Select(folder => Path.Combine(folder, command)).FirstOrDefault(File.Exists);
}
