using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads a server's health settings other than the check itself.</summary>
internal static partial class ServerHealthReader
{
    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan MaxDuration = TimeSpan.FromHours(1);

    private static readonly Dictionary<string, bool> MarkedDown = new() { ["none"] = false, ["shutdown-sessions"] = true };

    private static readonly Dictionary<string, bool> MarkedUp = new() { ["none"] = false, ["shutdown-backup-sessions"] = true };

    private static readonly Dictionary<string, InitState> InitStates = new()
    {
        ["auto"] = InitState.Auto,
        ["down"] = InitState.Down,
        ["fully-down"] = InitState.FullyDown,
        ["up"] = InitState.Up,
        ["fully-up"] = InitState.FullyUp,
    };

    public static ServerHealthSettings Read(Section section)
    {
        var port = section.GetInt("agent-port", 0, 65535);
        var host = section.GetMatchingText("agent-addr", HostPattern(), "must be an address or a host name");
        var agent = new AgentSettings(
            host.Length == 0 ? null : host,
            port,
            section.GetDuration("agent-inter", MinDuration, MaxDuration),
            section.GetText("agent-send"));
        return new ServerHealthSettings(
            port == 0 ? null : agent,
            ReadTrackedServers(section),
            section.GetDuration("slowstart", TimeSpan.Zero, MaxDuration),
            section.GetChoice("on-marked-down", MarkedDown))
        {
            KeepsSessions = section.Find("on-marked-down") is ConfigScalar { Text: "none" } written && !ReferenceConf.IsDefault(written),
            InitState = section.GetChoice("init-state", InitStates),
            ShutdownBackupSessions = section.GetChoice("on-marked-up", MarkedUp),
        };
    }

    private static ImmutableArray<ServerName> ReadTrackedServers(Section section)
    {
        if (section.GetScalar("track") is not { Text.Length: > 0 } text)
            return [];
        if (text.Text.Split('/') is [{ Length: > 0 } backend, { Length: > 0 } server])
            return [new ServerName(backend, server)];
        section.Reading.Fail(text, "must be \"BACKEND/SERVER\"");
        return [];
    }

    [GeneratedRegex(@"^[A-Za-z0-9._:-]*\z")]
    private static partial Regex HostPattern();
}
