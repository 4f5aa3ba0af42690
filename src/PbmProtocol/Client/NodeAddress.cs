using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace HaActors.PbmProtocol.Client;

/// <summary>The address of a node's pbm listener.</summary>
/// <param name="Text">As the user wrote it, for messages.</param>
/// <param name="Places">The endpoints to connect to, which are tried in order.</param>
public sealed record NodeAddress(string Text, params EndPoint[] Places)
{
    /// <summary>The default of ha.admin.pbm.socket.</summary>
    public const string DefaultFile = SocketFiles.OfSystem;

    private static readonly EndPoint DefaultPort = new DnsEndPoint("127.0.0.1", 9110);

    /// <summary>The local node: the socket files of the system and of the user if they exist, and then the default port.</summary>
    public static NodeAddress Default { get; } =
        new[] { DefaultFile, SocketFiles.OfUser }.OfType<string>().Where(File.Exists).ToList() is [var first, ..] files
            ? new(first, [.. files.Select(file => new UnixDomainSocketEndPoint(file)), DefaultPort])
            : new("127.0.0.1:9110", DefaultPort);

    /// <summary>The first word of a command never contains a colon or a slash, so a word that does is an address.</summary>
    public static bool LooksLikeAddress(string word) => word.Contains(':') || word.Contains('/');

    /// <summary>Parses either HOST:PORT, with brackets around an IPv6 address, or the path of a socket file.</summary>
    public static bool TryParse(string text, out NodeAddress address)
    {
        address = Default;
        if (text.Contains('/'))
        {
            try
            {
                address = new NodeAddress(text, new UnixDomainSocketEndPoint(text));
                return true;
            }
            catch (ArgumentException)
            {
                // The path is too long for a Unix socket.
                return false;
            }
        }

        var colon = text.LastIndexOf(':');
        if (colon <= 0
            || !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port == 0)
        {
            return false;
        }

        address = new NodeAddress(text, new DnsEndPoint(text[..colon].Trim('[', ']'), port));
        return true;
    }

    /// <summary>The message for a text that <see cref="TryParse"/> has rejected.</summary>
    public static string DescribeInvalid(string text) => $"'{text}' is neither HOST:PORT with a port 1-65535 nor the path of a socket file";

    public override string ToString() => Text;

    /// <summary>Returns <see cref="Places"/> with each address of a host name, so that a dead one cannot use up the timeout.</summary>
    public async Task<EndPoint[]> ResolveAsync(TimeSpan timeout)
    {
        if (Places is not [DnsEndPoint named] || IPAddress.TryParse(named.Host, out _))
            return Places;
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(named.Host).WaitAsync(timeout).ConfigureAwait(false);
            return [.. addresses.Select(address => new IPEndPoint(address, named.Port))];
        }
        catch (Exception error) when (error is SocketException or TimeoutException)
        {
            // The connection attempt reports the error.
            return Places;
        }
    }
}
