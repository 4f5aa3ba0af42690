using System.Net;
using System.Text;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.admin</c>.</summary>
internal static class AdminReader
{
    /// <summary>The size of sun_path in unix(7), without the terminating zero.</summary>
    public const int MaxSocketPathLength = 107;

    private static readonly Dictionary<string, PbmLevel> Levels =
        Enum.GetValues<PbmLevel>().ToDictionary(level => level.ToString().ToLowerInvariant());

    public static AdminSettings Read(Section section)
    {
        var socket = section.GetSection("haproxy-socket");
        var settings = new AdminSettings(ReadPbm(section.GetSection("pbm")), StatusPageReader.Read(section.GetSection("http")))
        {
            CopiedLists = [.. socket.GetList("copied-lists").Select(path => path.Text)],
            HaproxySocket = HaproxySocketReader.Read(socket),
            Petabridge = ReadPetabridge(section.GetSection("petabridge")),
            Apply = ApplyReader.Read(section.GetSection("apply")),
        };
        section.RejectUnknownKeys();
        return settings;
    }

    /// <summary>Whether the path is valid for a Unix socket.</summary>
    public static bool IsSocketPath(string path) =>
        path.StartsWith('/') && !path.EndsWith('/') && Encoding.UTF8.GetByteCount(path) <= MaxSocketPathLength;

    private static PetabridgeSettings? ReadPetabridge(Section section)
    {
        IPEndPoint? endpoint = null;
        if (section.GetScalar("bind") is { Text.Length: > 0 } bind)
        {
            if (Endpoints.TryParseBind(bind.Text, out var parsed))
                endpoint = parsed;
            else
                section.Reading.Fail(bind, "must be \"ADDRESS:PORT\", \"*:PORT\", or empty");
        }

        var level = section.GetChoice("level", Levels);
        section.RejectUnknownKeys();
        return endpoint is null ? null : new PetabridgeSettings(endpoint, level);
    }

    private static PbmSettings ReadPbm(Section section)
    {
        var port = section.GetInt("port", 1, 65535);
        IPEndPoint? endpoint = null;
        if (section.GetScalar("host") is { Text.Length: > 0 } host)
        {
            if (Endpoints.TryParseIPv4(host.Text, out var address))
                endpoint = new IPEndPoint(address, port);
            else
                section.Reading.Fail(host, "must be an IPv4 address, or empty to disable the port");
        }

        var socket = section.GetScalar("socket");
        if (socket is { Text.Length: > 0 } && !IsSocketPath(socket.Text))
            section.Reading.Fail(socket, $"must be the absolute path of a socket file, at most {MaxSocketPathLength} bytes, or empty");
        var group = section.GetScalar("group");
        if (group is { Text.Length: > 0 } && !Names.IsAccountName(group.Text))
            section.Reading.Fail(group, Names.AccountRule);
        var settings = new PbmSettings(
            endpoint, socket?.Text ?? "", group?.Text ?? "", section.GetChoice("others", Levels), section.GetChoice("remote", Levels));
        section.RejectUnknownKeys();
        return settings;
    }
}
