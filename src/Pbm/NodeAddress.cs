using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Pbm;

/// <summary>Where a node's listener is.</summary>
/// <param name="Text">As the user wrote it, for messages.</param>
/// <param name="Places">Tried in turn.</param>
internal sealed record NodeAddress(string Text, params EndPoint[] Places)
{
    /// <summary>Where a node of this machine makes its socket file unless it is told otherwise (ha.admin.pbm.socket).</summary>
    public const string DefaultFile = "/run/haactors/pbm.sock";

    private static readonly EndPoint DefaultPort = new DnsEndPoint("127.0.0.1", 9110);

    /// <summary>The node of this machine: by its socket file if there is one, else, and where that does not let us in, at the default port.</summary>
    public static NodeAddress Default { get; } = File.Exists(DefaultFile)
        ? new(DefaultFile, new UnixDomainSocketEndPoint(DefaultFile), DefaultPort)
        : new("127.0.0.1:9110", DefaultPort);

    /// <summary>Whether a word is meant as one: the name of a palette has neither a colon nor a slash.</summary>
    public static bool IsMeant(string word) => word.Contains(':') || word.Contains('/');

    /// <summary>HOST:PORT, with brackets around an IPv6 address, or the path of a socket file.</summary>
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
                // Longer than a socket's path may be.
                return false;
            }
        }

        var colon = text.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port == 0)
            return false;
        address = new NodeAddress(text, new DnsEndPoint(text[..colon].Trim('[', ']'), port));
        return true;
    }

    public override string ToString() => Text;
}
