using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.admin.haproxy-socket</c>.</summary>
internal static partial class HaproxySocketReader
{
    private static readonly Dictionary<string, PbmLevel> Levels = new()
    {
        ["user"] = PbmLevel.User,
        ["operator"] = PbmLevel.Operator,
        ["admin"] = PbmLevel.Admin,
    };

    /// <summary>Returns null if no socket is configured.</summary>
    public static HaproxySocketSettings? Read(Section section)
    {
        EndPoint? listenEndpoint = null;
        if (section.GetScalar("bind") is { Text.Length: > 0 } bind)
        {
            if (AdminReader.IsSocketPath(bind.Text))
            {
                listenEndpoint = new UnixDomainSocketEndPoint(bind.Text);
            }
            else if (Endpoints.TryParseNumber(bind.Text, 1, 65535, out var port))
            {
                listenEndpoint = new IPEndPoint(IPAddress.Loopback, port);
            }
            else if (Endpoints.TryParseBind(bind.Text, out var endpoint))
            {
                listenEndpoint = endpoint;
            }
            else
            {
                section.Reading.Fail(bind, $"must be the absolute path of a socket file, at most {AdminReader.MaxSocketPathLength} bytes, "
                    + "a port of 127.0.0.1, \"ADDRESS:PORT\", or empty");
            }
        }

        var mode = section.GetMatchingText("mode", OctalModePattern(), "must be three octal digits, such as 660");
        var group = section.GetScalar("group");
        if (group is { Text.Length: > 0 } && !Names.IsAccountName(group.Text))
            section.Reading.Fail(group, Names.AccountRule);
        var level = section.GetChoice("level", Levels);
        // The socket has no login, and an operator reads the clients' addresses and the keys of stick tables.
        if (listenEndpoint is IPEndPoint { Address: var address } && !IPAddress.IsLoopback(address) && section.FindOwn("level") is null)
            level = PbmLevel.User;
        section.RejectUnknownKeys();
        return listenEndpoint is null || !OctalModePattern().IsMatch(mode)
            ? null
            : new HaproxySocketSettings(listenEndpoint, (UnixFileMode)Convert.ToInt32(mode, 8), group?.Text ?? "", level);
    }

    [GeneratedRegex("^[0-7]{3}$")]
    private static partial Regex OctalModePattern();
}
