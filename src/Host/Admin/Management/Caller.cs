using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using HaActors.Net.Native.Processes;

namespace HaActors.Host.Admin.Management;

/// <summary>The account of a connected client, as reported by the kernel. The client's own claims are ignored.</summary>
/// <param name="IsLocal">Whether the client runs on this machine.</param>
/// <param name="User">Its user id. Null if the client is remote or has already closed its socket.</param>
/// <param name="Groups">Its group ids. Unknown for TCP.</param>
internal sealed record Caller(bool IsLocal, uint? User, IReadOnlyList<uint> Groups)
{
    private const int SocketLevel = 1;              // SOL_SOCKET; all three values are from asm-generic/socket.h
    private const int PeerCredentials = 17;         // SO_PEERCRED
    private const int PeerGroups = 59;              // SO_PEERGROUPS
    private const int MaxGroups = 4096;

    /// <summary>Its process ID. Unknown for TCP.</summary>
    public int? Process { get; private init; }

    /// <summary>The inode of a local client's TCP socket.</summary>
    public string Inode { get; private init; } = "";

    public static Caller Identify(Socket client) => client.AddressFamily == AddressFamily.Unix
        ? FromUnixSocket(client)
        : Identify((IPEndPoint)client.RemoteEndPoint!, (IPEndPoint)client.LocalEndPoint!);

    /// <summary>Identifies a TCP client. A dual-stack socket is listed in the IPv6 table, with IPv4-mapped addresses.</summary>
    public static Caller Identify(IPEndPoint clientEnd, IPEndPoint serverEnd) =>
        FindSocketOwner("/proc/self/net/tcp", Unmap(clientEnd), Unmap(serverEnd))
        ?? FindSocketOwner("/proc/self/net/tcp6", ToV6(clientEnd), ToV6(serverEnd))
        ?? new Caller(IsLocalAddress(Unmap(clientEnd).Address), User: null, []);

    /// <summary>Returns the process at the other end of a Unix socket.</summary>
    public static uint ReadProcessId(Socket socket) => ReadCredentials(socket)[0];

    /// <summary>
    /// Returns the account behind a client of a Unix socket: the one that has logged in, so that sudo does not hide it, or else its own.
    /// </summary>
    public static string ReadAccount(Socket socket)
    {
        var credentials = ReadCredentials(socket);
        var user = ReadLoginUser(credentials[0]) ?? credentials[1];
        return Accounts.FindName(user) ?? $"user {user}";
    }

    private static uint? ReadLoginUser(uint process)
    {
        try
        {
            // A service has no login, which the kernel shows as the largest id.
            var text = File.ReadAllText($"/proc/{process}/loginuid");
            return uint.TryParse(text, CultureInfo.InvariantCulture, out var user) && user != uint.MaxValue ? user : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Returns a struct ucred: process, user, group.</summary>
    private static uint[] ReadCredentials(Socket socket)
    {
        var credentials = new uint[3];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(credentials.AsSpan()));
        return credentials;
    }

    private static Caller FromUnixSocket(Socket client)
    {
        var credentials = ReadCredentials(client);
        return new Caller(IsLocal: true, credentials[1], [credentials[2], .. SupplementaryGroupsOf(client)])
        {
            Process = (int)credentials[0],
        };
    }

    private static uint[] SupplementaryGroupsOf(Socket client)
    {
        var groups = new uint[MaxGroups];
        try
        {
            return groups[..(client.GetRawSocketOption(SocketLevel, PeerGroups, MemoryMarshal.AsBytes(groups.AsSpan())) / sizeof(uint))];
        }
        catch (SocketException)
        {
            // The client has too many groups, or the kernel is older than 4.13. In both cases only the primary group is used.
            return [];
        }
    }

    /// <summary>
    /// Looks up the client's socket in the kernel's table (proc_net_tcp.txt). The kernel lists an orphaned socket as owned by root and
    /// without an inode, so such entries must be ignored.
    /// </summary>
    private static Caller? FindSocketOwner(string table, IPEndPoint clientEnd, IPEndPoint serverEnd)
    {
        var local = FormatAsHex(clientEnd);
        var remote = FormatAsHex(serverEnd);
        foreach (var line in File.Exists(table) ? File.ReadLines(table) : [])
        {
            // The columns are: sl local_address rem_address st tx_queue:rx_queue tr:tm->when retrnsmt uid timeout inode …
            if (!line.Contains(local, StringComparison.Ordinal))
                continue;
            var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length > 9 && fields[1] == local && fields[2] == remote && fields[9] != "0")
                return new Caller(IsLocal: true, uint.Parse(fields[7], CultureInfo.InvariantCulture), []) { Inode = fields[9] };
        }

        return null;
    }

    /// <summary>The kernel prints each 32-bit word of an address in the machine's byte order.</summary>
    private static string FormatAsHex(IPEndPoint end) =>
        $"{string.Concat(end.Address.GetAddressBytes().Chunk(4).Select(word => $"{BitConverter.ToUInt32(word):X8}"))}:{end.Port:X4}";

    private static IPEndPoint ToV6(IPEndPoint end) => new(end.Address.MapToIPv6(), end.Port);

    private static IPEndPoint Unmap(IPEndPoint end) => end.Address.IsIPv4MappedToIPv6 ? new(end.Address.MapToIPv4(), end.Port) : end;

    private static bool IsLocalAddress(IPAddress address) => IPAddress.IsLoopback(address) || NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(link => link.GetIPProperties().UnicastAddresses)
        .Any(own => own.Address.Equals(address));
}
